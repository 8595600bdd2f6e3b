import { copyFileSync, mkdirSync, readFileSync, symlinkSync } from "node:fs";
import { dirname, isAbsolute, join } from "node:path";
import { fileURLToPath } from "node:url";
import { rclone } from "../../support/tools.ts";
import type { Image } from "../dns-bootstrap/pods.ts";

export const ROOT = fileURLToPath(new URL("../../..", import.meta.url));
export const DEPLOY = join(ROOT, "examples/deploy");
/** The user `node` of the base image. */
export const IMAGE_USER = 1_000;
/** Every container of {@link linkedImage} needs this mount. */
export const SOURCE_MOUNT = [ROOT, "/src"] as const;

export function dockerfileSettings() {
  const dockerfile = readFileSync(join(DEPLOY, "Dockerfile"), "utf8");
  const allOf = (instruction: string): string[] =>
    [...dockerfile.matchAll(new RegExp(`^${instruction} (.*)$`, "gm"))].map(([, text]) => text!);
  const lastOf = (instruction: string): string => allOf(instruction).at(-1)!;
  const entryPoint: [string] = JSON.parse(lastOf("ENTRYPOINT"));
  return { entryPoint, workingDirectory: lastOf("WORKDIR"), variables: allOf("ENV") };
}

/**
 * The Dockerfile's layout, with links to this build in place of the installed package.
 * deploy.slow.test.ts runs the installation.
 */
export function linkedImage(root: string): Image {
  const { entryPoint, workingDirectory, variables } = dockerfileSettings();
  mkdirSync(join(root, dirname(entryPoint[0])), { recursive: true });
  symlinkSync("/src/packages/server/dist/cli.js", join(root, entryPoint[0]));
  symlinkSync("/src", join(root, workingDirectory, "node_modules/conclave"));
  if (isAbsolute(rclone.path) && rclone.present)
    copyFileSync(rclone.path, join(root, dirname(entryPoint[0]), "rclone"));
  const env = Object.fromEntries(variables.map((variable) => variable.split("=")));
  return { root, entryPoint, workingDirectory, env };
}
