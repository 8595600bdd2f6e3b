package main

import (
	"fmt"
	"os"
	"sync"
	"time"

	"go.etcd.io/etcd/clientv3/concurrency"
	recipe "go.etcd.io/etcd/contrib/recipes"
)

// barrier times `count` rounds in which all callers enter etcd's double barrier. Each round has a
// new name, which saves the time of leaving.
func barrier(s settings) {
	var sessions []*concurrency.Session
	for _, client := range openClients(s) {
		session, err := concurrency.NewSession(client, concurrency.WithTTL(leaseSeconds))
		check(err)
		sessions = append(sessions, session)
	}
	var times histogram
	printEvent("measuring")
	cpu, start := cpuMicros(), time.Now()
	for round := 0; round < s.count; round++ {
		name := fmt.Sprintf("barrier-%d-%d", os.Getpid(), round)
		from := time.Now()
		var parties sync.WaitGroup
		for party := 0; party < s.callers; party++ {
			parties.Add(1)
			go func(session *concurrency.Session) {
				defer parties.Done()
				check(recipe.NewDoubleBarrier(session, name, s.callers).Enter())
			}(sessions[party%len(sessions)])
		}
		parties.Wait()
		times.record(time.Since(from))
	}
	finishedReport(int64(s.count), time.Since(start), cpuMicros()-cpu, func() *histogram { return &times })
}
