// Generated from all protos by codegen/generate.ts: change those and run `npm run generate`.

import type { EnumSchema, MessageSchema } from "../json/schema.ts";

export const messageSchemas: Readonly<Record<string, MessageSchema>> = {
  KeyValue: {
    fullName: "mvccpb.KeyValue",
    fields: [
      {"name":"key","number":1,"kind":"bytes"},
      {"name":"create_revision","number":2,"kind":"int64","comment":"Revision that created this generation of the key."},
      {"name":"mod_revision","number":3,"kind":"int64","comment":"Revision of the last write to the key."},
      {"name":"version","number":4,"kind":"int64","comment":"Number of writes since the key was created, starting at 1. A delete resets it to 0."},
      {"name":"value","number":5,"kind":"bytes"},
      {"name":"lease","number":6,"kind":"int64","comment":"The lease that the key is attached to; 0 for none."},
    ],
  },
  Event: {
    fullName: "mvccpb.Event",
    fields: [
      {"name":"type","number":1,"kind":"enum","type":"EventType"},
      {"name":"kv","number":2,"kind":"message","type":"KeyValue","comment":"For a delete, only key and mod_revision are set."},
      {"name":"prev_kv","number":3,"kind":"message","type":"KeyValue","comment":"The pair before the event, if requested and not compacted."},
    ],
  },
  UserAddOptions: {
    fullName: "authpb.UserAddOptions",
    fields: [
      {"name":"no_password","number":1,"kind":"bool","comment":"The user can authenticate only with a client certificate."},
    ],
  },
  User: {
    fullName: "authpb.User",
    fields: [
      {"name":"name","number":1,"kind":"bytes"},
      {"name":"password","number":2,"kind":"bytes","comment":"bcrypt hash."},
      {"name":"roles","number":3,"kind":"string","repeated":true},
      {"name":"options","number":4,"kind":"message","type":"UserAddOptions"},
    ],
  },
  Permission: {
    fullName: "authpb.Permission",
    fields: [
      {"name":"permType","number":1,"kind":"enum","type":"PermissionType"},
      {"name":"key","number":2,"kind":"bytes"},
      {"name":"range_end","number":3,"kind":"bytes"},
    ],
  },
  Role: {
    fullName: "authpb.Role",
    fields: [
      {"name":"name","number":1,"kind":"bytes"},
      {"name":"keyPermission","number":2,"kind":"message","type":"Permission","repeated":true},
    ],
  },
  StoredLease: {
    fullName: "leasepb.StoredLease",
    comment: "etcd's leasepb.Lease, renamed because the service has that name.",
    fields: [
      {"name":"ID","number":1,"kind":"int64"},
      {"name":"TTL","number":2,"kind":"int64","comment":"Seconds."},
      {"name":"RemainingTTL","number":3,"kind":"int64","comment":"Seconds; 0 for the full TTL."},
    ],
  },
  ResponseHeader: {
    fullName: "etcdserverpb.ResponseHeader",
    fields: [
      {"name":"cluster_id","number":1,"kind":"uint64"},
      {"name":"member_id","number":2,"kind":"uint64"},
      {"name":"revision","number":3,"kind":"int64","comment":"The store's revision when the request was served; 0 for calls that do not access the store."},
      {"name":"raft_term","number":4,"kind":"uint64"},
    ],
  },
  RangeRequest: {
    fullName: "etcdserverpb.RangeRequest",
    comment: "Reads the keys in [key, range_end). Without range_end, only key. With range_end \"\\0\", all keys starting at key.",
    fields: [
      {"name":"key","number":1,"kind":"bytes"},
      {"name":"range_end","number":2,"kind":"bytes"},
      {"name":"limit","number":3,"kind":"int64","comment":"Maximum number of pairs to return; 0 for no limit."},
      {"name":"revision","number":4,"kind":"int64","comment":"Read as of this revision; 0 or less for the latest."},
      {"name":"sort_order","number":5,"kind":"enum","type":"SortOrder"},
      {"name":"sort_target","number":6,"kind":"enum","type":"SortTarget"},
      {"name":"serializable","number":7,"kind":"bool","comment":"Read this member's local state, without contacting a quorum."},
      {"name":"keys_only","number":8,"kind":"bool"},
      {"name":"count_only","number":9,"kind":"bool"},
      {"name":"min_mod_revision","number":10,"kind":"int64"},
      {"name":"max_mod_revision","number":11,"kind":"int64"},
      {"name":"min_create_revision","number":12,"kind":"int64"},
      {"name":"max_create_revision","number":13,"kind":"int64"},
    ],
  },
  RangeResponse: {
    fullName: "etcdserverpb.RangeResponse",
    fields: [
      {"name":"header","number":1,"kind":"message","type":"ResponseHeader"},
      {"name":"kvs","number":2,"kind":"message","type":"KeyValue","repeated":true},
      {"name":"more","number":3,"kind":"bool","comment":"The result was truncated by the limit."},
      {"name":"count","number":4,"kind":"int64","comment":"Number of keys in the range, regardless of the limit and revision filters."},
    ],
  },
  RangeStreamResponse: {
    fullName: "etcdserverpb.RangeStreamResponse",
    fields: [
      {"name":"range_response","number":1,"kind":"message","type":"RangeResponse","comment":"The next pairs. Only the last message has header, more and count."},
    ],
  },
  PutRequest: {
    fullName: "etcdserverpb.PutRequest",
    fields: [
      {"name":"key","number":1,"kind":"bytes"},
      {"name":"value","number":2,"kind":"bytes"},
      {"name":"lease","number":3,"kind":"int64","comment":"Lease to attach; 0 detaches the key from its current lease."},
      {"name":"prev_kv","number":4,"kind":"bool","comment":"Return the pair that was replaced."},
      {"name":"ignore_value","number":5,"kind":"bool","comment":"Keep the key's current value."},
      {"name":"ignore_lease","number":6,"kind":"bool","comment":"Keep the key's current lease."},
    ],
  },
  PutResponse: {
    fullName: "etcdserverpb.PutResponse",
    fields: [
      {"name":"header","number":1,"kind":"message","type":"ResponseHeader"},
      {"name":"prev_kv","number":2,"kind":"message","type":"KeyValue"},
    ],
  },
  DeleteRangeRequest: {
    fullName: "etcdserverpb.DeleteRangeRequest",
    fields: [
      {"name":"key","number":1,"kind":"bytes"},
      {"name":"range_end","number":2,"kind":"bytes"},
      {"name":"prev_kv","number":3,"kind":"bool"},
    ],
  },
  DeleteRangeResponse: {
    fullName: "etcdserverpb.DeleteRangeResponse",
    fields: [
      {"name":"header","number":1,"kind":"message","type":"ResponseHeader"},
      {"name":"deleted","number":2,"kind":"int64"},
      {"name":"prev_kvs","number":3,"kind":"message","type":"KeyValue","repeated":true},
    ],
  },
  RequestOp: {
    fullName: "etcdserverpb.RequestOp",
    fields: [
      {"name":"request_range","number":1,"kind":"message","type":"RangeRequest","oneof":"request"},
      {"name":"request_put","number":2,"kind":"message","type":"PutRequest","oneof":"request"},
      {"name":"request_delete_range","number":3,"kind":"message","type":"DeleteRangeRequest","oneof":"request"},
      {"name":"request_txn","number":4,"kind":"message","type":"TxnRequest","oneof":"request"},
    ],
  },
  ResponseOp: {
    fullName: "etcdserverpb.ResponseOp",
    fields: [
      {"name":"response_range","number":1,"kind":"message","type":"RangeResponse","oneof":"response"},
      {"name":"response_put","number":2,"kind":"message","type":"PutResponse","oneof":"response"},
      {"name":"response_delete_range","number":3,"kind":"message","type":"DeleteRangeResponse","oneof":"response"},
      {"name":"response_txn","number":4,"kind":"message","type":"TxnResponse","oneof":"response"},
    ],
  },
  Compare: {
    fullName: "etcdserverpb.Compare",
    comment: "True if the `result` comparison with the target holds for every key in [key, range_end).",
    fields: [
      {"name":"result","number":1,"kind":"enum","type":"CompareResult"},
      {"name":"target","number":2,"kind":"enum","type":"CompareTarget"},
      {"name":"key","number":3,"kind":"bytes"},
      {"name":"version","number":4,"kind":"int64","oneof":"target_union"},
      {"name":"create_revision","number":5,"kind":"int64","oneof":"target_union"},
      {"name":"mod_revision","number":6,"kind":"int64","oneof":"target_union"},
      {"name":"value","number":7,"kind":"bytes","oneof":"target_union"},
      {"name":"lease","number":8,"kind":"int64","oneof":"target_union"},
      {"name":"range_end","number":64,"kind":"bytes"},
    ],
  },
  TxnRequest: {
    fullName: "etcdserverpb.TxnRequest",
    comment: "Runs `success` if every comparison holds, and otherwise `failure`. Creates at most one revision.",
    fields: [
      {"name":"compare","number":1,"kind":"message","type":"Compare","repeated":true},
      {"name":"success","number":2,"kind":"message","type":"RequestOp","repeated":true},
      {"name":"failure","number":3,"kind":"message","type":"RequestOp","repeated":true},
    ],
  },
  TxnResponse: {
    fullName: "etcdserverpb.TxnResponse",
    fields: [
      {"name":"header","number":1,"kind":"message","type":"ResponseHeader"},
      {"name":"succeeded","number":2,"kind":"bool"},
      {"name":"responses","number":3,"kind":"message","type":"ResponseOp","repeated":true,"comment":"One for each operation of the branch taken, in order."},
    ],
  },
  CompactionRequest: {
    fullName: "etcdserverpb.CompactionRequest",
    comment: "Discards the history before a revision.",
    fields: [
      {"name":"revision","number":1,"kind":"int64"},
      {"name":"physical","number":2,"kind":"bool","comment":"Respond only once the old revisions have been removed from the store."},
    ],
  },
  CompactionResponse: {
    fullName: "etcdserverpb.CompactionResponse",
    fields: [
      {"name":"header","number":1,"kind":"message","type":"ResponseHeader"},
    ],
  },
  HashRequest: {
    fullName: "etcdserverpb.HashRequest",
    fields: [],
  },
  HashResponse: {
    fullName: "etcdserverpb.HashResponse",
    fields: [
      {"name":"header","number":1,"kind":"message","type":"ResponseHeader"},
      {"name":"hash","number":2,"kind":"uint32","comment":"The hash of the member's whole store."},
    ],
  },
  HashKVRequest: {
    fullName: "etcdserverpb.HashKVRequest",
    fields: [
      {"name":"revision","number":1,"kind":"int64","comment":"Hash the keys up to this revision; 0 for the latest."},
    ],
  },
  HashKVResponse: {
    fullName: "etcdserverpb.HashKVResponse",
    fields: [
      {"name":"header","number":1,"kind":"message","type":"ResponseHeader"},
      {"name":"hash","number":2,"kind":"uint32"},
      {"name":"compact_revision","number":3,"kind":"int64","comment":"The compact revision when hashing began."},
      {"name":"hash_revision","number":4,"kind":"int64","comment":"The last revision included in the hash."},
    ],
  },
  SnapshotRequest: {
    fullName: "etcdserverpb.SnapshotRequest",
    fields: [
      {"name":"since","number":1001,"kind":"message","type":"BackupEnd","comment":"Requests only the changes since an earlier backup. A Conclave extension; etcd ignores it and sends everything."},
    ],
  },
  BackupEnd: {
    fullName: "etcdserverpb.BackupEnd",
    comment: "The end of a backup that the client already has.",
    fields: [
      {"name":"cluster_id","number":1,"kind":"uint64"},
      {"name":"revision","number":2,"kind":"int64"},
      {"name":"digest","number":3,"kind":"bytes","comment":"SHA-256 of the file."},
      {"name":"last_main","number":4,"kind":"int64","comment":"The backup's last change: its revision, its sub-revision and the hash of its record."},
      {"name":"last_sub","number":5,"kind":"uint32"},
      {"name":"last_hash","number":6,"kind":"uint32"},
    ],
  },
  SnapshotResponse: {
    fullName: "etcdserverpb.SnapshotResponse",
    fields: [
      {"name":"header","number":1,"kind":"message","type":"ResponseHeader"},
      {"name":"remaining_bytes","number":2,"kind":"uint64","comment":"Bytes remaining after this message."},
      {"name":"blob","number":3,"kind":"bytes"},
      {"name":"version","number":4,"kind":"string","comment":"Version of the server that wrote the snapshot."},
      {"name":"is_current","number":1001,"kind":"bool","comment":"The member has confirmed that it has all acknowledged writes. A Conclave extension, set only on request."},
    ],
  },
  WatchRequest: {
    fullName: "etcdserverpb.WatchRequest",
    fields: [
      {"name":"create_request","number":1,"kind":"message","type":"WatchCreateRequest","oneof":"request_union"},
      {"name":"cancel_request","number":2,"kind":"message","type":"WatchCancelRequest","oneof":"request_union"},
      {"name":"progress_request","number":3,"kind":"message","type":"WatchProgressRequest","oneof":"request_union"},
    ],
  },
  WatchCreateRequest: {
    fullName: "etcdserverpb.WatchCreateRequest",
    fields: [
      {"name":"key","number":1,"kind":"bytes"},
      {"name":"range_end","number":2,"kind":"bytes"},
      {"name":"start_revision","number":3,"kind":"int64","comment":"First revision to deliver; 0 for the next one."},
      {"name":"progress_notify","number":4,"kind":"bool","comment":"Send an empty response periodically while there are no events."},
      {"name":"filters","number":5,"kind":"enum","type":"FilterType","repeated":true},
      {"name":"prev_kv","number":6,"kind":"bool"},
      {"name":"watch_id","number":7,"kind":"int64","comment":"Requested id; 0 lets the server choose."},
      {"name":"fragment","number":8,"kind":"bool","comment":"Allow one revision to be split over several responses."},
    ],
  },
  WatchCancelRequest: {
    fullName: "etcdserverpb.WatchCancelRequest",
    fields: [
      {"name":"watch_id","number":1,"kind":"int64"},
    ],
  },
  WatchProgressRequest: {
    fullName: "etcdserverpb.WatchProgressRequest",
    comment: "Requests a progress notification for the stream's watchers.",
    fields: [],
  },
  WatchResponse: {
    fullName: "etcdserverpb.WatchResponse",
    fields: [
      {"name":"header","number":1,"kind":"message","type":"ResponseHeader"},
      {"name":"watch_id","number":2,"kind":"int64"},
      {"name":"created","number":3,"kind":"bool"},
      {"name":"canceled","number":4,"kind":"bool"},
      {"name":"compact_revision","number":5,"kind":"int64","comment":"If not 0, the watch was canceled because the events before this revision are compacted."},
      {"name":"cancel_reason","number":6,"kind":"string"},
      {"name":"fragment","number":7,"kind":"bool","comment":"More of the same response follows."},
      {"name":"events","number":11,"kind":"message","type":"Event","repeated":true},
    ],
  },
  LeaseGrantRequest: {
    fullName: "etcdserverpb.LeaseGrantRequest",
    fields: [
      {"name":"TTL","number":1,"kind":"int64","comment":"Seconds."},
      {"name":"ID","number":2,"kind":"int64","comment":"Requested id; 0 lets the server choose."},
    ],
  },
  LeaseGrantResponse: {
    fullName: "etcdserverpb.LeaseGrantResponse",
    fields: [
      {"name":"header","number":1,"kind":"message","type":"ResponseHeader"},
      {"name":"ID","number":2,"kind":"int64"},
      {"name":"TTL","number":3,"kind":"int64","comment":"Seconds granted, which may be more than requested."},
      {"name":"error","number":4,"kind":"string"},
    ],
  },
  LeaseRevokeRequest: {
    fullName: "etcdserverpb.LeaseRevokeRequest",
    fields: [
      {"name":"ID","number":1,"kind":"int64"},
    ],
  },
  LeaseRevokeResponse: {
    fullName: "etcdserverpb.LeaseRevokeResponse",
    fields: [
      {"name":"header","number":1,"kind":"message","type":"ResponseHeader"},
    ],
  },
  LeaseCheckpoint: {
    fullName: "etcdserverpb.LeaseCheckpoint",
    fields: [
      {"name":"ID","number":1,"kind":"int64"},
      {"name":"remaining_TTL","number":2,"kind":"int64","comment":"Seconds left."},
    ],
  },
  LeaseCheckpointRequest: {
    fullName: "etcdserverpb.LeaseCheckpointRequest",
    fields: [
      {"name":"checkpoints","number":1,"kind":"message","type":"LeaseCheckpoint","repeated":true},
    ],
  },
  LeaseCheckpointResponse: {
    fullName: "etcdserverpb.LeaseCheckpointResponse",
    fields: [
      {"name":"header","number":1,"kind":"message","type":"ResponseHeader"},
    ],
  },
  LeaseKeepAliveRequest: {
    fullName: "etcdserverpb.LeaseKeepAliveRequest",
    fields: [
      {"name":"ID","number":1,"kind":"int64"},
    ],
  },
  LeaseKeepAliveResponse: {
    fullName: "etcdserverpb.LeaseKeepAliveResponse",
    fields: [
      {"name":"header","number":1,"kind":"message","type":"ResponseHeader"},
      {"name":"ID","number":2,"kind":"int64"},
      {"name":"TTL","number":3,"kind":"int64","comment":"Seconds; 0 if the lease no longer exists."},
    ],
  },
  LeaseTimeToLiveRequest: {
    fullName: "etcdserverpb.LeaseTimeToLiveRequest",
    fields: [
      {"name":"ID","number":1,"kind":"int64"},
      {"name":"keys","number":2,"kind":"bool","comment":"List the attached keys too."},
    ],
  },
  LeaseTimeToLiveResponse: {
    fullName: "etcdserverpb.LeaseTimeToLiveResponse",
    fields: [
      {"name":"header","number":1,"kind":"message","type":"ResponseHeader"},
      {"name":"ID","number":2,"kind":"int64"},
      {"name":"TTL","number":3,"kind":"int64","comment":"Seconds left; -1 if there is no such lease."},
      {"name":"grantedTTL","number":4,"kind":"int64"},
      {"name":"keys","number":5,"kind":"bytes","repeated":true},
    ],
  },
  LeaseLeasesRequest: {
    fullName: "etcdserverpb.LeaseLeasesRequest",
    fields: [],
  },
  LeaseStatus: {
    fullName: "etcdserverpb.LeaseStatus",
    fields: [
      {"name":"ID","number":1,"kind":"int64"},
    ],
  },
  LeaseLeasesResponse: {
    fullName: "etcdserverpb.LeaseLeasesResponse",
    fields: [
      {"name":"header","number":1,"kind":"message","type":"ResponseHeader"},
      {"name":"leases","number":2,"kind":"message","type":"LeaseStatus","repeated":true},
    ],
  },
  Member: {
    fullName: "etcdserverpb.Member",
    fields: [
      {"name":"ID","number":1,"kind":"uint64"},
      {"name":"name","number":2,"kind":"string","comment":"Empty until the member has started."},
      {"name":"peerURLs","number":3,"kind":"string","repeated":true},
      {"name":"clientURLs","number":4,"kind":"string","repeated":true,"comment":"Empty until the member has started."},
      {"name":"isLearner","number":5,"kind":"bool"},
    ],
  },
  MemberAddRequest: {
    fullName: "etcdserverpb.MemberAddRequest",
    fields: [
      {"name":"peerURLs","number":1,"kind":"string","repeated":true},
      {"name":"isLearner","number":2,"kind":"bool"},
    ],
  },
  MemberAddResponse: {
    fullName: "etcdserverpb.MemberAddResponse",
    fields: [
      {"name":"header","number":1,"kind":"message","type":"ResponseHeader"},
      {"name":"member","number":2,"kind":"message","type":"Member"},
      {"name":"members","number":3,"kind":"message","type":"Member","repeated":true,"comment":"All members, after the change."},
    ],
  },
  MemberRemoveRequest: {
    fullName: "etcdserverpb.MemberRemoveRequest",
    fields: [
      {"name":"ID","number":1,"kind":"uint64"},
    ],
  },
  MemberRemoveResponse: {
    fullName: "etcdserverpb.MemberRemoveResponse",
    fields: [
      {"name":"header","number":1,"kind":"message","type":"ResponseHeader"},
      {"name":"members","number":2,"kind":"message","type":"Member","repeated":true},
    ],
  },
  MemberUpdateRequest: {
    fullName: "etcdserverpb.MemberUpdateRequest",
    fields: [
      {"name":"ID","number":1,"kind":"uint64"},
      {"name":"peerURLs","number":2,"kind":"string","repeated":true},
    ],
  },
  MemberUpdateResponse: {
    fullName: "etcdserverpb.MemberUpdateResponse",
    fields: [
      {"name":"header","number":1,"kind":"message","type":"ResponseHeader"},
      {"name":"members","number":2,"kind":"message","type":"Member","repeated":true},
    ],
  },
  MemberListRequest: {
    fullName: "etcdserverpb.MemberListRequest",
    fields: [
      {"name":"linearizable","number":1,"kind":"bool"},
    ],
  },
  MemberListResponse: {
    fullName: "etcdserverpb.MemberListResponse",
    fields: [
      {"name":"header","number":1,"kind":"message","type":"ResponseHeader"},
      {"name":"members","number":2,"kind":"message","type":"Member","repeated":true},
    ],
  },
  MemberPromoteRequest: {
    fullName: "etcdserverpb.MemberPromoteRequest",
    fields: [
      {"name":"ID","number":1,"kind":"uint64"},
    ],
  },
  MemberPromoteResponse: {
    fullName: "etcdserverpb.MemberPromoteResponse",
    fields: [
      {"name":"header","number":1,"kind":"message","type":"ResponseHeader"},
      {"name":"members","number":2,"kind":"message","type":"Member","repeated":true},
    ],
  },
  DefragmentRequest: {
    fullName: "etcdserverpb.DefragmentRequest",
    fields: [],
  },
  DefragmentResponse: {
    fullName: "etcdserverpb.DefragmentResponse",
    fields: [
      {"name":"header","number":1,"kind":"message","type":"ResponseHeader"},
    ],
  },
  MoveLeaderRequest: {
    fullName: "etcdserverpb.MoveLeaderRequest",
    fields: [
      {"name":"targetID","number":1,"kind":"uint64","comment":"The member that should become the leader."},
    ],
  },
  MoveLeaderResponse: {
    fullName: "etcdserverpb.MoveLeaderResponse",
    fields: [
      {"name":"header","number":1,"kind":"message","type":"ResponseHeader"},
    ],
  },
  AlarmRequest: {
    fullName: "etcdserverpb.AlarmRequest",
    fields: [
      {"name":"action","number":1,"kind":"enum","type":"AlarmAction"},
      {"name":"memberID","number":2,"kind":"uint64","comment":"0 for all members."},
      {"name":"alarm","number":3,"kind":"enum","type":"AlarmType"},
    ],
  },
  AlarmMember: {
    fullName: "etcdserverpb.AlarmMember",
    fields: [
      {"name":"memberID","number":1,"kind":"uint64"},
      {"name":"alarm","number":2,"kind":"enum","type":"AlarmType"},
    ],
  },
  AlarmResponse: {
    fullName: "etcdserverpb.AlarmResponse",
    fields: [
      {"name":"header","number":1,"kind":"message","type":"ResponseHeader"},
      {"name":"alarms","number":2,"kind":"message","type":"AlarmMember","repeated":true},
    ],
  },
  DowngradeRequest: {
    fullName: "etcdserverpb.DowngradeRequest",
    fields: [
      {"name":"action","number":1,"kind":"enum","type":"DowngradeAction"},
      {"name":"version","number":2,"kind":"string","comment":"Target version."},
    ],
  },
  DowngradeResponse: {
    fullName: "etcdserverpb.DowngradeResponse",
    fields: [
      {"name":"header","number":1,"kind":"message","type":"ResponseHeader"},
      {"name":"version","number":2,"kind":"string","comment":"The current cluster version."},
    ],
  },
  DowngradeVersionTestRequest: {
    fullName: "etcdserverpb.DowngradeVersionTestRequest",
    comment: "Not used by any service. etcd's own tests write it to the log.",
    fields: [
      {"name":"ver","number":1,"kind":"string"},
    ],
  },
  StatusRequest: {
    fullName: "etcdserverpb.StatusRequest",
    fields: [],
  },
  StatusResponse: {
    fullName: "etcdserverpb.StatusResponse",
    fields: [
      {"name":"header","number":1,"kind":"message","type":"ResponseHeader"},
      {"name":"version","number":2,"kind":"string"},
      {"name":"dbSize","number":3,"kind":"int64","comment":"Size of the store on disk, in bytes."},
      {"name":"leader","number":4,"kind":"uint64","comment":"Member id of the leader; 0 for none."},
      {"name":"raftIndex","number":5,"kind":"uint64"},
      {"name":"raftTerm","number":6,"kind":"uint64"},
      {"name":"raftAppliedIndex","number":7,"kind":"uint64"},
      {"name":"errors","number":8,"kind":"string","repeated":true},
      {"name":"dbSizeInUse","number":9,"kind":"int64","comment":"Bytes of the store that are in use."},
      {"name":"isLearner","number":10,"kind":"bool"},
      {"name":"storageVersion","number":11,"kind":"string"},
      {"name":"dbSizeQuota","number":12,"kind":"int64"},
      {"name":"downgradeInfo","number":13,"kind":"message","type":"DowngradeInfo"},
    ],
  },
  DowngradeInfo: {
    fullName: "etcdserverpb.DowngradeInfo",
    fields: [
      {"name":"enabled","number":1,"kind":"bool"},
      {"name":"targetVersion","number":2,"kind":"string"},
    ],
  },
  AuthEnableRequest: {
    fullName: "etcdserverpb.AuthEnableRequest",
    fields: [],
  },
  AuthEnableResponse: {
    fullName: "etcdserverpb.AuthEnableResponse",
    fields: [
      {"name":"header","number":1,"kind":"message","type":"ResponseHeader"},
    ],
  },
  AuthDisableRequest: {
    fullName: "etcdserverpb.AuthDisableRequest",
    fields: [],
  },
  AuthDisableResponse: {
    fullName: "etcdserverpb.AuthDisableResponse",
    fields: [
      {"name":"header","number":1,"kind":"message","type":"ResponseHeader"},
    ],
  },
  AuthStatusRequest: {
    fullName: "etcdserverpb.AuthStatusRequest",
    fields: [],
  },
  AuthStatusResponse: {
    fullName: "etcdserverpb.AuthStatusResponse",
    fields: [
      {"name":"header","number":1,"kind":"message","type":"ResponseHeader"},
      {"name":"enabled","number":2,"kind":"bool"},
      {"name":"authRevision","number":3,"kind":"uint64","comment":"Incremented by each change to users and roles."},
    ],
  },
  AuthenticateRequest: {
    fullName: "etcdserverpb.AuthenticateRequest",
    fields: [
      {"name":"name","number":1,"kind":"string"},
      {"name":"password","number":2,"kind":"string"},
    ],
  },
  AuthenticateResponse: {
    fullName: "etcdserverpb.AuthenticateResponse",
    fields: [
      {"name":"header","number":1,"kind":"message","type":"ResponseHeader"},
      {"name":"token","number":2,"kind":"string"},
    ],
  },
  AuthUserAddRequest: {
    fullName: "etcdserverpb.AuthUserAddRequest",
    fields: [
      {"name":"name","number":1,"kind":"string"},
      {"name":"password","number":2,"kind":"string"},
      {"name":"options","number":3,"kind":"message","type":"UserAddOptions"},
      {"name":"hashedPassword","number":4,"kind":"string"},
    ],
  },
  AuthUserAddResponse: {
    fullName: "etcdserverpb.AuthUserAddResponse",
    fields: [
      {"name":"header","number":1,"kind":"message","type":"ResponseHeader"},
    ],
  },
  AuthUserGetRequest: {
    fullName: "etcdserverpb.AuthUserGetRequest",
    fields: [
      {"name":"name","number":1,"kind":"string"},
    ],
  },
  AuthUserGetResponse: {
    fullName: "etcdserverpb.AuthUserGetResponse",
    fields: [
      {"name":"header","number":1,"kind":"message","type":"ResponseHeader"},
      {"name":"roles","number":2,"kind":"string","repeated":true},
    ],
  },
  AuthUserListRequest: {
    fullName: "etcdserverpb.AuthUserListRequest",
    fields: [],
  },
  AuthUserListResponse: {
    fullName: "etcdserverpb.AuthUserListResponse",
    fields: [
      {"name":"header","number":1,"kind":"message","type":"ResponseHeader"},
      {"name":"users","number":2,"kind":"string","repeated":true},
    ],
  },
  AuthUserDeleteRequest: {
    fullName: "etcdserverpb.AuthUserDeleteRequest",
    fields: [
      {"name":"name","number":1,"kind":"string"},
    ],
  },
  AuthUserDeleteResponse: {
    fullName: "etcdserverpb.AuthUserDeleteResponse",
    fields: [
      {"name":"header","number":1,"kind":"message","type":"ResponseHeader"},
    ],
  },
  AuthUserChangePasswordRequest: {
    fullName: "etcdserverpb.AuthUserChangePasswordRequest",
    fields: [
      {"name":"name","number":1,"kind":"string"},
      {"name":"password","number":2,"kind":"string"},
      {"name":"hashedPassword","number":3,"kind":"string"},
    ],
  },
  AuthUserChangePasswordResponse: {
    fullName: "etcdserverpb.AuthUserChangePasswordResponse",
    fields: [
      {"name":"header","number":1,"kind":"message","type":"ResponseHeader"},
    ],
  },
  AuthUserGrantRoleRequest: {
    fullName: "etcdserverpb.AuthUserGrantRoleRequest",
    fields: [
      {"name":"user","number":1,"kind":"string"},
      {"name":"role","number":2,"kind":"string"},
    ],
  },
  AuthUserGrantRoleResponse: {
    fullName: "etcdserverpb.AuthUserGrantRoleResponse",
    fields: [
      {"name":"header","number":1,"kind":"message","type":"ResponseHeader"},
    ],
  },
  AuthUserRevokeRoleRequest: {
    fullName: "etcdserverpb.AuthUserRevokeRoleRequest",
    fields: [
      {"name":"name","number":1,"kind":"string"},
      {"name":"role","number":2,"kind":"string"},
    ],
  },
  AuthUserRevokeRoleResponse: {
    fullName: "etcdserverpb.AuthUserRevokeRoleResponse",
    fields: [
      {"name":"header","number":1,"kind":"message","type":"ResponseHeader"},
    ],
  },
  AuthRoleAddRequest: {
    fullName: "etcdserverpb.AuthRoleAddRequest",
    fields: [
      {"name":"name","number":1,"kind":"string"},
    ],
  },
  AuthRoleAddResponse: {
    fullName: "etcdserverpb.AuthRoleAddResponse",
    fields: [
      {"name":"header","number":1,"kind":"message","type":"ResponseHeader"},
    ],
  },
  AuthRoleGetRequest: {
    fullName: "etcdserverpb.AuthRoleGetRequest",
    fields: [
      {"name":"role","number":1,"kind":"string"},
    ],
  },
  AuthRoleGetResponse: {
    fullName: "etcdserverpb.AuthRoleGetResponse",
    fields: [
      {"name":"header","number":1,"kind":"message","type":"ResponseHeader"},
      {"name":"perm","number":2,"kind":"message","type":"Permission","repeated":true},
    ],
  },
  AuthRoleListRequest: {
    fullName: "etcdserverpb.AuthRoleListRequest",
    fields: [],
  },
  AuthRoleListResponse: {
    fullName: "etcdserverpb.AuthRoleListResponse",
    fields: [
      {"name":"header","number":1,"kind":"message","type":"ResponseHeader"},
      {"name":"roles","number":2,"kind":"string","repeated":true},
    ],
  },
  AuthRoleDeleteRequest: {
    fullName: "etcdserverpb.AuthRoleDeleteRequest",
    fields: [
      {"name":"role","number":1,"kind":"string"},
    ],
  },
  AuthRoleDeleteResponse: {
    fullName: "etcdserverpb.AuthRoleDeleteResponse",
    fields: [
      {"name":"header","number":1,"kind":"message","type":"ResponseHeader"},
    ],
  },
  AuthRoleGrantPermissionRequest: {
    fullName: "etcdserverpb.AuthRoleGrantPermissionRequest",
    fields: [
      {"name":"name","number":1,"kind":"string"},
      {"name":"perm","number":2,"kind":"message","type":"Permission"},
    ],
  },
  AuthRoleGrantPermissionResponse: {
    fullName: "etcdserverpb.AuthRoleGrantPermissionResponse",
    fields: [
      {"name":"header","number":1,"kind":"message","type":"ResponseHeader"},
    ],
  },
  AuthRoleRevokePermissionRequest: {
    fullName: "etcdserverpb.AuthRoleRevokePermissionRequest",
    fields: [
      {"name":"role","number":1,"kind":"string"},
      {"name":"key","number":2,"kind":"bytes"},
      {"name":"range_end","number":3,"kind":"bytes"},
    ],
  },
  AuthRoleRevokePermissionResponse: {
    fullName: "etcdserverpb.AuthRoleRevokePermissionResponse",
    fields: [
      {"name":"header","number":1,"kind":"message","type":"ResponseHeader"},
    ],
  },
  LockRequest: {
    fullName: "v3lockpb.LockRequest",
    fields: [
      {"name":"name","number":1,"kind":"bytes"},
      {"name":"lease","number":2,"kind":"int64","comment":"The lock is released when this lease ends. With 0, the server creates a lease that is never renewed."},
    ],
  },
  LockResponse: {
    fullName: "v3lockpb.LockResponse",
    fields: [
      {"name":"header","number":1,"kind":"message","type":"ResponseHeader"},
      {"name":"key","number":2,"kind":"bytes","comment":"A key that exists while the lock is held. Pass it to Unlock."},
    ],
  },
  UnlockRequest: {
    fullName: "v3lockpb.UnlockRequest",
    fields: [
      {"name":"key","number":1,"kind":"bytes"},
    ],
  },
  UnlockResponse: {
    fullName: "v3lockpb.UnlockResponse",
    fields: [
      {"name":"header","number":1,"kind":"message","type":"ResponseHeader"},
    ],
  },
  CampaignRequest: {
    fullName: "v3electionpb.CampaignRequest",
    fields: [
      {"name":"name","number":1,"kind":"bytes"},
      {"name":"lease","number":2,"kind":"int64"},
      {"name":"value","number":3,"kind":"bytes"},
    ],
  },
  CampaignResponse: {
    fullName: "v3electionpb.CampaignResponse",
    fields: [
      {"name":"header","number":1,"kind":"message","type":"ResponseHeader"},
      {"name":"leader","number":2,"kind":"message","type":"LeaderKey"},
    ],
  },
  LeaderKey: {
    fullName: "v3electionpb.LeaderKey",
    comment: "Proof of leadership, required by Proclaim and Resign.",
    fields: [
      {"name":"name","number":1,"kind":"bytes"},
      {"name":"key","number":2,"kind":"bytes"},
      {"name":"rev","number":3,"kind":"int64","comment":"Create revision of the key. Leadership has ended once it differs."},
      {"name":"lease","number":4,"kind":"int64"},
    ],
  },
  LeaderRequest: {
    fullName: "v3electionpb.LeaderRequest",
    fields: [
      {"name":"name","number":1,"kind":"bytes"},
    ],
  },
  LeaderResponse: {
    fullName: "v3electionpb.LeaderResponse",
    fields: [
      {"name":"header","number":1,"kind":"message","type":"ResponseHeader"},
      {"name":"kv","number":2,"kind":"message","type":"KeyValue"},
    ],
  },
  ResignRequest: {
    fullName: "v3electionpb.ResignRequest",
    fields: [
      {"name":"leader","number":1,"kind":"message","type":"LeaderKey"},
    ],
  },
  ResignResponse: {
    fullName: "v3electionpb.ResignResponse",
    fields: [
      {"name":"header","number":1,"kind":"message","type":"ResponseHeader"},
    ],
  },
  ProclaimRequest: {
    fullName: "v3electionpb.ProclaimRequest",
    fields: [
      {"name":"leader","number":1,"kind":"message","type":"LeaderKey"},
      {"name":"value","number":2,"kind":"bytes"},
    ],
  },
  ProclaimResponse: {
    fullName: "v3electionpb.ProclaimResponse",
    fields: [
      {"name":"header","number":1,"kind":"message","type":"ResponseHeader"},
    ],
  },
  HealthCheckRequest: {
    fullName: "grpc.health.v1.HealthCheckRequest",
    fields: [
      {"name":"service","number":1,"kind":"string","comment":"Empty for the server as a whole."},
    ],
  },
  HealthCheckResponse: {
    fullName: "grpc.health.v1.HealthCheckResponse",
    fields: [
      {"name":"status","number":1,"kind":"enum","type":"ServingStatus"},
    ],
  },
  UserResources: {
    fullName: "conclavepb.UserResources",
    comment: "Limits, or the usage that counts against them.",
    fields: [
      {"name":"stored_bytes","number":1,"kind":"int64"},
      {"name":"leases","number":2,"kind":"int64"},
      {"name":"watches","number":3,"kind":"int64"},
      {"name":"requests_per_second","number":4,"kind":"int64"},
    ],
  },
  SetLimitsRequest: {
    fullName: "conclavepb.SetLimitsRequest",
    fields: [
      {"name":"user","number":1,"kind":"string"},
      {"name":"limits","number":2,"kind":"message","type":"UserResources","comment":"0 leaves a limit unchanged, and a negative number removes it."},
    ],
  },
  SetLimitsResponse: {
    fullName: "conclavepb.SetLimitsResponse",
    fields: [
      {"name":"header","number":1,"kind":"message","type":"ResponseHeader"},
    ],
  },
  GetLimitsRequest: {
    fullName: "conclavepb.GetLimitsRequest",
    fields: [
      {"name":"user","number":1,"kind":"string"},
    ],
  },
  GetLimitsResponse: {
    fullName: "conclavepb.GetLimitsResponse",
    fields: [
      {"name":"header","number":1,"kind":"message","type":"ResponseHeader"},
      {"name":"limits","number":2,"kind":"message","type":"UserResources","comment":"0: unlimited. Absent, like the usage, if the user has no limit at all."},
      {"name":"usage","number":3,"kind":"message","type":"UserResources","comment":"Watches and requests are those of the member that responds."},
      {"name":"history_bytes","number":4,"kind":"int64","comment":"Replaced and deleted values that are not compacted yet."},
    ],
  },
};

