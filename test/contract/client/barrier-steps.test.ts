// @module-tag locks
// @module-tag needs/node
// @module-tag needs/servers

import { expect, test } from "vitest";
import { clientsOf } from "../../support/client-support.ts";
import { describeEachServer } from "../../support/each-server.ts";

describeEachServer("the steps of a cyclic barrier", (server) => {
  const clients = clientsOf(server);
  const newParty = async (by: string) => {
    const client = await clients.connect();
    const barrier = client.barrier("phases", { parties: 3 });
    return { client, arrive: (step: string) => barrier.arriveAndWait({ by, step }) };
  };

  test("a party with a name needs a step", async () => {
    const client = await clients.connect();
    const arriving = client.barrier("phases", { parties: 1 }).arriveAndWait({ by: "eu" });
    await expect(arriving).rejects.toThrow(/step/);
    expect(await client.kv.count("phases/")).toBe(0);
  });

  test("parties at different steps fail and learn who is where, and can then agree", async () => {
    const client = await clients.connect();
    const barrier = client.barrier("phases", { parties: 2 });
    const arrivals = [
      barrier.arriveAndWait({ by: "eu", step: "load" }),
      barrier.arriveAndWait({ by: "us", step: "publish" }),
    ];
    for (const error of await Promise.all(arrivals.map((each) => each.catch((e) => e)))) {
      expect(error).toMatchObject({ code: "FAILED_PRECONDITION" });
      expect(error.message).toMatch(/eu on [^,]* is at "load"/);
      expect(error.message).toMatch(/us on [^,]* is at "publish"/);
    }
    const again = await Promise.all(
      ["eu", "us"].map((by) => barrier.arriveAndWait({ by, step: 1 })),
    );
    expect(again.filter(({ isLast }) => isLast)).toHaveLength(1);
  });

  test("parties that close one after the other leave no key", async () => {
    const parties = await Promise.all(["eu", "us", "asia"].map(newParty));
    for (const step of ["load", "publish"])
      await Promise.all(parties.map(({ arrive }) => arrive(step)));
    for (const { client } of parties) await client.close();
    expect(await (await clients.connect()).kv.count("phases/")).toBe(0);
  });
});
