/**
 * Buffers that a client may keep for long. Taking one from a shared block is several times faster
 * than allocating it, but it keeps the whole block in memory. The blocks of Node's own pool grew
 * from 8 to 64 KiB within Node 26, so this pool takes its place where they are larger.
 */

/** The most that a small buffer keeps in memory. */
export const KEPT_BLOCK_BYTES = 8_192;
/** As in Node's pool, so that a buffer can be viewed as any typed array. */
const ALIGNMENT = 8;

let block = new ArrayBuffer(0);
let usedBytes = 0;

/** Like `Buffer.from`. */
export function bufferToKeep(content: string | Uint8Array): Buffer {
  if (Buffer.poolSize <= KEPT_BLOCK_BYTES) return Buffer.from(content);
  const isText = typeof content === "string";
  const buffer = allocate(isText ? Buffer.byteLength(content) : content.length);
  if (isText) buffer.write(content);
  else buffer.set(content);
  return buffer;
}

function allocate(length: number): Buffer {
  if (length >= KEPT_BLOCK_BYTES / 2) return Buffer.allocUnsafeSlow(length);
  if (usedBytes + length > block.byteLength) {
    block = new ArrayBuffer(KEPT_BLOCK_BYTES);
    usedBytes = 0;
    // Transferring one buffer to a worker would empty the others.
    process.getBuiltinModule?.("node:worker_threads")?.markAsUntransferable(block);
  }
  const buffer = Buffer.from(block, usedBytes, length);
  usedBytes += Math.ceil(length / ALIGNMENT) * ALIGNMENT;
  return buffer;
}
