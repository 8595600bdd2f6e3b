/** Installs and builds what examples/ticket-shop needs. */
import { build } from "./build.ts";
import { main } from "./commands.ts";
import { install } from "./install.ts";

await main(async () => {
  await install();
  await install("examples/ticket-shop");
  await build(["server", "client"], { hasTypes: false });
});
