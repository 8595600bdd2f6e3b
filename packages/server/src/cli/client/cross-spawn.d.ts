/** The part of the package that start-command.ts uses. */
declare module "cross-spawn" {
  import type { SpawnOptions } from "node:child_process";

  interface Parsed {
    /** The arguments for Node's `spawn`. */
    readonly command: string;
    readonly args: readonly string[];
    readonly options: SpawnOptions;
    /** The file that the command names, if it exists. */
    readonly file: string | undefined;
  }

  const crossSpawn: {
    _parse(command: string, args: readonly string[], options: SpawnOptions): Parsed;
  };
  export default crossSpawn;
}
