/** Hangs on an input, under a guard with a short timeout. */
import { HangGuard } from "./hang-guard.ts";

const guard = new HangGuard(500);
guard.enter("example", Uint8Array.of(0xca, 0xfe));
for (;;);
