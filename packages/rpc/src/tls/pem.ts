/** The one reader of PEM text, for members, the SDK and the command line. */

import type { X509Certificate } from "node:crypto";
import { decodeText } from "@conclave/base";
import { onDemand } from "../on-demand.ts";

export interface PemBlock {
  /** Such as "CERTIFICATE". */
  readonly label: string;
  /** From the BEGIN line to the END line. It includes the trust settings of a certificate. */
  readonly text: string;
  /** Null for a block of another kind. */
  readonly certificate: X509Certificate | null;
}

/** These two also match lines that an editor has altered, so that no block goes unnoticed. */
const BEFORE_BEGIN = /^(?=.*\p{Pd}{2}BEGIN)/imu;
const END = /^(?![ \t]*#).*\p{Pd}{2}END/gimu;
/** In joined files, each can have a byte order mark. */
const BLOCK = /^\uFEFF?(-----BEGIN ([A-Z0-9 ]+)-----[ \t]*\n.*?\n-----END \2-----)[ \t]*(?:\n|$)/s;
const CERTIFICATE = /^(X509 |TRUSTED )?CERTIFICATE$/;
const OTHER_LABELS = /(KEY|PARAMETERS|CRL|REQUEST)$/;

const INCOMPLETE =
  "is not a complete PEM block; it needs its BEGIN and END lines, with nothing else on them, no indentation, and LF or CRLF line breaks";

/**
 * Splits a PEM file, and parses each certificate by itself: given a whole bundle, OpenSSL stops
 * silently at the first one that is damaged. As in Go and OpenSSL, text between blocks is ignored,
 * and so is a block with `#` before its BEGIN line.
 * @param name what errors call the file. They never quote it, because it may contain a key.
 * @throws TypeError if any part cannot be read
 */
export function pemBlocksOf(content: string | Uint8Array, name: string): PemBlock[] {
  const text = typeof content === "string" ? content : textOf(content, name);
  const blocks: PemBlock[] = [];
  let line = 1;
  const refuse = (problem: string): never => {
    throw new TypeError(`${name} cannot be read: the part from line ${line} ${problem}`);
  };
  for (const part of text.replaceAll("\r\n", "\n").split(BEFORE_BEGIN)) {
    const hasBegin = BEFORE_BEGIN.test(part);
    if ((part.match(END)?.length ?? 0) > (hasBegin ? 1 : 0)) refuse(INCOMPLETE);
    if (hasBegin && !/^\s*#/.test(part)) blocks.push(blockOf(part, refuse));
    line += part.split("\n").length - 1;
  }
  return blocks;
}

function textOf(bytes: Uint8Array, name: string): string {
  try {
    return decodeText(bytes, name);
  } catch (error) {
    const remedy = "or convert it from DER to PEM with openssl";
    throw new TypeError(`${(error as Error).message}, ${remedy}`);
  }
}

function blockOf(part: string, refuse: (problem: string) => never): PemBlock {
  const [, lines, label = ""] = BLOCK.exec(part) ?? refuse(INCOMPLETE);
  const text = `${lines}\n`;
  if (OTHER_LABELS.test(label)) return { label, text, certificate: null };
  if (!CERTIFICATE.test(label)) {
    refuse(`is ${label}; convert it to certificates, for example with openssl pkcs7 -print_certs`);
  }
  try {
    return { label, text, certificate: new onDemand.crypto.X509Certificate(text) };
  } catch {
    return refuse("is a damaged certificate; replace or remove it");
  }
}
