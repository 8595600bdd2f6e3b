/** The limits of a server with default flags, Conclave or etcd. The SDK's requests have to fit them. */

/** `--max-txn-ops`. Count. */
export const DEFAULT_TXN_OPS_MAX = 128;
/** `--max-request-bytes`. */
export const DEFAULT_REQUEST_BYTES_MAX = 1_572_864;
