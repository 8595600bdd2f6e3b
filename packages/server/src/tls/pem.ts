import type { KeyObject, X509Certificate } from "node:crypto";
import { onDemand, type PemBlock, pemBlocksOf } from "@conclave/rpc";
import { trustAnchorsOf } from "./trust-anchors.ts";

/** The certificates, keys and revocation lists in a file. */
export class PemFile {
  readonly path: string;
  readonly #isEmpty: boolean;
  readonly #blocks: readonly PemBlock[];

  /** @throws Error naming the file, if any part of it cannot be read */
  constructor(path: string, bytes: Buffer) {
    this.path = path;
    this.#isEmpty = bytes.length === 0;
    this.#blocks = pemBlocksOf(bytes, path);
  }

  /** In file order. */
  certificates(): X509Certificate[] {
    return this.#blocks.flatMap(({ certificate }) => certificate ?? []);
  }

  /** The `ca` option that trusts the certificates. @throws Error naming the file, if it has none */
  trustAnchors(): string[] {
    if (this.certificates().length > 0) return trustAnchorsOf(this.#blocks);
    throw new Error(`${this.path} contains no CA certificate: it ${this.contents}`);
  }

  /** Null if the file has none. @throws Error naming the file, if the key cannot be used */
  privateKey(): KeyObject | null {
    const block = this.#blocks.find(({ label }) => label.endsWith("PRIVATE KEY"));
    if (block === undefined) return null;
    if (block.label.startsWith("ENCRYPTED") || /^Proc-Type: .*ENCRYPTED/m.test(block.text)) {
      throw new Error(
        `the key in ${this.path} is encrypted; write it without a passphrase: openssl pkey -in ${this.path}`,
      );
    }
    try {
      return onDemand.crypto.createPrivateKey(block.text);
    } catch (error) {
      throw new Error(`the key in ${this.path} cannot be read: ${(error as Error).message}`);
    }
  }

  /** The public key of a key or certificate. @throws Error naming the file, if it has none */
  publicKey(): KeyObject {
    try {
      return onDemand.crypto.createPublicKey(this.#blocks.map(({ text }) => text).join("\n"));
    } catch {
      throw new Error(`${this.path} contains no valid public key: it ${this.contents}`);
    }
  }

  /** Certificate revocation lists, in DER. */
  revocationLists(): Buffer[] {
    return this.#blocks
      .filter(({ label }) => label === "X509 CRL")
      .map(({ text }) => Buffer.from(text.replaceAll(/^-----.*/gm, ""), "base64"));
  }

  /** Describes the file, for an error message about what it lacks. */
  get contents(): string {
    if (this.#isEmpty) return "is empty";
    const labels = new Set(this.#blocks.map(({ label }) => label.toLowerCase()));
    if (labels.size > 0) return `holds: ${[...labels].join(", ")}`;
    return "is not PEM: it has no lines from -----BEGIN …----- to -----END …-----";
  }
}
