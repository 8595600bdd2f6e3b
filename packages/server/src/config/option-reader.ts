import type { ServerOptions } from "./options.ts";
import { ConfigError } from "./values.ts";

/** Reads options in groups and continues after an invalid one, so that all errors are reported together. */
export class OptionReader {
  readonly problems: ConfigError[] = [];
  /** The options without the rejected ones. */
  #options: ServerOptions;

  constructor(options: ServerOptions) {
    this.#options = options;
  }

  /** The options that have not been rejected so far. */
  get options(): ServerOptions {
    return this.#options;
  }

  /**
   * @param part reads related options. If it rejects one, it is called again without that option.
   * @param fallback the result if it fails because an option is missing
   */
  read<T>(part: (options: ServerOptions) => T, fallback: T): T {
    for (;;) {
      try {
        return part(this.#options);
      } catch (error) {
        if (!(error instanceof ConfigError)) throw error;
        const { setting } = error;
        // A second error for a setting may only be the result of its removal.
        if (this.problems.every((known) => known.setting !== setting)) this.problems.push(error);
        const { [setting as keyof ServerOptions]: refused, ...rest } = this.#options;
        if (refused === undefined) return fallback;
        this.#options = rest;
      }
    }
  }
}
