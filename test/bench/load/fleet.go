package main

import (
	"bufio"
	"math/rand"
	"net"
	"os"
	"runtime"
	"runtime/debug"
	"sync/atomic"
	"time"

	pb "go.etcd.io/etcd/etcdserver/etcdserverpb"
)

// The timing of a default session of the SDK.
const (
	sessionTTL    = 10 * time.Second
	renewalPeriod = sessionTTL / 3
	attemptLimit  = sessionTTL / 4
	retryDelayMax = 500 * time.Millisecond
	grantLimit    = 20 * time.Second
)

// fleet runs light clients, each with one connection and one session. For every line of standard
// input, it prints how many have lost their session.
func fleet(s settings) {
	// The clients share the cores with the members, which real clients do not. Further threads
	// would spin between renewals, and each collection scans the stacks of all clients.
	runtime.GOMAXPROCS(1)
	debug.SetGCPercent(400)
	var lost int64
	distribute(s, 0, s.connections, func(_ int, at int) {
		client := &lightClient{host: randomHost(), endpoints: s.endpoints, at: at % len(s.endpoints)}
		sent := client.grant()
		go func() {
			client.renewUntilLost(sent)
			atomic.AddInt64(&lost, 1)
		}()
	})
	printEvent("joined")
	for lines := bufio.NewScanner(os.Stdin); lines.Scan(); {
		printJSON(map[string]interface{}{"event": "counted", "lost": atomic.LoadInt64(&lost)})
	}
}

// randomHost returns a loopback address. If more than 14,000 connections to a member came from one
// address, Linux would search half of the local ports for every further one.
func randomHost() net.IP {
	return net.IPv4(127, 1, byte(rand.Intn(256)), byte(1+rand.Intn(254)))
}

// lightClient uses one member at a time. It moves to another when its connection is closed, or a
// renewal fails. etcd's client would connect to all members.
type lightClient struct {
	host      net.IP
	endpoints []string
	at        int
	lease     int64
	// Has an open keep-alive stream. Nil between two members.
	connection *lightConnection
}

const (
	grantPath     = "/etcdserverpb.Lease/LeaseGrant"
	keepAlivePath = "/etcdserverpb.Lease/LeaseKeepAlive"
)

// grant returns the time from which the lease is valid.
func (c *lightClient) grant() time.Time {
	connection, err := dialLight(c.host, c.endpoints[c.at], time.Now().Add(grantLimit))
	check(err)
	sent := time.Now()
	connection.open(grantPath)
	connection.send(&pb.LeaseGrantRequest{TTL: int64(sessionTTL.Seconds())}, true)
	message, err := connection.receive(sent.Add(grantLimit))
	check(err)
	var response pb.LeaseGrantResponse
	check(response.Unmarshal(message))
	connection.open(keepAlivePath)
	c.lease, c.connection = response.ID, connection
	return sent
}

// renewUntilLost returns when a whole TTL has passed since the last acknowledged renewal was sent.
func (c *lightClient) renewUntilLost(renewed time.Time) {
	defer c.disconnect()
	for {
		if c.connection != nil {
			// Nothing but the end of the connection arrives between two renewals.
			if _, err := c.connection.receive(renewed.Add(renewalPeriod)); !os.IsTimeout(err) {
				c.leaveMember()
			}
		}
		sent := time.Now()
		ttl, err := c.renew(sent.Add(attemptLimit))
		if time.Since(renewed) >= sessionTTL || (err == nil && ttl <= 0) {
			return
		}
		if err == nil {
			renewed = sent
		} else {
			c.leaveMember()
		}
	}
}

func (c *lightClient) renew(deadline time.Time) (ttlSeconds int64, err error) {
	if c.connection == nil {
		if c.connection, err = dialLight(c.host, c.endpoints[c.at], deadline); err != nil {
			return 0, err
		}
		c.connection.open(keepAlivePath)
	}
	c.connection.send(&pb.LeaseKeepAliveRequest{ID: c.lease}, false)
	message, err := c.connection.receive(deadline)
	if err != nil {
		return 0, err
	}
	var response pb.LeaseKeepAliveResponse
	err = response.Unmarshal(message)
	return response.TTL, err
}

// leaveMember chooses another member at random, after a random delay.
func (c *lightClient) leaveMember() {
	c.disconnect()
	time.Sleep(time.Duration(rand.Int63n(int64(retryDelayMax))))
	if others := len(c.endpoints) - 1; others > 0 {
		c.at = (c.at + 1 + rand.Intn(others)) % len(c.endpoints)
	}
}

func (c *lightClient) disconnect() {
	if c.connection != nil {
		c.connection.socket.Close()
		c.connection = nil
	}
}
