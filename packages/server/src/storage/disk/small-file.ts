import { crc32 } from "node:zlib";
import type { Disk } from "./disk.ts";
import { DataDirectoryError } from "./errors.ts";

/** Small files are read in one call, up to this size. Bytes. */
export const SMALL_FILE_BYTES_MAX = 1024 * 1024;

/** The last line of a file: the checksum of the preceding text. */
const CHECKSUM_LINE = /crc32 ([0-9a-f]{8})\n$/;

/**
 * @returns null if the file does not exist
 * @throws DataDirectoryError if the checksum does not match
 */
export async function readSmallFile(
  disk: Disk,
  directory: string,
  name: string,
): Promise<string | null> {
  if (!(await disk.list(directory)).includes(name)) return null;
  const file = await disk.open(`${directory}/${name}`, { create: false });
  try {
    const bytes = Buffer.from(await file.read(0, SMALL_FILE_BYTES_MAX));
    const text = checkedText(bytes);
    if (text !== null) return text;
    const message = `${directory}/${name} is damaged: checksum mismatch`;
    throw new DataDirectoryError("DAMAGED", message);
  } finally {
    await file.close();
  }
}

/**
 * Creates or replaces a file atomically and durably. After a crash it has either the old or the new
 * content. With `isDurable: false`, a power failure may also damage it.
 */
export async function writeSmallFile(
  disk: Disk,
  directory: string,
  name: string,
  text: string,
  { isDurable }: { readonly isDurable: boolean } = { isDurable: true },
): Promise<void> {
  const temporary = `${directory}/${name}.tmp`;
  if ((await disk.list(directory)).includes(`${name}.tmp`)) await disk.remove(temporary);
  const file = await disk.open(temporary, { create: true });
  try {
    await file.write(0, [Buffer.from(withChecksum(text), "utf8")]);
    if (isDurable) await file.sync();
  } finally {
    await file.close();
  }
  await disk.rename(temporary, `${directory}/${name}`);
  if (isDurable) await disk.syncDirectory(directory);
}

/** Appends the checksum line. Requires: the text ends with a newline. */
export function withChecksum(text: string): string {
  return `${text}crc32 ${crc32(text).toString(16).padStart(8, "0")}\n`;
}

/** @returns the text before the checksum, or null unless the file is exactly what {@link withChecksum} produces */
function checkedText(bytes: Buffer): string | null {
  const file = bytes.toString("utf8");
  const text = file.replace(CHECKSUM_LINE, "");
  return bytes.equals(Buffer.from(withChecksum(text))) ? text : null;
}
