// @module-tag storage
// @module-tag needs/node

import { chmod, mkdir, stat } from "node:fs/promises";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { temporaryDirectory } from "../testing/directory-run.ts";
import { checkDirectoryAccess, exposureOf, nodeDisk } from "./node-disk.ts";

describe("a data directory", () => {
  test.each([
    { mode: 0o700, uid: 1000, why: null },
    { mode: 0o750, uid: 1000, why: null },
    { mode: 0o755, uid: 1000, why: null },
    { mode: 0o700, uid: 0, why: null },
    { mode: 0o2770, uid: 1000, why: null },
    { mode: 0o2770, uid: 1001, why: null },
    { mode: 0o2777, uid: 1001, why: /writable by every user/ },
    { mode: 0o770, uid: 1001, why: /belongs to user 1001/ },
    { mode: 0o777, uid: 1000, why: /mode 0777\): run chmod 0700/ },
    { mode: 0o702, uid: 1000, why: /mode 0702/ },
    { mode: 0o700, uid: 1001, why: /belongs to user 1001, but this process runs as user 1000/ },
  ])("with mode $mode and owner $uid: $why", ({ mode, uid, why }) => {
    const exposure = exposureOf("/d/member", { mode: 0o40000 | mode, uid }, 1000);
    if (why === null) expect(exposure).toBeNull();
    else expect(exposure).toMatch(why);
  });

  test("of another user can be used by root", () => {
    expect(exposureOf("/d/member", { mode: 0o40700, uid: 1000 }, 0)).toBeNull();
  });

  test("is refused if it is writable by others, and accepted otherwise", async () => {
    const directory = join(await temporaryDirectory(), "member");
    await mkdir(directory);
    await chmod(directory, 0o777);
    await expect(checkDirectoryAccess(directory)).rejects.toMatchObject({ code: "EXPOSED" });
    await chmod(directory, 0o700);
    await checkDirectoryAccess(directory);
  });

  test("and its files are created with owner-only permissions", async () => {
    const directory = join(await temporaryDirectory(), "member");
    await nodeDisk.makeDirectory(directory);
    await checkDirectoryAccess(directory);
    const file = await nodeDisk.open(join(directory, "vote"), { create: true });
    await file.close();
    expect((await stat(directory)).mode & 0o777).toBe(0o700);
    expect((await stat(join(directory, "vote"))).mode & 0o777).toBe(0o600);
  });
});
