/** A file is not a snapshot, or is damaged. The message gives the reason in one line. */
export class SnapshotDamage extends Error {
  override readonly name = "SnapshotDamage";
}
