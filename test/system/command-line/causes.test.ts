// @module-tag cli
// @module-tag needs/processes

/** Every ordinary mistake and outage, met in every way, on a member with TLS, with and without users. */
import { AsyncLocalStorage } from "node:async_hooks";
import { type Client, ConclaveError, connect, createClient } from "@conclave/client";
import type { ServerOptions } from "@conclave/server";
import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import { runConclave } from "../../../packages/server/src/testing/run-conclave.ts";
import { CertificateAuthority } from "../../support/certificates.ts";
import { freePorts } from "../../support/free-ports.ts";
import {
  type Access,
  flagsOf,
  optionsOf,
  PASSWORD,
  type SecuredMember,
  startSecuredMember,
} from "../../support/secured-member.ts";
import { missingOf, openssl } from "../../support/tools.ts";

const TIMEOUT_MS = 90_000;
/** Long enough for all clients of a row to try to connect on a busy machine. */
const timeout = "5s";
const ADDRESS = "127.0.0.1:8080";

let authority: CertificateAuthority;
let stranger: CertificateAuthority;

/** What a user gets to see. */
interface Report {
  readonly text: string;
  readonly error?: unknown;
}

/** Receives the process warnings of the current cell. */
const warningListeners = new AsyncLocalStorage<(text: string) => void>();

/** Runs `work` on a new client, and reports its error. Work that waits out an outage reports it as a warning instead. */
function sdk(work: (client: Client) => Promise<unknown>, isEndless = false) {
  return async (access: Access): Promise<Report> => {
    let onWarning = (_: string): void => {};
    const warned = new Promise<Report>((resolve) => {
      if (isEndless) onWarning = (text) => resolve({ text });
    });
    return await warningListeners.run(onWarning, async () => {
      const session = isEndless ? ({ ttl: timeout } as const) : {};
      await using client = createClient(access.endpoint, { ...optionsOf(access), session });
      const ended = work(client).then(
        () => ({ text: "it succeeded" }),
        (error: Error) => ({ text: error.message, error }),
      );
      const silence = client.sleep("40s").then(() => ({ text: "nothing was reported" }));
      return await Promise.race([ended, warned, silence]);
    });
  };
}

function command(...words: readonly string[]) {
  return async (access: Access): Promise<Report> => {
    const { code, errors } = await runConclave(...flagsOf(access), ...words);
    return { text: code === 0 ? "it succeeded" : errors };
  };
}

const WAYS = {
  call: sdk((client) => client.kv.put("stock", "7")),
  lock: sdk((client) => client.locks.request("order", { timeout }, () => {})),
  "timed lock": sdk((client) => client.locks.acquireFor("order", "1m", { timeout })),
  campaign: sdk((client) => client.election("billing").campaign({ timeout })),
  lead: sdk((client) => client.election("billing").lead(() => {}), true),
  once: sdk((client) => client.once("import", () => {}, { timeout })),
  registration: sdk((client) => client.services.register("api", { addr: ADDRESS }, { timeout })),
  "conclave put": command("put", "stock", "7"),
  "conclave lock": command("lock", "--timeout", timeout, "order", "true"),
  "conclave elect": command("elect", "--timeout", timeout, "billing", "me", "--", "true"),
  "conclave run-once": command("run-once", "--timeout", timeout, "import", "--", "true"),
};
type Way = keyof typeof WAYS;

interface Failure {
  readonly name: string;
  /** What every report must say. */
  readonly cause: RegExp;
  readonly server?: () => ServerOptions;
  readonly needsUsers?: true;
  /** The ways in which it is not a failure. */
  readonly except?: readonly Way[];
  /** @returns what the application does differently */
  readonly arrange: (
    member: SecuredMember,
    held: Client[],
  ) => Promise<Partial<Access>> | Partial<Access>;
}

const requiringCertificates = (): ServerOptions => ({
  trustedCaFile: authority.ca.certFile,
  clientCertIdentity: false,
});

const BUSY: Failure = {
  name: "a busy holder",
  cause: new RegExp(`(held|registered) by .*(this process|${process.pid})`),
  except: ["call", "conclave put", "lead"],
  async arrange({ access }, held) {
    const other = await connect(access.endpoint, { ...optionsOf(access), session: { ttl: "1m" } });
    held.push(other);
    await other.locks.acquire("order");
    await other.election("billing").campaign();
    await other.services.register("api", { addr: ADDRESS });
    await new Promise<void>((onStarted) => {
      const running = other.once("import", ({ signal }) => {
        onStarted();
        return other.sleep("10m", { signal });
      });
      running.catch(() => {}); // It ends with its client.
    });
    return {};
  },
};

