// @module-tag network
// @module-tag needs/node

import { cp, mkdtempDisposable, readdir, realpath, symlink } from "node:fs/promises";
import { createRequire } from "node:module";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import * as own from "@grpc/grpc-js";
import { expect, test } from "vitest";
import type { Client } from "../../client.ts";
import { registerGrpcResolver } from "./resolver.ts";

const require = createRequire(import.meta.url);

/** Creates a program with its own copy of grpc-js, as when the SDK is linked. @returns its main file */
async function programWithItsOwnGrpc(directory: string): Promise<string> {
  const manifest = await realpath(require.resolve("@grpc/grpc-js/package.json"));
  const packages = dirname(dirname(dirname(manifest)));
  const modules = join(directory, "node_modules");
  await cp(dirname(manifest), join(modules, "@grpc/grpc-js"), { recursive: true });
  for (const scope of await readdir(packages)) {
    if (scope !== "@grpc") await symlink(join(packages, scope), join(modules, scope));
  }
  await symlink(join(packages, "@grpc/proto-loader"), join(modules, "@grpc/proto-loader"));
  return join(directory, "main.js");
}

test("the resolver is also registered in the program's own copy of grpc-js", async () => {
  await using directory = await mkdtempDisposable(join(tmpdir(), "own-grpc-"));
  const [, main] = process.argv;
  try {
    process.argv[1] = await programWithItsOwnGrpc(directory.path);
    const theirs = createRequire(process.argv[1])("@grpc/grpc-js");
    expect(theirs.experimental).not.toBe(own.experimental);
    registerGrpcResolver({} as Client, { scheme: "linked" });
    for (const grpc of [theirs, own]) {
      const client = new grpc.Client("linked:///catalog", grpc.credentials.createInsecure());
      expect(client.getChannel().getTarget()).toBe("linked:///catalog"); // else "dns:linked:///catalog"
      client.close();
    }
  } finally {
    process.argv[1] = main!;
  }
});
