// @module-tag http
// @module-tag limits
// @module-tag needs/node

import { expect, test } from "vitest";
import { UnreadOutput } from "./unread-output.ts";

test("over the limit, the client that has waited longest is disconnected, unless it has read meanwhile", () => {
  const unread = new UnreadOutput(250_000);
  const write = (writableLength: number) => {
    const socket = {
      writableLength,
      destroyed: false,
      destroy() {
        this.destroyed = true;
      },
    };
    unread.afterWrite(socket, socket);
    return socket;
  };
  const sockets = [write(100_000), write(100_000)];
  sockets[0]!.writableLength = 0;
  sockets.push(write(100_000), write(100_000));
  expect(sockets.map(({ destroyed }) => destroyed)).toEqual([false, true, false, false]);
  expect(write(1_000_000).destroyed).toBe(false);
});
