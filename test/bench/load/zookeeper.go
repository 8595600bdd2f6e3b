//go:build zookeeper

package main

import (
	"context"
	"io"
	"log"
	"math/rand"
	"time"

	"github.com/samuel/go-zookeeper/zk"
)

func init() {
	workloads["zookeeper-put"] = zookeeperPut
	workloads["zookeeper-session"] = zookeeperSession
	workloads["zookeeper-lock"] = func(s settings) { zookeeperLocks(s, oneName) }
	workloads["zookeeper-locks"] = func(s settings) { zookeeperLocks(s, ownName) }
}

var anyone = zk.WorldACL(zk.PermAll)

// openZookeeper returns when the connection has a session.
func openZookeeper(s settings) *zk.Conn {
	ready := make(chan bool, 1)
	quiet := zk.WithLogger(log.New(io.Discard, "", 0))
	connection, _, err := zk.Connect(s.endpoints, 30*time.Second, quiet, zk.WithEventCallback(func(event zk.Event) {
		if event.Type == zk.EventSession && event.State == zk.StateHasSession && len(ready) == 0 {
			ready <- true
		}
	}))
	check(err)
	select {
	case <-ready:
	case <-time.After(time.Minute):
		fail("no ZooKeeper session was established within a minute")
	}
	return connection
}

func openZookeepers(s settings) []*zk.Conn {
	connections := make([]*zk.Conn, s.connections)
	for at := range connections {
		connections[at] = openZookeeper(s)
	}
	return connections
}

func zookeeperPut(s settings) {
	connections, text := openZookeepers(s), []byte(value(s))
	distribute(settings{callers: 64}, 0, s.keys, func(_ int, at int) {
		if _, err := connections[0].Create("/"+keyName(at), text, 0, anyone); err != zk.ErrNodeExists {
			check(err)
		}
	})
	closedLoop(s, func(_ context.Context, caller int, random *rand.Rand) error {
		_, err := connections[caller%len(connections)].Set("/"+keyName(random.Intn(s.keys)), text, -1)
		return err
	})
}

func zookeeperSession(s settings) {
	closedLoop(s, func(_ context.Context, caller int, _ *rand.Rand) error {
		connection := openZookeeper(s)
		defer connection.Close()
		_, err := connection.Create("/"+keyName(caller), nil, zk.FlagEphemeral|zk.FlagSequence, anyone)
		return err
	})
}

type zookeeperMutex struct{ lock *zk.Lock }

func (m zookeeperMutex) Lock(context.Context) error   { return m.lock.Lock() }
func (m zookeeperMutex) Unlock(context.Context) error { return m.lock.Unlock() }

func zookeeperLocks(s settings, nameOf func(caller int) string) {
	connections := openZookeepers(s)
	takeTurns(s, nameOf, func(caller int) mutex {
		return zookeeperMutex{zk.NewLock(connections[caller%len(connections)], "/"+nameOf(caller), anyone)}
	})
}
