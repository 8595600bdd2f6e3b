/**
 * For each heading of the guide: the method that starts every statement of its recipe, and plain
 * statements that create an order of 0 cents and read its price.
 */
export const DRIVERS = {
  "MySQL and MariaDB": (pool, table) => ({
    method: "query",
    async create(id) {
      await pool.query(table);
      await pool.query("INSERT INTO orders (id, cents) VALUES (?, 0)", [id]);
    },
    read: async (id) => (await pool.query("SELECT * FROM orders WHERE id = ?", [id]))[0][0].cents,
  }),

  SQLite: (db, table) => ({
    method: "prepare",
    create: (id) => db.exec(table).prepare("INSERT INTO orders (id, cents) VALUES (?, 0)").run(id),
    read: (id) => db.prepare("SELECT cents FROM orders WHERE id = ?").get(id).cents,
  }),

  MongoDB: (orders) => ({
    method: "findOneAndUpdate",
    create: (_id) => orders.insertOne({ _id, cents: 0 }),
    read: async (_id) => (await orders.findOne({ _id })).cents,
  }),

  Redis: (redis) => ({
    method: "eval",
    create: (id) => redis.hset(`order:${id}`, "cents", 0),
    read: async (id) => Number(await redis.hget(`order:${id}`, "cents")),
  }),

  S3(s3) {
    const objectOf = (id) => ({ Bucket: process.env.BUCKET, Key: `orders/${id}.json` });
    return {
      method: "send",
      create: (id) => s3.putObject({ ...objectOf(id), Body: JSON.stringify({ cents: 0 }) }),
      async read(id) {
        const { Body } = await s3.getObject(objectOf(id));
        return JSON.parse(await Body.transformToString()).cents;
      },
    };
  },
};
