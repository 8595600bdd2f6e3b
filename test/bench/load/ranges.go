package main

import (
	"context"
	"fmt"
	"math/rand"

	"go.etcd.io/etcd/clientv3"
)

// pageKeys is the number of keys in a page.
const pageKeys = 10

// queueName is the prefix of the queue's keys.
const queueName = "queue/"

// page reads pages of existing keys from a random start key, and checks the total count in the response.
func page(s settings) {
	clients := openClients(s)
	closedLoop(s, func(ctx context.Context, caller int, random *rand.Rand) error {
		first := random.Intn(s.keys)
		read, err := clients[caller%len(clients)].Get(ctx, keyName(first), clientv3.WithRange("l"), clientv3.WithLimit(pageKeys))
		if err != nil {
			return err
		}
		if read.Count != int64(s.keys-first) {
			return fmt.Errorf("unexpected count for the page from key %d: %d keys", first, read.Count)
		}
		return nil
	})
}

// leaveQueue creates and deletes the queue keys in [count, keys), as successive lock holders do.
func leaveQueue(s settings) {
	clients := openClients(s)
	printEvent("measuring")
	distribute(s, s.count, s.keys, func(caller int, at int) {
		client, key := clients[caller%len(clients)], fmt.Sprintf("%s%016x", queueName, at)
		_, err := client.Put(context.Background(), key, "")
		check(err)
		_, err = client.Delete(context.Background(), key)
		check(err)
	})
	finishedReport(0, 0, 0, func() *histogram { return new(histogram) })
}

// oldest reads the first key of a queue, as lock waiters do.
func oldest(s settings) {
	clients := openClients(s)
	holder := queueName + "holder"
	_, err := clients[0].Put(context.Background(), holder, "")
	check(err)
	closedLoop(s, func(ctx context.Context, caller int, _ *rand.Rand) error {
		read, err := clients[caller%len(clients)].Get(ctx, queueName, clientv3.WithFirstCreate()...)
		if err != nil {
			return err
		}
		if len(read.Kvs) != 1 || string(read.Kvs[0].Key) != holder {
			return fmt.Errorf("unexpected oldest key of the queue: %v", read)
		}
		return nil
	})
}
