package main

import (
	"context"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"

	"go.etcd.io/etcd/clientv3/concurrency"
)

// burst starts all its puts at once, on the connection that also renews its session. Unlike the
// other workloads, it counts errors, because they are its result.
func burst(s settings) {
	client := openClient(s, s.endpoints[:1])
	session, err := concurrency.NewSession(client, concurrency.WithTTL(int(sessionTTL.Seconds())))
	check(err)
	value := strings.Repeat("v", s.valueBytes)
	var failed int64
	var calls sync.WaitGroup
	calls.Add(s.count)
	for at := 0; at < s.count; at++ {
		go func(key string) {
			defer calls.Done()
			if _, err := client.Put(context.Background(), key, value); err != nil {
				atomic.AddInt64(&failed, 1)
			}
		}(fmt.Sprintf("burst/%d", at))
	}
	calls.Wait()
	isLost := false
	select {
	case <-session.Done():
		isLost = true
	default:
	}
	printJSON(map[string]interface{}{"event": "sent", "failed": failed, "isLost": isLost})
}
