import { statfs } from "node:fs/promises";
import { tmpdir } from "node:os";

const MEMORY = "/dev/shm";
const MEMORY_BYTES_MIN = 4 * 1024 ** 3;

/**
 * The directory for the data of servers under test, in memory if there is enough space. Written data survives any fault short of a power
 * failure, whereas a shared disk can stall for seconds and fail tests spuriously.
 */
export async function dataPlace(): Promise<string> {
  const room = await statfs(MEMORY).catch(() => null);
  return room !== null && room.bavail * room.bsize >= MEMORY_BYTES_MIN ? MEMORY : tmpdir();
}
