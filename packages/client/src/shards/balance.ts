/** Decides which worker gets which shard. A pure function of its arguments. */

export interface BalancedWorker {
  readonly name: string;
  /** Positive. */
  readonly weight: number;
  /** Infinity for no limit. */
  readonly capacity: number;
  /** Its current assignment, oldest first. It may contain shards that were removed, or that another worker has too. */
  readonly shards: readonly string[];
  /** The shards that keep failing on it. */
  readonly failing: ReadonlySet<string>;
}

/** A worker on which this many shards fail is probably broken itself, and gets no more while a healthy one exists. Count. */
const SUSPECT_FAILURES = 3;

interface Load {
  readonly worker: BalancedWorker;
  capacity: number;
  /** Shards that were placed because of a failure. They do not move for balance. */
  readonly pinned: string[];
  /** Its other shards, oldest first. */
  readonly movable: string[];
}

const sizeOf = ({ pinned, movable }: Load): number => pinned.length + movable.length;

/**
 * Assigns the shards in proportion to weight and within capacity, moving as few as possible. Takes O(shards + workers) time
 * while no shard fails.
 *
 * Ensures: no shard is assigned twice; a shard is unassigned only if every worker is full; applying the function to its own
 * result changes nothing.
 * @returns the shards of every worker, oldest first
 */
export function balance(
  shards: readonly string[],
  workers: readonly BalancedWorker[],
): Map<string, string[]> {
  const free = new Set(shards);
  const loads = workers.map((worker): Load => {
    const movable = worker.shards.filter((id) => free.delete(id));
    for (const id of movable.splice(worker.capacity)) free.add(id);
    return { worker, capacity: worker.capacity, pinned: [], movable };
  });
  const known = new Set(shards);
  for (const id of new Set(workers.flatMap(({ failing }) => [...failing]))) {
    if (known.has(id)) pin(id, loads, free);
  }
  limitSuspects(loads, shards.length);
  const quotas = quotasOf(loads, shards.length);
  const room = loads.map((load, at) => quotas[at]! - load.pinned.length);
  // The newest shards go first: their worker may not have started them yet.
  const unplaced = [...free, ...loads.flatMap(({ movable }, at) => movable.splice(room[at]!))];
  let next = 0;
  return new Map(
    loads.map(({ worker, pinned, movable }, at) => {
      while (movable.length < room[at]! && next < unplaced.length) movable.push(unplaced[next++]!);
      return [worker.name, [...pinned, ...movable]];
    }),
  );
}

/** Places a failing shard on a worker on which it has not failed. If there is none, it stays where it is. */
function pin(id: string, loads: readonly Load[], free: Set<string>): void {
  const current = loads.find(({ movable }) => movable.includes(id));
  const share = (load: Load) => sizeOf(load) / load.worker.weight;
  const open = loads
    .filter(({ pinned, capacity }) => pinned.length < capacity)
    .sort((a, b) => Number(b === current) - Number(a === current) || share(a) - share(b));
  const target = open.find(({ worker }) => !worker.failing.has(id)) ?? open[0];
  if (target === undefined) return;
  current?.movable.splice(current.movable.indexOf(id), 1);
  free.delete(id);
  target.pinned.push(id);
}

/** Keeps a broken worker from attracting, and interrupting, every healthy shard in turn. */
function limitSuspects(loads: readonly Load[], total: number): void {
  const limitOf = (load: Load) =>
    load.worker.failing.size >= SUSPECT_FAILURES
      ? Math.min(load.capacity, sizeOf(load))
      : load.capacity;
  const hasHealthy = loads.some(({ worker }) => worker.failing.size < SUSPECT_FAILURES);
  if (!hasHealthy || sum(loads.map(limitOf)) < total) return;
  for (const load of loads) load.capacity = limitOf(load);
}

/**
 * How many shards each worker gets, by the Sainte-Laguë method: `weight × scale`, rounded, with the scale that gives the
 * total. Unlike the largest remainder method, it never takes a shard from a worker because another worker left.
 */
function quotasOf(loads: readonly Load[], total: number): number[] {
  const quotasAt = (scale: number) =>
    loads.map(({ worker, capacity, pinned }) =>
      Math.max(pinned.length, Math.min(capacity, Math.round(worker.weight * scale))),
    );
  let low = 0;
  let high = (total + 1) / loads.reduce((least, { worker }) => Math.min(least, worker.weight), 1);
  while (high - low > high * 1e-12) {
    const middle = (low + high) / 2;
    if (sum(quotasAt(middle)) <= total) low = middle;
    else high = middle;
  }
  // The workers whose quota steps up at this scale are tied. Those that already have the extra shard keep it.
  const quotas = quotasAt(low * (1 - 1e-9));
  const above = quotasAt(high * (1 + 1e-9));
  const tied = [...loads.keys()].filter((at) => above[at]! > quotas[at]!);
  const hasExtra = (at: number) => sizeOf(loads[at]!) > quotas[at]!;
  const ranked = [...tied.filter(hasExtra), ...tied.filter((at) => !hasExtra(at))];
  for (const at of ranked.slice(0, total - sum(quotas))) quotas[at]! += 1;
  return quotas;
}

const sum = (numbers: readonly number[]): number => numbers.reduce((a, b) => a + b, 0);
