package main

import (
	"fmt"
	"os"
	"sync"
	"time"

	"go.etcd.io/etcd/clientv3/concurrency"
	recipe "go.etcd.io/etcd/contrib/recipes"
)

// wholeBarrier enters and leaves etcd's double barrier, which removes its keys.
func wholeBarrier(s settings) {
	barrierRounds(s, func(barrier *recipe.DoubleBarrier) {
		check(barrier.Enter())
		check(barrier.Leave())
	})
}

// enteredBarrier only enters it, so the keys of all rounds remain.
func enteredBarrier(s settings) {
	barrierRounds(s, func(barrier *recipe.DoubleBarrier) { check(barrier.Enter()) })
}

// barrierRounds times `count` rounds of all callers. Each round has a new name.
func barrierRounds(s settings, pass func(*recipe.DoubleBarrier)) {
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
				pass(recipe.NewDoubleBarrier(session, name, s.callers))
			}(sessions[party%len(sessions)])
		}
		parties.Wait()
		times.record(time.Since(from))
	}
	finishedReport(int64(s.count), time.Since(start), cpuMicros()-cpu, func() *histogram { return &times })
}
