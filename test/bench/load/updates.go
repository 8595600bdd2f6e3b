package main

import (
	"context"
	"fmt"
	"math/rand"
	"sync/atomic"
	"time"

	"go.etcd.io/etcd/clientv3"
)

const (
	objectPrefix = "objects/"
	// The callers wait for a watcher that is this many updates behind. Otherwise a server could
	// raise its rate by postponing the events.
	watcherLagMax  = 500
	watcherWaitMax = 30 * time.Second
)

func objectKey(at int) string {
	return objectPrefix + keyName(at)
}

// guardedUpdates replaces values as Kubernetes does: a transaction compares the key's revision,
// and watchers receive each event with the previous value. Every caller has its own keys.
func guardedUpdates(s settings) {
	clients, nextValue := openClients(s), values(s)
	revisions := make([]int64, s.keys)
	distribute(s, 0, s.keys, func(caller int, at int) {
		written, err := clients[caller%len(clients)].Put(context.Background(), objectKey(at), nextValue())
		check(err)
		revisions[at] = written.Header.Revision
	})
	var lastRevision int64
	for _, revision := range revisions {
		if revision > lastRevision {
			lastRevision = revision
		}
	}
	received := make([]atomic.Int64, s.watchers)
	for at := range received {
		go watchUpdates(s, clients[at%len(clients)], lastRevision+1, &received[at])
	}

	var updates atomic.Int64
	closedLoop(s, func(ctx context.Context, caller int, random *rand.Rand) error {
		at := caller + s.callers*random.Intn(s.keys/s.callers)
		key := objectKey(at)
		done, err := clients[caller%len(clients)].Txn(ctx).
			If(clientv3.Compare(clientv3.ModRevision(key), "=", revisions[at])).
			Then(clientv3.OpPut(key, nextValue())).
			Else(clientv3.OpGet(key)).
			Commit()
		if err != nil {
			return err
		}
		if !done.Succeeded {
			return fmt.Errorf("%s no longer has revision %d", key, revisions[at])
		}
		revisions[at] = done.Header.Revision
		return awaitWatchers(received, updates.Add(1)-watcherLagMax)
	})
}

// watchUpdates counts the events, and checks their order and the size of both values.
func watchUpdates(s settings, client *clientv3.Client, revision int64, received *atomic.Int64) {
	options := []clientv3.OpOption{clientv3.WithPrefix(), clientv3.WithPrevKV(), clientv3.WithRev(revision)}
	for response := range client.Watch(context.Background(), objectPrefix, options...) {
		check(response.Err())
		for _, event := range response.Events {
			if event.Kv.ModRevision != revision {
				fail(fmt.Sprintf("expected revision %d, received %d", revision, event.Kv.ModRevision))
			}
			if event.PrevKv == nil || len(event.PrevKv.Value) != s.valueBytes || len(event.Kv.Value) != s.valueBytes {
				fail(fmt.Sprintf("the event of revision %d lacks a value", revision))
			}
			revision++
		}
		received.Add(int64(len(response.Events)))
	}
	fail("a watch ended")
}

func awaitWatchers(received []atomic.Int64, least int64) error {
	from := time.Now()
	for at := range received {
		for received[at].Load() < least {
			if time.Since(from) > watcherWaitMax {
				return fmt.Errorf("watcher %d did not catch up within %v", at, watcherWaitMax)
			}
			time.Sleep(5 * time.Millisecond)
		}
	}
	return nil
}
