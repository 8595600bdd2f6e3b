/** Begins the refusal of a member in protected mode, which etcd does not have. The remedy follows. */
export const NO_AUTHENTICATION = "this member has no authentication";
