// @module-tag network
// @module-tag needs/node

import { expect, test, vi } from "vitest";
import { ResponseBacklog } from "./response-backlog.ts";

test("room on an earlier connection does not resume a pooled call that waits on another", () => {
  const [earlier, current] = [new ResponseBacklog(), new ResponseBacklog()];
  const call = { onRoom: vi.fn(), backlog: null };
  earlier.wait(call, 0);
  const onRoom = vi.fn();
  call.onRoom = onRoom; // The call was cancelled, and its object reused.
  current.wait(call, 0);
  earlier.resumeWaiting();
  expect(onRoom).not.toHaveBeenCalled();
  current.resumeWaiting();
  expect(onRoom).toHaveBeenCalledOnce();
});
