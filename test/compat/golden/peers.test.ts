// @module-tag consensus
// @module-tag compatibility
// @module-tag needs/node
// @module-tag repeat/full

import { describe, expect, test } from "vitest";
import {
  PEER_PROTOCOL_VERSION,
  PeerHeader,
} from "../../../packages/server/src/peer/peer-protocol.ts";
import { readPeerMessage } from "./peer-messages.ts";
import { recordedConversations } from "./releases.ts";

const REMEDY =
  "This release and the current code could not run in one cluster during an upgrade. " +
  "Keep reading and writing these messages. A new protocol needs a new PEER_PROTOCOL_VERSION.";

describe.each(recordedConversations())("members of $version", ({ messages }) => {
  test("send headers that current members understand", () => {
    const headers = messages.flatMap((message) => Object.keys(message.headers));
    const known: readonly string[] = Object.values(PeerHeader);
    expect(
      [...new Set(headers)].filter((name) => !known.includes(name)),
      REMEDY,
    ).toEqual([]);
    const versions = messages.map((message) => message.headers[PeerHeader.version]);
    expect(new Set(versions), REMEDY).toEqual(new Set([PEER_PROTOCOL_VERSION, undefined]));
  });

  const named = messages.map((message) => {
    const { type = "" } = (message.value ?? {}) as { readonly type?: string };
    const direction = message.isRequest ? "request" : "answer";
    return { name: `${message.path} ${direction} ${type}`, message };
  });
  test.each(named)(
    "send messages that current members decode and encode identically: $name",
    ({ message }) => {
      const { value, bytes } = readPeerMessage(message, Buffer.from(message.frame, "hex"));
      expect(value, REMEDY).toEqual(message.value);
      expect(Buffer.from(bytes).toString("hex"), REMEDY).toBe(message.frame);
    },
  );
});