const FAILURES: readonly Failure[] = [
  {
    name: "a wrong port",
    cause: /ECONNREFUSED|connection refused/,
    arrange: async () => ({ endpoint: `https://127.0.0.1:${(await freePorts(1))[0]}` }),
  },
  {
    name: "a wrong scheme",
    cause: /must begin with https:\/\//,
    arrange: ({ access }) => ({
      endpoint: access.endpoint.replace("https", "http"),
      caFile: undefined,
    }),
  },
  {
    name: "a missing CA",
    cause: /untrusted CA; (tls\.ca|--cacert) must/,
    arrange: () => ({ caFile: undefined }),
  },
  {
    name: "a wrong CA",
    cause: /untrusted CA; (tls\.ca|--cacert) must/,
    arrange: () => ({ caFile: stranger.ca.certFile }),
  },
  {
    name: "a missing client certificate",
    cause: /require a client certificate/,
    server: requiringCertificates,
    arrange: () => ({ certFile: "", keyFile: "" }),
  },
  {
    name: "a client certificate of another CA",
    cause: /the issuer of the client certificate/,
    server: requiringCertificates,
    arrange: () => stranger.issue("shop"),
  },
  {
    name: "a client certificate without clientAuth",
    cause: /lacks the extended key usage clientAuth/,
    server: requiringCertificates,
    arrange: () => authority.issue("shop", undefined, ["-addext", "extendedKeyUsage=serverAuth"]),
  },
  {
    name: "a wrong password",
    cause: /invalid user ID or password/,
    needsUsers: true,
    arrange: () => ({ auth: { username: "shop", password: "wrong" } }),
  },
  {
    name: "a missing password",
    cause: /authentication is enabled: connect with (\{ auth|--user)/,
    needsUsers: true,
    arrange: () => ({ auth: undefined }),
  },
  {
    name: "a wrong namespace",
    cause: /permission denied to user "shop" for "shops\/.*namespace/,
    needsUsers: true,
    arrange: () => ({ namespace: "shops/" }),
  },
  {
    name: "a missing namespace",
    cause: /permission denied to user "shop".*connects with (\{ namespace|--namespace)/,
    needsUsers: true,
    arrange: () => ({ namespace: "" }),
  },
  {
    name: "a missing permission",
    cause: /permission denied to user "viewer" for "shop\//,
    needsUsers: true,
    arrange: () => ({ auth: { username: "viewer", password: PASSWORD } }),
  },
  {
    name: "no leader",
    cause: /no leader/,
    async arrange({ root, addMember }) {
      await (await addMember()).close();
      await vi.waitUntil(async () => (await root.admin.status()).leaderId === 0n, 30_000);
      return {};
    },
  },
  {
    name: "a full store",
    cause: /space exceeded/,
    server: () => ({ quotaBackendBytes: 256 * 1024 }),
    async arrange({ root }) {
      const fill = async () => {
        for (let at = 0; ; at += 1) await root.kv.put(`filler/${at}`, "x".repeat(16 * 1024));
      };
      await expect(fill()).rejects.toMatchObject({ code: "NO_SPACE" });
      return {};
    },
  },
  BUSY,
];

const CASES = FAILURES.flatMap((failure) =>
  (failure.needsUsers ? [true] : [false, true]).map((hasUsers) => ({
    title: `${failure.name}, ${hasUsers ? "with" : "without"} users`,
    failure,
    hasUsers,
  })),
);

describe.skipIf(!openssl.present)(`every report names its cause${missingOf([openssl])}`, () => {
  beforeAll(async () => {
    authority = await CertificateAuthority.create();
    stranger = await CertificateAuthority.create(["-subj", "/CN=another authority"]);
    const spy = vi.spyOn(process, "emitWarning");
    spy.mockImplementation((warning) => warningListeners.getStore()?.(String(warning)));
    return () => spy.mockRestore();
  });
  afterAll(async () => {
    for (const each of [authority, stranger]) await each[Symbol.asyncDispose]();
  });

  test.for(CASES)("$title", { timeout: TIMEOUT_MS }, async ({ failure, hasUsers }) => {
    await using member = await startSecuredMember(authority, hasUsers, failure.server?.());
    const held: Client[] = [];
    const access = { ...member.access, ...(await failure.arrange(member, held)) };
    const ways = (Object.keys(WAYS) as Way[]).filter((way) => !failure.except?.includes(way));
    const reports = await Promise.all(
      ways.map(async (way) => ({ way, ...(await WAYS[way](access)) })),
    );
    await Promise.all(held.map((client) => client.close()));
    expect(reports.filter(({ text }) => !failure.cause.test(text))).toEqual([]);
    for (const { way, error } of reports) {
      if (!(error instanceof ConclaveError)) continue;
      const isBusy = failure === BUSY && error.code === "TIMEOUT";
      expect(error.holder?.pid, `the holder in the error of ${way}`).toBe(
        isBusy ? process.pid : undefined,
      );
    }
  });
});
