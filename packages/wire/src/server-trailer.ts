/** A trailer by which a client knows that the server is not etcd. It is sent for LeaseGrant and for a serializable count. */
export const SERVER_TRAILER = "conclave-server";
