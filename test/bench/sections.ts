import { applicationSection } from "./application/section.ts";
import { clusterSection } from "./cluster/section.ts";
import { entitiesSection } from "./entities/section.ts";
import { burstSection } from "./fleet/burst-section.ts";
import { fleetSection } from "./fleet/section.ts";
import { instructionsSection } from "./instructions/section.ts";
import { locksSection } from "./locks/section.ts";
import { proxySection } from "./network/proxy-section.ts";
import { networkSection } from "./network/section.ts";
import { longReadsSection } from "./overload/long-reads.ts";
import { overloadSection } from "./overload/section.ts";
import { tenfoldSection } from "./pairs/tenfold.ts";
import { zookeeperSection } from "./pairs/zookeeper.ts";
import { postgresqlSection } from "./postgresql/section.ts";
import { barriersSection } from "./recipes/barriers.ts";
import { discoverySection } from "./recipes/discovery.ts";
import { transactionsSection } from "./recipes/transactions.ts";
import { sdkSection } from "./sdk/section.ts";
import type { Section } from "./section.ts";
import { backupSection } from "./servers/backup.ts";
import { failOverSection } from "./servers/fail-over.ts";
import { millionSection } from "./servers/million.ts";
import { productionSection } from "./servers/production.ts";
import { requestsSection } from "./servers/requests.ts";
import { takeoverSection } from "./takeover/section.ts";

/** All sections of `npm run bench`. */
export const sections: readonly Section[] = [
  clusterSection,
  overloadSection,
  longReadsSection,
  applicationSection,
  locksSection,
  instructionsSection,
  postgresqlSection,
  productionSection,
  requestsSection,
  millionSection,
  backupSection,
  failOverSection,
  networkSection,
  proxySection,
  burstSection,
  fleetSection,
  tenfoldSection,
  zookeeperSection,
  sdkSection,
  takeoverSection,
  transactionsSection,
  barriersSection,
  entitiesSection,
  discoverySection,
];
