import { spawnSync } from "node:child_process";
import { copyFileSync, mkdirSync, mkdtempSync, rmSync, truncateSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { basename, join } from "node:path";

const MOUNT_OPTIONS = "loop,errors=remount-ro";

function run(command: string, ...args: readonly string[]): boolean {
  return spawnSync(command, args, { stdio: "ignore", timeout: 60_000 }).status === 0;
}

/** A small ext4 file system in a file, mounted through a loop device. */
export class SmallFileSystem implements Disposable {
  readonly path: string;
  readonly #image: string;
  readonly #directory: string;

  private constructor(path: string, image: string, directory: string) {
    this.path = path;
    this.#image = image;
    this.#directory = directory;
  }

  /** Returns null if this process cannot mount, or mkfs.ext4 is missing. */
  static mount(sizeMiB: number): SmallFileSystem | null {
    const directory = mkdtempSync(join(tmpdir(), "small-disk-"));
    const image = join(directory, "image");
    const path = join(directory, "mounted");
    mkdirSync(path);
    writeFileSync(image, "");
    truncateSync(image, sizeMiB * 1024 * 1024);
    const isMade = run("mkfs.ext4", "-q", "-F", "-m", "0", image);
    if (isMade && run("mount", "-o", MOUNT_OPTIONS, image, path)) {
      return new SmallFileSystem(path, image, directory);
    }
    rmSync(directory, { recursive: true, force: true });
    return null;
  }

  /** Fills the file system, except for `leaveMiB`. */
  fill(leaveMiB: number): void {
    run(
      "sh",
      "-c",
      `fallocate -l $(( $(stat -f -c '%a*%S' ${this.path}) - ${leaveMiB * 1024 * 1024} )) ${this.path}/filler`,
    );
    // fallocate leaves a few blocks for its own metadata.
    if (leaveMiB === 0) run("sh", "-c", `cat /dev/zero >> ${this.path}/filler`);
  }

  freeSpace(): void {
    rmSync(join(this.path, "filler"), { force: true });
  }

  /** Triggers the kernel's response to corruption. Afterwards even open files are read-only. */
  turnReadOnly(): boolean {
    const { stdout } = spawnSync("findmnt", ["-n", "-o", "SOURCE", this.path], {
      encoding: "utf8",
    });
    const trigger = `/sys/fs/ext4/${basename(stdout.trim())}/trigger_fs_error`;
    return run("sh", "-c", `echo test > ${trigger}`);
  }

  /**
   * Repairs a copy and mounts that. Mount namespaces that other tests have created may still hold the original, which prevents mounting it
   * again.
   * Requires: no process has a file open on it.
   */
  repair(): boolean {
    run("umount", "-l", this.path);
    const repaired = `${this.#image}.repaired`;
    copyFileSync(this.#image, repaired);
    run("e2fsck", "-f", "-y", repaired);
    return run("mount", "-o", MOUNT_OPTIONS, repaired, this.path);
  }

  [Symbol.dispose](): void {
    run("umount", "-l", this.path);
    rmSync(this.#directory, { recursive: true, force: true });
  }
}
