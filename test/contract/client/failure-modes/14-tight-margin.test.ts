// @module-tag leases
// @module-tag needs/node
// @module-tag needs/servers

import { expect, test } from "vitest";
import { clientsOf } from "../../../support/client-support.ts";
import { describeEachServer } from "../../../support/each-server.ts";
import { TappedCaller } from "./tapped-caller.ts";

const TIMES = { ttl: "60s", margin: "18s" } as const;
const RENEWAL_MS = 20_000;

describeEachServer(
  "failure mode 14, a TTL too short for its environment",
  (server) => {
    const clients = clientsOf(server);

    /** The response to the first renewal takes `delayMs`. */
    const connectSlow = (delayMs: number) =>
      clients.connectTimelessThrough(
        (channel, clock) =>
          new TappedCaller(channel, ({ path, number, deliver }) => {
            if (path.endsWith("LeaseKeepAlive") && number === 1) clock.advance(delayMs);
            deliver();
          }),
        { session: TIMES },
      );

    test("slow renewals show in the session's timing, and a margin of less than three of them is reported as tight", async () => {
      const { client, clock } = await connectSlow(6_001);
      await client.session.open();
      const timings = client.session.timings();
      expect((await timings.next()).value).toMatchObject({
        renewals: 0,
        p99: null,
        isMarginTight: false,
      });
      clock.advance(RENEWAL_MS);
      const { value: timing } = await timings.next();
      expect(timing).toMatchObject({
        renewals: 1,
        margin: 18_000,
        p99: 6_001,
        isMarginTight: true,
      });
      expect(client.session.state).toBe("held");
      await client.close();
      expect((await timings.next()).done).toBe(true);
    });

    test("a margin that covers three slow renewals is not reported as tight", async () => {
      const { client, clock } = await connectSlow(6_000);
      await client.session.open();
      const timings = client.session.timings();
      await timings.next();
      clock.advance(RENEWAL_MS);
      expect((await timings.next()).value).toMatchObject({ renewals: 1, isMarginTight: false });
    });
  },
  { sizes: [1] },
);
