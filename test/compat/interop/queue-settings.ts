/** The two uses of one queue layout. */
export type Recipe = "lock" | "election";

/** The settings that all contenders of a queue share. */
export interface QueueSettings {
  readonly recipe: Recipe;
  readonly endpoint: string;
  /** The queue's entries are the keys under `<name>/`. */
  readonly name: string;
  /** The key to which each holder appends a line, `<fence> <who>`. */
  readonly register: string;
  /** How long a killed contender's entry remains. */
  readonly ttlSeconds: number;
  /** The delay between reading and writing the register, which is the window for a lost update. */
  readonly holdMs: number;
  /** The longest wait in a queue that is making progress. */
  readonly waitMsMax: number;
}