export const enumSchemas: Readonly<Record<string, EnumSchema>> = {
  EventType: { fullName: "mvccpb.Event.EventType", values: {"PUT":0,"DELETE":1} },
  PermissionType: { fullName: "authpb.Permission.Type", values: {"READ":0,"WRITE":1,"READWRITE":2} },
  SortOrder: { fullName: "etcdserverpb.RangeRequest.SortOrder", values: {"NONE":0,"ASCEND":1,"DESCEND":2} },
  SortTarget: { fullName: "etcdserverpb.RangeRequest.SortTarget", values: {"KEY":0,"VERSION":1,"CREATE":2,"MOD":3,"VALUE":4} },
  CompareResult: { fullName: "etcdserverpb.Compare.CompareResult", values: {"EQUAL":0,"GREATER":1,"LESS":2,"NOT_EQUAL":3} },
  CompareTarget: { fullName: "etcdserverpb.Compare.CompareTarget", values: {"VERSION":0,"CREATE":1,"MOD":2,"VALUE":3,"LEASE":4} },
  FilterType: { fullName: "etcdserverpb.WatchCreateRequest.FilterType", values: {"NOPUT":0,"NODELETE":1} },
  AlarmType: { fullName: "etcdserverpb.AlarmType", values: {"NONE":0,"NOSPACE":1,"CORRUPT":2} },
  AlarmAction: { fullName: "etcdserverpb.AlarmRequest.AlarmAction", values: {"GET":0,"ACTIVATE":1,"DEACTIVATE":2} },
  DowngradeAction: { fullName: "etcdserverpb.DowngradeRequest.DowngradeAction", values: {"VALIDATE":0,"ENABLE":1,"CANCEL":2} },
  ServingStatus: { fullName: "grpc.health.v1.HealthCheckResponse.ServingStatus", values: {"UNKNOWN":0,"SERVING":1,"NOT_SERVING":2,"SERVICE_UNKNOWN":3} },
};
