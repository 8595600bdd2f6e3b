package main

import (
	"context"
	"errors"

	"go.etcd.io/etcd/clientv3"
	"go.etcd.io/etcd/etcdserver/api/v3rpc/rpctypes"
)

// The keys of all workloads are in this range. It is not the whole key space, so that a server
// has to compare each request with it.
const permittedFrom, permittedTo = "a", "z"

// enableAuth creates root and the given user, who may only read and write the workloads' keys.
func enableAuth(s settings) {
	anonymous := s
	anonymous.user, anonymous.password = "", ""
	client, ctx := openClient(anonymous, s.endpoints[:1]), context.Background()
	for _, name := range []string{"root", s.user} {
		checkCall(client.RoleAdd(ctx, name))
		checkCall(client.UserAdd(ctx, name, s.password))
		checkCall(client.UserGrantRole(ctx, name, name))
	}
	readWrite := clientv3.PermissionType(clientv3.PermReadWrite)
	checkCall(client.RoleGrantPermission(ctx, s.user, permittedFrom, permittedTo, readWrite))
	checkCall(client.AuthEnable(ctx))

	_, err := openClient(s, s.endpoints[:1]).Get(ctx, permittedTo)
	if !errors.Is(err, rpctypes.ErrPermissionDenied) {
		fail("the user was not refused a key outside the permitted range")
	}
	printEvent("enabled")
}

func checkCall(_ interface{}, err error) {
	check(err)
}
