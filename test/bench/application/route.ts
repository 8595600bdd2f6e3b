/**
 * A Fastify server whose route awaits a number of times. It prints its URL. Arguments: a
 * {@link Mode}, and the address of its lock server. It loads only the library that its mode uses.
 */
import Fastify from "fastify";

export type Mode = "plain" | "leading" | "lock" | "redlock";
/** Runs the work of one request. */
type Wrapper = (name: string, work: (signal?: AbortSignal) => Promise<number>) => Promise<number>;

const TTL_MS = 10_000;
const unguarded: Wrapper = (_, work) => work();

const WRAPPERS: Record<Mode, (address: string) => Promise<Wrapper>> = {
  plain: async () => unguarded,
  async leading(address) {
    const { connect } = await import("@conclave/client");
    const term = await (await connect(address)).election("route").campaign();
    void term.until().then(() => process.exit(1));
    return unguarded;
  },
  async lock(address) {
    const { connect } = await import("@conclave/client");
    const { locks } = await connect(address);
    return (name, work) => locks.request(name, (lock) => work(lock.signal));
  },
  async redlock(address) {
    const { Redis } = await import("ioredis");
    const { default: Redlock } = await import("redlock");
    const redlock = new Redlock([new Redis(`redis://${address}`)]);
    return (name, work) => redlock.using([name], TTL_MS, (signal) => work(signal));
  },
};

const [mode, address = ""] = process.argv.slice(2);
const wrap = await WRAPPERS[mode as Mode](address);
const app = Fastify();
let requestCount = 0;

app.get<{ Params: { awaits: string } }>("/work/:awaits", ({ params }) => {
  requestCount += 1;
  const awaits = Number(params.awaits);
  return wrap(`order/${requestCount}`, async (signal) => {
    let done = 0;
    while (done < awaits) done += await Promise.resolve(1);
    signal?.throwIfAborted();
    return done;
  });
});
app.get("/cpu", () => {
  const { user, system } = process.cpuUsage();
  return user + system;
});
console.log(await app.listen({ host: "127.0.0.1", port: 0 }));
