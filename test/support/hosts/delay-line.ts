import { RunningCommand } from "../run-command.ts";
import type { Namespace } from "./namespace.ts";

/** Creates a TUN device and returns each of its packets after a fixed time. Node cannot make the `ioctl` call. */
const PROGRAM = `
import collections, fcntl, os, select, struct, sys, time
TUNSETIFF, IFF_TUN, IFF_NO_PI, PACKETS_MAX = 0x400454CA, 0x1, 0x1000, 100_000
device, delay, held = os.open("/dev/net/tun", os.O_RDWR), int(sys.argv[2]) / 1000, collections.deque()
fcntl.ioctl(device, TUNSETIFF, struct.pack("16sH22x", sys.argv[1].encode(), IFF_TUN | IFF_NO_PI))
print("created", flush=True)
while True:
    if select.select([device], [], [], max(0, held[0][0] - time.monotonic()) if held else None)[0]:
        packet = os.read(device, 65536)
        if len(held) < PACKETS_MAX:
            held.append((time.monotonic() + delay, packet))
    while held and held[0][0] <= time.monotonic():
        os.write(device, held.popleft()[1])
`;

/** Above the tables that the kernel reserves. */
const FIRST_TABLE = 1_000;

/** Delays the packets whose mark is `delayMs`, until the namespace ends. Unlike netem, this works on every kernel. Requires: python3. */
export async function startDelayLine(router: Namespace, delayMs: number): Promise<void> {
  if (!Number.isInteger(delayMs) || delayMs < 1) {
    throw new RangeError(`delayMs must be a positive integer; received ${delayMs}`);
  }
  const [device, table] = [`delay${delayMs}`, FIRST_TABLE + delayMs];
  const [file, ...args] = [...router.prefix, "python3", "-c", PROGRAM, device, `${delayMs}`];
  await new RunningCommand(file, args).waitForOutput(/created/, 60_000);
  await router.ip(
    `link set ${device} txqueuelen 10000 up`,
    `route add default dev ${device} table ${table}`,
    `rule add fwmark ${delayMs} lookup ${table}`,
  );
}
