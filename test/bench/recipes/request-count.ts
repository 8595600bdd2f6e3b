const RECEIVED = /^grpc_server_msg_received_total\{.*\} (\S+)$/gm;

/** The requests that the members have received, including the messages of streams. */
export async function requestCountOf(endpoints: readonly string[]): Promise<number> {
  let count = 0;
  for (const endpoint of endpoints) {
    const origin = endpoint.includes("://") ? endpoint : `http://${endpoint}`;
    const metrics = await (await fetch(`${origin}/metrics`)).text();
    for (const [, value] of metrics.matchAll(RECEIVED)) count += Number(value);
  }
  return count;
}
