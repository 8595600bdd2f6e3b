import { createRequire } from "node:module";
import * as own from "@grpc/grpc-js";

type Grpc = Pick<typeof own, "experimental">;

/**
 * The copies of `@grpc/grpc-js` that the program may use: the SDK's and its own. They differ if the SDK was linked, as by `npm install
 * FOLDER`. A copy in which the resolver is not registered would treat its targets as DNS names.
 */
export function copiesOfGrpc(): readonly Grpc[] {
  const [, main] = process.argv;
  if (main === undefined) return [own];
  try {
    const programs: Grpc = createRequire(main)("@grpc/grpc-js");
    return programs.experimental === own.experimental ? [own] : [own, programs];
  } catch {
    return [own]; // The program has no copy of its own.
  }
}
