package main

import (
	"context"
	"fmt"
	"net"
	"time"

	"go.etcd.io/etcd/clientv3"
)

// firstRead waits for a starting server. It dials until the port is open, then retries a linearizable read of the last key until it succeeds.
func firstRead(s settings) {
	printEvent("waiting")
	endpoint := s.endpoints[0]
	for !listens(endpoint) {
		time.Sleep(5 * time.Millisecond)
	}
	client, err := clientv3.New(clientv3.Config{Endpoints: []string{endpoint}, DialTimeout: time.Minute})
	check(err)
	for {
		read, err := client.Get(context.Background(), keyName(s.keys-1))
		if err != nil { // no leader yet
			time.Sleep(5 * time.Millisecond)
			continue
		}
		if len(read.Kvs) != 1 || len(read.Kvs[0].Value) != s.valueBytes {
			fail(fmt.Sprintf("unexpected response to the first read: %v", read))
		}
		printEvent("read")
		return
	}
}

func listens(endpoint string) bool {
	connection, err := net.Dial("tcp", endpoint)
	if err == nil {
		connection.Close()
	}
	return err == nil
}
