import * as make from "./etcd-error.ts";

/** An error that etcd does not have: this member's state differs from the majority's. Nothing was applied. Retry on another member, or later. */
export const quarantined = /* @__PURE__ */ make.unavailable(
  "this member is in quarantine: its state differs from the majority's",
);
