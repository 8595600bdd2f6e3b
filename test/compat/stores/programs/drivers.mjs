const NOTE = "żółć";

/**
 * For each heading of the guide: the method that starts every statement of its recipe, and plain
 * statements that create an order of 0 cents and read its price. `decorate` gives it other fields
 * and metadata, and `inspect` returns all that is stored.
 */
export const DRIVERS = {
  "MySQL and MariaDB": (pool, table) => ({
    method: "query",
    async create(id) {
      await pool.query(table);
      await pool.query("INSERT INTO orders (id, cents) VALUES (?, 0)", [id]);
    },
    read: async (id) => (await pool.query("SELECT * FROM orders WHERE id = ?", [id]))[0][0].cents,
    decorate: (id) => pool.query("UPDATE orders SET note = ? WHERE id = ?", [NOTE, id]),
    inspect: async (id) => (await pool.query("SELECT * FROM orders WHERE id = ?", [id]))[0][0],
  }),

  SQLite: (db, table) => ({
    method: "prepare",
    create: (id) => db.exec(table).prepare("INSERT INTO orders (id, cents) VALUES (?, 0)").run(id),
    read: (id) => db.prepare("SELECT cents FROM orders WHERE id = ?").get(id).cents,
    decorate: (id) => db.prepare("UPDATE orders SET note = ? WHERE id = ?").run(NOTE, id),
    inspect: (id) => db.prepare("SELECT * FROM orders WHERE id = ?").get(id),
  }),

  MongoDB: (orders) => ({
    method: "findOneAndUpdate",
    create: (_id) => orders.insertOne({ _id, cents: 0 }),
    read: async (_id) => (await orders.findOne({ _id })).cents,
    decorate: (_id) => orders.updateOne({ _id }, { $set: { note: NOTE, items: [{ sku: 7 }] } }),
    inspect: (_id) => orders.findOne({ _id }),
  }),

  Redis: (redis) => ({
    method: "eval",
    create: (id) => redis.hset(`order:${id}`, "cents", 0),
    read: async (id) => Number(await redis.hget(`order:${id}`, "cents")),
    decorate: (id) =>
      redis.multi().hset(`order:${id}`, "note", NOTE).expire(`order:${id}`, 9_999).exec(),
    async inspect(id) {
      const { cents, fence, ...others } = await redis.hgetall(`order:${id}`);
      const expires = (await redis.ttl(`order:${id}`)) > 0;
      return { ...others, expires, cents: Number(cents), fence: Number(fence) };
    },
  }),

  S3(s3) {
    const objectOf = (id) => ({ Bucket: process.env.BUCKET, Key: `orders/${id}.json` });
    return {
      method: "send",
      create: (id) => s3.putObject({ ...objectOf(id), Body: JSON.stringify({ cents: 0 }) }),
      decorate: (id) =>
        s3.putObject({
          ...objectOf(id),
          Body: JSON.stringify({ cents: 0, note: NOTE }),
          ContentType: "application/json",
          CacheControl: "max-age=60",
          ContentDisposition: "attachment",
          ContentLanguage: "pl",
          Expires: new Date(Date.UTC(2040, 0)),
          Metadata: { customer: "ada" },
          Tagging: "team=a%20b%2Bc&tier=1",
        }),
      async inspect(id) {
        const { Body, Metadata, ...found } = await s3.getObject(objectOf(id));
        const { TagSet } = await s3.getObjectTagging(objectOf(id));
        const isDerived = (name) => /^(\$|Checksum|ContentLength|ETag|LastModified)/.test(name);
        return {
          ...JSON.parse(await Body.transformToString()),
          ...Object.fromEntries(Object.entries(found).filter(([name]) => !isDerived(name))),
          customer: Metadata.customer,
          tags: TagSet.map(({ Key, Value }) => `${Key}=${Value}`).sort(),
        };
      },
      async read(id) {
        const { Body } = await s3.getObject(objectOf(id));
        return JSON.parse(await Body.transformToString()).cents;
      },
    };
  },
};
