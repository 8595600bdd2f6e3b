import type { Mutant } from "./mutant.ts";

const STORAGE = "packages/server/src/storage";
const REPLAY = `${STORAGE}/log/wal-replay.ts`;
const SEGMENTS = `${STORAGE}/log/wal-segments.ts`;
const OPEN_LOG = `${STORAGE}/open-log.ts`;
const MEMBER_STORAGE = `${STORAGE}/recovery.ts`;

/** The log on disk, recovery from it, and snapshots that take the place of the state. */
export const DURABILITY_MUTANTS: readonly Mutant[] = [
  {
    id: "log-not-synced",
    bug: "R8, Raft 5.6",
    title: "The log reports groups durable that were written and not synced",
    simulator: "cluster",
    edits: [
      {
        file: `${STORAGE}/disk/durable-writer.ts`,
        find: "file.writeDurably(offset, bytes).then(",
        replace: "file.write(offset, [bytes]).then(",
      },
    ],
  },
  {
    id: "segment-name-not-synced",
    bug: "ALICE",
    title: "A new segment is used before its name in the directory is durable",
    simulator: "cluster",
    edits: [
      {
        file: SEGMENTS,
        find: "await this.#disk.rename(this.#path(PREPARED_NAME), this.#path(name));\n    await this.#disk.syncDirectory(this.#directory);",
        replace: "await this.#disk.rename(this.#path(PREPARED_NAME), this.#path(name));",
      },
    ],
  },
  {
    id: "torn-tail-refused",
    bug: "etcd #6378",
    title: "A torn write at the end of the log is taken for damage",
    simulator: "cluster",
    edits: [
      {
        file: REPLAY,
        find: "if (dirtyEnd > offset) this.#checkTorn(offset, isLast);",
        replace:
          'if (dirtyEnd > offset) throw this.#corruption(offset, "bytes behind the last group");',
      },
    ],
  },
  {
    id: "torn-tail-kept",
    bug: "etcd #14098",
    title: "A group is believed whose body does not fit its checksum",
    simulator: "cluster",
    edits: [
      {
        file: `${STORAGE}/log/wal-format.ts`,
        find: "return crc32(body, header.headerCrc) === header.bodyCrc ? body : null;",
        replace: "return body;",
      },
    ],
  },
  {
    id: "checksum-chain-from-zero",
    bug: "etcd #11888",
    title: "The chain of checksums begins anew at the oldest segment that is left",
    simulator: "cluster",
    edits: [
      {
        file: REPLAY,
        find: "let previousCrc = this.header.previousCrc;",
        replace: "let previousCrc = 0;",
      },
    ],
  },
  {
    id: "cut-before-state-durable",
    bug: "R16",
    title: "The log is cut at what is applied, not at what the state has on disk",
    simulator: "cluster",
    edits: [
      {
        file: "packages/server/src/member/resources/log-truncator.ts",
        find: "const durableIndex = await this.#store.sync();",
        replace: "const durableIndex = this.#raft.appliedIndex;",
      },
    ],
  },
  {
    id: "install-not-finished",
    bug: "LogCabin #174",
    title: "A crash between a snapshot's install and the log's reset is not made good at boot",
    simulator: "cluster",
    edits: [
      {
        file: OPEN_LOG,
        find: "fresh === null ? opened.recovered : await finishInstall(opened.wal, opened.recovered, fresh);",
        replace: "opened.recovered;",
      },
    ],
  },
  {
    id: "reset-keeps-old-entries",
    bug: "hashicorp/raft 1.4.0",
    title: "The log goes on behind an installed snapshot with the entries it had before",
    simulator: "cluster",
    edits: [
      {
        file: REPLAY,
        find: "this.floor = record.mark;\n        this.entries = [];\n        this.beginAfter(record.mark.index, record.mark.term);",
        replace: "this.floor = record.mark;",
      },
    ],
  },
  {
    id: "installs-overlap",
    bug: "etcd #18055, etcd 3.6.5",
    title: "A snapshot is received into a store while another is being put in place",
    simulator: "cluster",
    edits: [
      {
        file: MEMBER_STORAGE,
        find: "if (this.#install?.isDue === true) await this.#install.ended;",
        replace: "",
      },
    ],
  },
  {
    id: "snapshot-never-sealed",
    bug: "hashicorp/raft #212",
    title: "A received snapshot waits for the disk while its records are kept from it",
    simulator: "cluster",
    edits: [
      {
        file: `${STORAGE}/state/state-install.ts`,
        find: "this.#store.seal(0);",
        replace: "",
      },
      {
        file: `${STORAGE}/state/level-store.ts`,
        find: 'assert(!this.#hasUnsealed, "the batch must be sealed before waiting for its write");',
        replace: "",
      },
    ],
  },
  {
    id: "index-ahead-of-effects",
    bug: "etcd #13766",
    title: "The applied index becomes durable in the batch before its entry's effects",
    simulator: "cluster",
    edits: [
      {
        file: "packages/state-machine/src/state-machine.ts",
        find: "const reader = this.#reader;\n    reader.reset(entry.data);",
        replace: `const reader = this.#reader;
    this.#store.put(META.applied, encodeCounts(entry.index, entry.term, this.revision));
    (this.#store as unknown as { seal(index: number): void }).seal(entry.index);
    reader.reset(entry.data);`,
      },
    ],
  },
  {
    id: "index-behind-effects",
    bug: "etcd #14685",
    title: "Effects become durable without the index of their entry, and are applied again",
    simulator: "cluster",
    edits: [
      {
        file: "packages/server/src/member/consensus/raft-driver.ts",
        find: "store.seal(machine.appliedIndex);",
        replace: "store.seal(Math.max(store.appliedIndex, machine.appliedIndex - 1));",
      },
    ],
  },
  {
    id: "segment-header-not-synced",
    bug: "ALICE",
    title: "A segment gets its name before its first group is durable",
    simulator: "cluster",
    edits: [
      {
        file: SEGMENTS,
        find: "await file.writeDurably(0, bytes);",
        replace: "await file.write(0, [bytes]);",
      },
    ],
  },
  {
    id: "iterator-open-during-writes",
    bug: "google/leveldb#320",
    title:
      "A LevelDB iterator stays open during a backup, so a merge splits the versions of a record",
    simulator: "cluster",
    heldBy: "packages/server/src/storage/state/store-model.slow.test.ts",
    edits: [
      {
        file: `${STORAGE}/state/level-database.ts`,
        find: "return recordsInFiles({ tables, logs }, release);",
        replace: `const iterator = this.#level.iterator();
          return recordsInFiles({ tables, logs }, () => iterator.close().then(release));`,
      },
    ],
  },
  {
    id: "unverified-blocks",
    bug: "Conclave 0.8.0",
    title: "A member sends its state without verifying the checksums of its tables",
    simulator: "cluster",
    heldBy: "packages/server/src/member/state/verified-snapshot.slow.test.ts",
    edits: [
      {
        file: `${STORAGE}/level-files/table-file.ts`,
        find: "checkBlock(this.table, bytes, { offset: start, size: block.size });",
        replace: "",
      },
    ],
  },
  {
    id: "unverified-records",
    bug: "Conclave 0.8.0",
    title: "A member sends damaged records to which a merge has given valid checksums",
    simulator: "cluster",
    heldBy: "packages/server/src/member/state/verified-snapshot.slow.test.ts",
    edits: [
      {
        file: "packages/server/src/member/state/verified-snapshot.ts",
        find: "this.#revisions.hash !== this.#hashLeft",
        replace: "false",
      },
    ],
  },
];
