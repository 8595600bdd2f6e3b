import { createPrivateKey, createPublicKey, type KeyObject, X509Certificate } from "node:crypto";
import { decodeText } from "./decode-text.ts";

/**
 * Splits a file into its PEM blocks, tolerating the ways in which editors and templates alter it.
 * The blocks themselves are parsed by OpenSSL.
 */
export class PemFile {
  readonly path: string;
  readonly #bytes: Buffer;
  readonly #blocks: readonly Block[];

  constructor(path: string, bytes: Buffer) {
    this.path = path;
    this.#bytes = bytes;
    this.#blocks = [...textOf(bytes).matchAll(BLOCK)].map(([text, label = ""]) => ({
      label,
      text,
    }));
  }

  /** In file order. @throws Error naming the file, if a certificate is malformed */
  certificates(): X509Certificate[] {
    const sources = this.#blocks.filter(({ label }) =>
      /^(X509 |TRUSTED )?CERTIFICATE$/.test(label),
    );
    try {
      if (this.#isBinary) return [new X509Certificate(this.#bytes)];
      return sources.map(({ text }) => new X509Certificate(text));
    } catch (error) {
      throw new Error(`${this.path} cannot be read: ${(error as Error).message}`);
    }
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
      return createPrivateKey(block.text);
    } catch (error) {
      throw new Error(`the key in ${this.path} cannot be read: ${(error as Error).message}`);
    }
  }

  /** The public key of a key or certificate. @throws Error naming the file, if it has none */
  publicKey(): KeyObject {
    try {
      return createPublicKey(this.#blocks.map(({ text }) => text).join("\n"));
    } catch {
      throw new Error(`${this.path} contains no valid public key: it ${this.contents}`);
    }
  }

  /** Certificate revocation lists, in DER. */
  revocationLists(): Buffer[] {
    if (this.#isBinary) return [this.#bytes];
    return this.#blocks
      .filter(({ label }) => label === "X509 CRL")
      .map(({ text }) => Buffer.from(text.replaceAll(/^-----.*-----$/gm, ""), "base64"));
  }

  /** Describes the file, for an error message about what it lacks. */
  get contents(): string {
    if (this.#bytes.length === 0) return "is empty";
    const labels = new Set(this.#blocks.map(({ label }) => label.toLowerCase()));
    if (labels.size > 0) return `holds: ${[...labels].join(", ")}`;
    return "is not PEM: it has no line -----BEGIN …-----";
  }

  /** DER begins with a sequence. */
  get #isBinary(): boolean {
    return this.#blocks.length === 0 && this.#bytes[0] === 0x30;
  }
}

interface Block {
  readonly label: string;
  readonly text: string;
}

const BLOCK = /-----BEGIN ([A-Z0-9 ]+)-----[\s\S]+?-----END \1-----/g;

/** Undoes CR line endings, YAML indentation, and the escaped newlines of environment variables. */
function textOf(bytes: Buffer): string {
  return decodeText(bytes)
    .replaceAll(/(\\r|\r){0,2}(\\n|\n)|\\r|\r/g, "\n")
    .replaceAll(/^[ \t]+|[ \t]+$/gm, "");
}
