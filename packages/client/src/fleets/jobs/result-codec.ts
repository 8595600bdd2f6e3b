import { bytesFrom, textOf } from "../../etcd/kv/keys.ts";
import { type KeyCodec, keyTemplate, type TypedKey } from "../../etcd/kv/typed-key.ts";
import type { StandardSchema } from "../../etcd/kv/value-codec.ts";
import { ConclaveError } from "../../support/errors/errors.ts";
import type { RunRecord } from "./format.ts";

/** Accepts any JSON value. */
const ANYTHING: StandardSchema<unknown> = {
  "~standard": { version: 1, vendor: "conclave", validate: (value) => ({ value }) },
};

/** Converts between the result of a job and the fields of its record. */
export class ResultCodec<Result> {
  readonly #codec: TypedKey<Result>;
  readonly #sizeBytesMax: number;

  /** @throws TypeError for an invalid codec */
  constructor(codec: KeyCodec<Result> | undefined, sizeBytesMax: number) {
    this.#codec = keyTemplate("result", codec ?? (ANYTHING as StandardSchema<Result>))();
    this.#sizeBytesMax = sizeBytesMax;
  }

  /** Never throws: the job is done, whatever it returned. */
  encode(value: Result): Pick<RunRecord, "result" | "error"> {
    if (value === undefined) return {};
    try {
      const bytes = bytesFrom(this.#codec.encode(value));
      const { length } = bytes;
      if (length <= this.#sizeBytesMax) return { result: textOf(bytes) };
      return { error: `its result has ${length} bytes; at most ${this.#sizeBytesMax} are kept` };
    } catch (error) {
      return { error: `its result cannot be stored: ${(error as Error).message}` };
    }
  }

  /** @throws ConclaveError ABORTED if the result could not be stored, INVALID_VALUE if the codec rejects it */
  decode(name: string, { result, error }: RunRecord): Result {
    if (error !== undefined) {
      const message = `${JSON.stringify(name)} is done, but ${error}; later calls return undefined`;
      throw new ConclaveError("ABORTED", "unknown", message);
    }
    if (result === undefined) return undefined as Result;
    return this.#codec.decode({ keyText: name, value: bytesFrom(result) });
  }
}
