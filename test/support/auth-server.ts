import { generateKeyPairSync } from "node:crypto";
import { mkdtemp, rm, writeFile } from "node:fs/promises";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type Client, connect } from "@conclave/client";
import type { ServerKind } from "./member-process.ts";
import { ProcessCluster } from "./process-cluster.ts";

/** The test user, which has full access under `ALLOWED_PREFIX` and none elsewhere. */
export const USER = "alice";
export const PASSWORD = "open-sesame-42";
export const ALLOWED_PREFIX = "alice/";
const ROOT = { username: "root", password: "toor" };
/** Hashing a password can take seconds on a busy machine. */
const TIMEOUT = "30s";

export interface AuthServerOptions {
  /** Simple tokens, or signed tokens that expire after `jwtTtl`. */
  readonly tokens: "simple" | "jwt";
  readonly jwtTtl?: string;
  readonly members?: 1 | 3;
}

/** A server with authentication enabled. */
export class AuthServer implements AsyncDisposable {
  readonly deployment: ProcessCluster;
  readonly #directory: string;

  private constructor(deployment: ProcessCluster, directory: string) {
    this.deployment = deployment;
    this.#directory = directory;
  }

  static async start(kind: ServerKind, options: AuthServerOptions): Promise<AuthServer> {
    const { tokens, jwtTtl = "5m", members = 1 } = options;
    const directory = await mkdtemp(join(tmpdir(), "auth-server-"));
    const flags = tokens === "jwt" ? ["--auth-token", await jwtProvider(directory, jwtTtl)] : [];
    const deployment = await ProcessCluster.start({ kind, members, flags });
    const server = new AuthServer(deployment, directory);
    await server.#setUp();
    return server;
  }

  get endpoints(): string[] {
    return this.deployment.endpoints;
  }

  async #setUp(): Promise<void> {
    await using client = await connect(this.endpoints, { timeout: TIMEOUT });
    const { users } = client;
    await users.add(ROOT.username, ROOT.password);
    await users.addRole("root");
    await users.grantRole("root", "root");
    await users.addRole("below");
    await users.grantPermission("below", "readwrite", { prefix: ALLOWED_PREFIX });
    await users.add(USER, PASSWORD);
    await users.grantRole(USER, "below");
    await users.enableAuth();
  }

  async asRoot<T>(act: (client: Client) => Promise<T>): Promise<T> {
    await using client = await connect(this.endpoints, { auth: ROOT, timeout: TIMEOUT });
    return await act(client);
  }

  changePassword(password: string): Promise<void> {
    return this.asRoot(({ users }) => users.changePassword(USER, password));
  }

  setAuth(state: "enable" | "disable"): Promise<void> {
    return this.asRoot(({ users }) =>
      state === "enable" ? users.enableAuth() : users.disableAuth(),
    );
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.deployment[Symbol.asyncDispose]();
    await rm(this.#directory, { recursive: true, force: true });
  }
}

/** Writes a key pair, and returns the value of `--auth-token` that uses it. */
export async function jwtProvider(directory: string, ttl: string): Promise<string> {
  const [key, publicKey] = [join(directory, "jwt.key"), join(directory, "jwt.pub")];
  const pair = generateKeyPairSync("rsa", { modulusLength: 2048 });
  await writeFile(key, pair.privateKey.export({ type: "pkcs1", format: "pem" }));
  await writeFile(publicKey, pair.publicKey.export({ type: "spki", format: "pem" }));
  return `jwt,pub-key=${publicKey},priv-key=${key},sign-method=RS256,ttl=${ttl}`;
}
