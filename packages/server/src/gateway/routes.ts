import {
  type AnyMethod,
  Auth,
  Cluster,
  Election,
  KV,
  Lease,
  Lock,
  Maintenance,
  Watch,
} from "@conclave/wire";
import { type JsonType, jsonType } from "@conclave/wire/json";

/** The paths of etcd's gateway below `/v3/`. All of them take POST. */
const METHODS: Readonly<Record<string, AnyMethod>> = {
  "kv/range": KV.Range,
  "kv/put": KV.Put,
  "kv/deleterange": KV.DeleteRange,
  "kv/txn": KV.Txn,
  "kv/compaction": KV.Compact,
  watch: Watch.Watch,
  "lease/grant": Lease.LeaseGrant,
  "lease/revoke": Lease.LeaseRevoke,
  "lease/keepalive": Lease.LeaseKeepAlive,
  "lease/timetolive": Lease.LeaseTimeToLive,
  "lease/leases": Lease.LeaseLeases,
  "kv/lease/revoke": Lease.LeaseRevoke,
  "kv/lease/timetolive": Lease.LeaseTimeToLive,
  "kv/lease/leases": Lease.LeaseLeases,
  "cluster/member/add": Cluster.MemberAdd,
  "cluster/member/remove": Cluster.MemberRemove,
  "cluster/member/update": Cluster.MemberUpdate,
  "cluster/member/list": Cluster.MemberList,
  "cluster/member/promote": Cluster.MemberPromote,
  "maintenance/alarm": Maintenance.Alarm,
  "maintenance/status": Maintenance.Status,
  "maintenance/defragment": Maintenance.Defragment,
  "maintenance/hash": Maintenance.Hash,
  "maintenance/hashkv": Maintenance.HashKV,
  "maintenance/snapshot": Maintenance.Snapshot,
  "maintenance/transfer-leadership": Maintenance.MoveLeader,
  "maintenance/downgrade": Maintenance.Downgrade,
  "auth/enable": Auth.AuthEnable,
  "auth/disable": Auth.AuthDisable,
  "auth/status": Auth.AuthStatus,
  "auth/authenticate": Auth.Authenticate,
  "auth/user/add": Auth.UserAdd,
  "auth/user/get": Auth.UserGet,
  "auth/user/list": Auth.UserList,
  "auth/user/delete": Auth.UserDelete,
  "auth/user/changepw": Auth.UserChangePassword,
  "auth/user/grant": Auth.UserGrantRole,
  "auth/user/revoke": Auth.UserRevokeRole,
  "auth/role/add": Auth.RoleAdd,
  "auth/role/get": Auth.RoleGet,
  "auth/role/list": Auth.RoleList,
  "auth/role/delete": Auth.RoleDelete,
  "auth/role/grant": Auth.RoleGrantPermission,
  "auth/role/revoke": Auth.RoleRevokePermission,
  "lock/lock": Lock.Lock,
  "lock/unlock": Lock.Unlock,
  "election/campaign": Election.Campaign,
  "election/proclaim": Election.Proclaim,
  "election/leader": Election.Leader,
  "election/observe": Election.Observe,
  "election/resign": Election.Resign,
};

/** The method behind a path of the gateway. */
export interface Route {
  /** The gRPC path of the method. */
  readonly path: string;
  readonly request: JsonType;
  readonly response: JsonType;
  /** "many": the body holds any number of requests. */
  readonly requests: "one" | "many";
  readonly answers: "one" | "many";
}

/** Clients of etcd 3.3 and 3.2 use the same methods with other prefixes. */
const PREFIXES = ["/v3/", "/v3beta/", "/v3alpha/"];

export const routes: ReadonlyMap<string, Route> = new Map(
  Object.entries(METHODS).flatMap(([name, method]) => {
    const route = routeOf(method);
    return PREFIXES.map((prefix) => [prefix + name, route] as const);
  }),
);

function routeOf({ path, request, response, requestStream, responseStream }: AnyMethod): Route {
  return {
    path,
    request: jsonType(shortName(request.typeName)),
    response: jsonType(shortName(response.typeName)),
    requests: requestStream ? "many" : "one",
    answers: responseStream ? "many" : "one",
  };
}

/** `etcdserverpb.RangeRequest` without its package. */
export function shortName(typeName: string): string {
  return typeName.slice(typeName.lastIndexOf(".") + 1);
}
