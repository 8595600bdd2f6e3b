import type { Logger } from "../observe/logger.ts";
import { FATAL_MESSAGE, isForLostDirectory } from "./rejoining-server.ts";

/** Records the first error that ends a member. */
export class Failure {
  readonly happened: Promise<Error>;
  readonly report: (error: Error) => void;
  /** Reports that the member was removed from the cluster, which is not a fault. */
  readonly reportRemoval: (error: Error) => void;

  /** @param isReplaced whether a new member replaces one that is rejected for lost data */
  constructor(logger: Logger, isReplaced: boolean) {
    const { promise, resolve } = Promise.withResolvers<Error>();
    this.happened = promise;
    this.report = (error) => {
      if (!isReplaced || !isForLostDirectory(error)) logger.fatal(FATAL_MESSAGE, { error });
      resolve(error);
    };
    this.reportRemoval = (error) => {
      logger.warn(error.message);
      resolve(error);
    };
  }

  /** Rejects if the member fails first, because a step that waits for a failed disk never ends. */
  race<Result>(step: Promise<Result>): Promise<Result> {
    return Promise.race([step, this.happened.then((error) => Promise.reject(error))]);
  }
}
