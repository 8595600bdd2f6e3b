// @module-tag membership
// @module-tag needs/node

import { systemClock, VirtualClock } from "@conclave/base";
import { describe, expect, test } from "vitest";
import { resolveServerConfig } from "../config/resolve.ts";
import { silentLogger } from "../observe/logger.ts";
import { type Dns, discoverMembers, membersInDns } from "./discover-members.ts";

type Records = Record<string, readonly { readonly name: string; readonly port: number }[]>;

function dnsWith(records: Records, addresses: Record<string, string> = {}): Dns {
  return {
    members: async (service) => records[service] ?? [],
    addresses: async (host) => [addresses[host] ?? host],
  };
}

const target = (host: string) => ({ name: `${host}.example.com`, port: 2380 });

function discovering(advertised: string, name = "infra1", discoverySrvName?: string) {
  const { discovery, ...config } = resolveServerConfig({
    name,
    discoverySrv: "example.com",
    discoverySrvName,
    initialAdvertisePeerUrls: [advertised],
  });
  if (discovery === null) throw new Error("nothing to discover");
  return { ...config, discovery };
}

async function found(config: ReturnType<typeof discovering>, dns: Dns): Promise<string> {
  const members = await discoverMembers(config, systemClock(), silentLogger, undefined, dns);
  return members.map(({ name, peerUrls }) => `${name}=${peerUrls[0]?.text}`).join();
}

describe("SRV records with etcd's names", () => {
  const records = { "_etcd-server._tcp.example.com": ["infra0", "infra1"].map(target) };

  test("list the members, and identify this one by its advertised URL", async () => {
    const config = discovering("http://infra1.example.com:2380", "mine");
    expect(await found(config, dnsWith(records))).toBe(
      "infra0=http://infra0.example.com:2380,mine=http://infra1.example.com:2380",
    );
  });

  test("identify this member if it advertises the address of a record", async () => {
    const dns = dnsWith(records, { "infra1.example.com": "10.0.1.11" });
    expect(await found(discovering("http://10.0.1.11:2380", "mine"), dns)).toContain(
      "mine=http://infra1.example.com:2380",
    );
  });

  test("give https URLs for the TLS service, and a suffix distinguishes clusters", async () => {
    const dns = dnsWith({
      "_etcd-server-ssl-blue._tcp.example.com": ["infra0", "infra1"].map(target),
    });
    const config = discovering("https://infra1.example.com:2380", "infra1", "blue");
    expect(await found(config, dns)).toBe(
      "infra0=https://infra0.example.com:2380,infra1=https://infra1.example.com:2380",
    );
  });
});

describe("a member that cannot find its cluster in DNS waits for a minute, and then reports", () => {
  test.each([
    {
      why: "that there are no records",
      hosts: [],
      problem:
        "without SRV records for _etcd-server-ssl._tcp.example.com or _etcd-server._tcp.example.com",
    },
    {
      why: "that no record matches it",
      hosts: ["infra0"],
      problem:
        "records list http://infra0.example.com:2380, but this member advertises http://infra1.example.com:2380",
    },
    {
      why: "that it is alone: the others could form a second cluster",
      hosts: ["infra1"],
      problem: "no member but this one",
    },
  ])("$why", async ({ hosts, problem }) => {
    const clock = new VirtualClock();
    const dns = dnsWith({ "_etcd-server._tcp.example.com": hosts.map(target) });
    const config = discovering("http://infra1.example.com:2380");
    let error: unknown = null;
    const discovery = discoverMembers(config, clock, silentLogger, undefined, dns);
    void discovery.catch((reason: unknown) => {
      error = reason;
    });
    for (let seconds = 0; error === null && seconds < 100; seconds += 1) {
      await new Promise(setImmediate);
      clock.advance(1_000);
    }
    expect(clock.nowMs()).toBeGreaterThan(59_000);
    expect(String(error)).toContain(problem);
  });
});

test.each([
  [{ discoverySrv: "example.com", initialCluster: "a=http://a:2380" }, "cannot be combined"],
  [{ discoverySrvName: "blue" }, "requires a domain"],
  [{ discoverySrv: "http://example.com" }, "must be a DNS name"],
])("settings that do not fit are refused: %j", (options, problem) => {
  expect(() => resolveServerConfig(options)).toThrow(problem);
});

test.each([["infra0"], ["infra0", "infra2"]])(
  "a member with data finds its peers without a record of its own (%#)",
  async (...hosts) => {
    const dns = dnsWith({ "_etcd-server._tcp.example.com": hosts.map(target) });
    const config = discovering("http://infra1.example.com:2380");
    const members = await membersInDns(config, new VirtualClock(), dns);
    expect(members.map(({ name }) => name)).toEqual(hosts);
  },
);
