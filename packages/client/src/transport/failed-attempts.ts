import { ConclaveError, type Outcome } from "../errors.ts";
import { explained, type FailedCall } from "./explain.ts";

/** Combines the errors of a call's attempts into the one that its caller gets. */
export class FailedAttempts {
  #last: ConclaveError;
  /** The last error that was not a timeout. */
  #cause: ConclaveError;
  #outcome: Outcome;

  constructor(first: ConclaveError) {
    this.#last = first;
    this.#cause = first;
    this.#outcome = first.outcome;
  }

  get last(): ConclaveError {
    return this.#last;
  }

  add(error: ConclaveError): ConclaveError {
    this.#last = error;
    if (error.code !== "TIMEOUT") this.#cause = error;
    if (error.outcome === "unknown") this.#outcome = "unknown";
    return error;
  }

  /** The outcome of all attempts together: an earlier one may have taken effect even if the last did not. */
  get outcome(): Outcome {
    return this.#outcome;
  }

  /** The last error, combined with the cause and outcome of the earlier attempts. */
  summary(call: FailedCall): ConclaveError {
    const [last, cause, outcome] = [this.#last, this.#cause, this.#outcome];
    // A timeout alone explains little, so the error of an earlier attempt is added.
    const isExplained = last.code !== "TIMEOUT" || cause.code === "TIMEOUT";
    const error = explained(last, isExplained ? null : cause, call);
    if (error.outcome === outcome) return error;
    return new ConclaveError(error.code, outcome, error.message, { cause: error.cause ?? last });
  }
}
