/** Public symbols that no example runs, with the reason. Their examples are still type-checked. */
export const NOT_RUN: Readonly<Record<string, string>> = {
  "Admin.addMember": "it would add a member that never starts",
  "Admin.removeMember": "there is no other member to remove",
  "Admin.promoteMember": "there is no learner",
  "Admin.moveLeader": "there is no other member to lead",
  "Admin.downgrade": "it requires etcd 3.6",
  "Users.enableAuth": "the server would refuse the examples that follow",
  "Users.disableAuth": "it requires root on a server with authentication enabled",
  "ConnectOptions.tls": "the servers of the examples have no certificates",
};

/** Members that the language calls implicitly. */
export const CALLED_BY_THE_LANGUAGE: readonly string[] = [
  "Fence.toJSON",
  "Fence.toString",
  "Fence.valueOf",
];
