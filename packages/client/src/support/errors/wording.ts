/**
 * The parts of error messages that name an option or a method. The command line passes its own,
 * because its users set flags and run commands instead.
 */
export interface Wording {
  /** The options with credentials, and with the namespace of the example `"shop/"`. */
  readonly auth: string;
  readonly exampleNamespace: string;
  /** The names of options. */
  readonly ttl: string;
  readonly ca: string;
  readonly cert: string;
  readonly key: string;
  readonly allowStale: string;
  /** What to do. */
  readonly surviveStalls: string;
  readonly replaceInstance: string;
  readonly addRoot: string;
  readonly changeUser: string;
  readonly removeMember: string;
  /** Null if there is no way to list them. */
  readonly listUsers: string | null;
}

export const SDK_WORDING: Wording = {
  auth: "{ auth: { username, password } }",
  exampleNamespace: '{ namespace: "shop/" }',
  ttl: "session.ttl",
  ca: "tls.ca",
  cert: "tls.cert",
  key: "tls.key",
  allowStale: "{ allowStale: true }",
  surviveStalls:
    'split long computations, raise session.ttl, or set session.keepalive to "worker" with a stallLimit that exceeds the block',
  replaceInstance: "register with { replace: true }",
  addRoot: 'call users.add("root", …), addRole("root") and grantRole("root", "root") first',
  changeUser: "to set its password, call changePassword()",
  removeMember: "find it with members(), and remove it with removeMember()",
  listUsers: "list() returns the existing users",
};
