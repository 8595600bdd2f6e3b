import type { ComponentType } from "preact";
import { BarriersPage } from "./pages/barriers.tsx";
import { EventsPage } from "./pages/events.tsx";
import { JobQueuesPage } from "./pages/job-queues.tsx";
import { JobsPage } from "./pages/jobs.tsx";
import { KeysPage } from "./pages/keys.tsx";
import { LeasesPage } from "./pages/leases.tsx";
import { MembersPage } from "./pages/members.tsx";
import { OverviewPage } from "./pages/overview.tsx";
import { ElectionsPage, LocksPage } from "./pages/queues.tsx";
import { ServicesPage } from "./pages/services.tsx";
import { ShardsPage } from "./pages/shards.tsx";

interface PageEntry {
  /** Below `/ui/`. */
  readonly path: string;
  /** The label in the navigation. */
  readonly title: string;
  readonly Page: ComponentType;
}

/** In the order of the navigation. */
export const pages: readonly PageEntry[] = [
  { path: "", title: "Overview", Page: OverviewPage },
  { path: "locks", title: "Locks", Page: LocksPage },
  { path: "elections", title: "Elections", Page: ElectionsPage },
  { path: "barriers", title: "Barriers", Page: BarriersPage },
  { path: "shards", title: "Shards", Page: ShardsPage },
  { path: "leases", title: "Leases", Page: LeasesPage },
  { path: "services", title: "Services", Page: ServicesPage },
  { path: "jobs", title: "Jobs", Page: JobsPage },
  { path: "queues", title: "Queues", Page: JobQueuesPage },
  { path: "members", title: "Members", Page: MembersPage },
  { path: "keys", title: "Keys", Page: KeysPage },
  { path: "events", title: "Events", Page: EventsPage },
];
