import * as fs from "node:fs";
import { promisify } from "node:util";

export const openFile = promisify(fs.open);
export const closeFile = promisify(fs.close);

/** Repeats the write until all bytes are written. Short writes occur after a signal or on an almost full disk. */
export async function writeFully(
  descriptor: number,
  bytes: Uint8Array,
  offset: number,
): Promise<void> {
  for (let done = 0; done < bytes.length; ) {
    done += await writeAt(descriptor, bytes, done, offset + done);
  }
}

/** Synchronous version of {@link writeFully}. */
export function writeFullyNow(descriptor: number, bytes: Uint8Array, offset: number): void {
  for (let done = 0; done < bytes.length; ) {
    const count = fs.writeSync(descriptor, bytes, done, bytes.length - done, offset + done);
    if (count === 0) throw new Error("the write to disk returned 0 bytes");
    done += count;
  }
}

function writeAt(descriptor: number, bytes: Uint8Array, at: number, offset: number) {
  return new Promise<number>((resolve, reject) => {
    fs.write(descriptor, bytes, at, bytes.length - at, offset, (error, count) => {
      if (error) reject(error);
      else if (count === 0) reject(new Error("the write to disk returned 0 bytes"));
      else resolve(count);
    });
  });
}
