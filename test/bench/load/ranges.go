package main

import (
	"context"
	"fmt"
	"math/rand"

	"go.etcd.io/etcd/clientv3"
)

const servicePrefix = "catalog/"

// pageWindowBytes is the largest window that gRPC chooses itself. It is fixed, because grpc-go
// before 1.49 can announce a larger window and enforce the old one on a call that is just starting.
// A large response then fails with "unexpected EOF" (https://github.com/grpc/grpc-go/issues/5358).
const pageWindowBytes = 16 << 20

// cursor is a caller's position in a paginated read.
type cursor struct {
	next     int
	revision int64 // 0 before the first page
}

// pages reads existing keys as Kubernetes lists objects: in pages of `count` keys, all at the
// revision of the first page. The number of keys must be a multiple of `count`.
func pages(s settings) {
	s.windowBytes = pageWindowBytes
	clients := openClients(s)
	cursors := make([]cursor, s.callers)
	for caller := range cursors {
		// The callers start far apart, so that they do not read each other's pages from a cache.
		cursors[caller].next = caller * (s.keys / s.count) / s.callers * s.count
	}
	closedLoop(s, func(ctx context.Context, caller int, _ *rand.Rand) error {
		at := &cursors[caller]
		page, err := clients[caller%len(clients)].Get(ctx, keyName(at.next),
			clientv3.WithRange(keyName(s.keys)), clientv3.WithLimit(int64(s.count)), clientv3.WithRev(at.revision))
		if err != nil {
			return err
		}
		if len(page.Kvs) != s.count || page.More != (at.next+s.count < s.keys) {
			return fmt.Errorf("the page from key %d has %d keys, and more is %v", at.next, len(page.Kvs), page.More)
		}
		for _, entry := range page.Kvs {
			if string(entry.Key) != keyName(at.next) || len(entry.Value) != s.valueBytes {
				return fmt.Errorf("expected key %d, received %s with %d bytes", at.next, entry.Key, len(entry.Value))
			}
			at.next++
		}
		if !page.More {
			*at = cursor{}
		} else if at.revision == 0 {
			at.revision = page.Header.Revision
		}
		return nil
	})
}

// listing registers `count` instances of a service in the SDK's format, and reads all of them.
func listing(s settings) {
	clients := openClients(s)
	distribute(s, 0, s.count, func(caller int, at int) {
		client, ctx := clients[caller%len(clients)], context.Background()
		lease, err := client.Grant(ctx, leaseSeconds)
		check(err)
		address := fmt.Sprintf("10.0.%d.%d:8080", at/250, at%250+1)
		checkCall(client.Put(ctx, servicePrefix+address, registration(address), clientv3.WithLease(lease.ID)))
	})
	closedLoop(s, func(ctx context.Context, caller int, _ *rand.Rand) error {
		listed, err := clients[caller%len(clients)].Get(ctx, servicePrefix, clientv3.WithPrefix())
		if err != nil {
			return err
		}
		if len(listed.Kvs) != s.count {
			return fmt.Errorf("expected %d instances, received %d", s.count, len(listed.Kvs))
		}
		return nil
	})
}

func registration(address string) string {
	const metadata = `{"instance":"%016x","status":"up","weight":1,"zone":"a","meta":{"version":"1.4.0"}}`
	return fmt.Sprintf(`{"Op":0,"Addr":%q,"Metadata":`+metadata+`}`, address, rand.Uint64())
}
