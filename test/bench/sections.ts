import { costSection } from "./cost/section.ts";
import { fleetSection } from "./fleet/section.ts";
import { locksSection } from "./locks/section.ts";
import { consoleSection } from "./pairs/console.ts";
import { floorSection } from "./pairs/floor.ts";
import { shardsSection } from "./pairs/shards.ts";
import { tenfoldSection, tenMillionSection } from "./pairs/tenfold.ts";
import { zookeeperSection } from "./pairs/zookeeper.ts";
import { sdkSection } from "./sdk/section.ts";
import type { Section } from "./section.ts";
import { backupSection } from "./servers/backup.ts";
import { failOverSection } from "./servers/fail-over.ts";
import { growthSection } from "./servers/growth.ts";
import { millionSection } from "./servers/million.ts";
import { requestsSection } from "./servers/requests.ts";
import { takeoverSection } from "./takeover/section.ts";

/** All sections of `npm run bench`. */
export const sections: readonly Section[] = [
  locksSection,
  requestsSection,
  floorSection,
  costSection,
  millionSection,
  tenMillionSection,
  backupSection,
  consoleSection,
  failOverSection,
  fleetSection,
  tenfoldSection,
  growthSection,
  zookeeperSection,
  sdkSection,
  takeoverSection,
  shardsSection,
];
