import type { Mutant } from "./mutant.ts";

const SERVER_CALL = "packages/rpc/src/server/server-call.ts";

/** What members send to each other and to clients, on its way. */
export const TRANSPORT_MUTANTS: readonly Mutant[] = [
  {
    id: "frame-not-checked",
    bug: "a flipped bit between members",
    title: "A frame of a peer is believed that was damaged on its way",
    simulator: "cluster",
    edits: [
      {
        file: "packages/server/src/peer/peer-frame.ts",
        find: "crc32WithEntries(frame, 0, end, 0, entries) === readUint32(frame, end);",
        replace: "true;",
      },
    ],
  },
  {
    id: "call-object-reused",
    bug: "Conclave 1.0.0",
    title:
      "The connection of a cancelled call sends the response of the call that reuses its object",
    simulator: "cluster",
    heldBy: "test/system/crosstalk/crosstalk.test.ts",
    // A list of senders keeps a cancelled call, which is harmless only while no object is reused.
    edits: [
      {
        file: SERVER_CALL,
        find: "readonly #handler: UnaryHandler;",
        replace: `#handler: UnaryHandler;
          static #pool: UnaryServerCall[] = [];
          static take(handler: UnaryHandler): UnaryServerCall {
            const fresh = new UnaryServerCall(handler);
            const call = Object.assign(UnaryServerCall.#pool.pop() ?? fresh, fresh);
            call.#handler = handler;
            call.#octetsLeft = 0;
            call.#dispatched = false;
            call.#answered = false;
            return call;
          }`,
      },
      {
        file: SERVER_CALL,
        find: "if (this.waitingBytes > 0) {",
        replace:
          "if (this.#answered) UnaryServerCall.#pool.push(this); if (this.waitingBytes > 0) {",
      },
      {
        file: "packages/rpc/src/server/server-connection.ts",
        find: "new UnaryServerCall(method.handler)",
        replace: "UnaryServerCall.take(method.handler)",
      },
    ],
  },
];
