package main

import (
	"context"
	"math/rand"
	"time"

	"go.etcd.io/etcd/clientv3"
	"go.etcd.io/etcd/pkg/transport"
	"google.golang.org/grpc"
)

// openClients spreads the load evenly: either the clients are divided among the members, or each
// client sends its requests to all members in turn.
func openClients(s settings) []*clientv3.Client {
	clients := make([]*clientv3.Client, s.connections)
	for at := range clients {
		endpoints := s.endpoints
		if !s.isBalanced {
			endpoints = []string{s.endpoints[at%len(s.endpoints)]}
		}
		clients[at] = openClient(s, endpoints)
	}
	return clients
}

func openClient(s settings, endpoints []string) *clientv3.Client {
	config := clientv3.Config{
		Endpoints:   endpoints,
		DialTimeout: 30 * time.Second,
		Username:    s.user,
		Password:    s.password,
	}
	if s.windowBytes > 0 {
		config.DialOptions = []grpc.DialOption{
			grpc.WithInitialWindowSize(s.windowBytes),
			grpc.WithInitialConnWindowSize(s.windowBytes),
		}
	}
	if s.caFile != "" {
		tls, err := transport.TLSInfo{TrustedCAFile: s.caFile}.ClientConfig()
		check(err)
		config.TLS = tls
	}
	client, err := clientv3.New(config)
	check(err)
	_, err = client.Get(context.Background(), "nothing")
	check(err)
	return client
}

// connect opens a new client for each operation, which signs in and reads one key.
func connect(s settings) {
	closedLoop(s, func(_ context.Context, caller int, _ *rand.Rand) error {
		// Close reports the cancellation of the client's own context.
		_ = openClient(s, []string{s.endpoints[caller%len(s.endpoints)]}).Close()
		return nil
	})
}
