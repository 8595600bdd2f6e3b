import { DowngradeAction, DowngradeInfo, type DowngradeRequest } from "@conclave/wire";
import { hashOfRecord, type StateDigest } from "./store/digest.ts";
import { TABLE } from "./store/records.ts";
import type { Refusal } from "./store/refusal.ts";
import type { StateStore } from "./store/state-store.ts";

const KEY = TABLE.downgrade;

/** The state of a downgrade to a lower etcd version than the members advertise. */
export class Downgrade {
  readonly #store: StateStore;
  readonly #digest: StateDigest;
  #target = "";

  constructor(store: StateStore, digest: StateDigest) {
    this.#store = store;
    this.#digest = digest;
  }

  /** The target version, such as "3.5.0". Empty if no downgrade is in progress. */
  get target(): string {
    return this.#target;
  }

  /** The version is validated before it is proposed, because the advertised versions are not part of the state. */
  execute({ action, version }: DowngradeRequest): Refusal | null {
    if (action === DowngradeAction.ENABLE) return this.#enable(version);
    if (action === DowngradeAction.CANCEL) return this.#cancel();
    return "unknownMethod";
  }

  #enable(targetVersion: string): Refusal | null {
    if (this.#target !== "") return "downgradeInProcess";
    const value = DowngradeInfo.encode({ enabled: true, targetVersion });
    this.#store.put(KEY, value);
    this.load(value);
    return null;
  }

  #cancel(): Refusal | null {
    const value = this.#store.get(KEY);
    if (value === undefined) return "noInflightDowngrade";
    this.#digest.remove(hashOfRecord(KEY, value));
    this.#store.delete(KEY);
    this.clear();
    return null;
  }

  /** Loads the table's only record. */
  load(value: Uint8Array): void {
    this.#target = DowngradeInfo.decode(value).targetVersion;
    this.#digest.add(hashOfRecord(KEY, value));
  }

  clear(): void {
    this.#target = "";
  }
}
