package main

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"go.etcd.io/etcd/clientv3"
)

// fill writes the keys in [count, keys) once each, as fast as possible.
func fill(s settings) {
	clients := openClients(s)
	times := make([]histogram, s.callers)
	printEvent("measuring")
	cpu, from := cpuMicros(), time.Now()
	writeKeys(s, clients, s.count, s.keys, times)
	finishedReport(int64(s.keys-s.count), time.Since(from), cpuMicros()-cpu, func() *histogram { return sum(times) })
}

// fillQuickly is like fill, but uses transactions of 100 keys. The number of keys must be a multiple of 100.
func fillQuickly(s settings) {
	const together = 100
	clients, nextValue := openClients(s), values(s)
	printEvent("measuring")
	cpu, from := cpuMicros(), time.Now()
	times := make([]histogram, s.callers)
	distribute(s, s.count/together, s.keys/together, func(caller int, at int) {
		puts := make([]clientv3.Op, together)
		for each := range puts {
			puts[each] = clientv3.OpPut(keyName(at*together+each), nextValue())
		}
		began := time.Now()
		_, err := clients[caller%len(clients)].Txn(context.Background()).Then(puts...).Commit()
		check(err)
		times[caller].record(time.Since(began))
	})
	finishedReport(int64(s.keys-s.count), time.Since(from), cpuMicros()-cpu, func() *histogram { return sum(times) })
}

// writeKeys divides the keys in [from, to) among the callers and writes them.
func writeKeys(s settings, clients []*clientv3.Client, from int, to int, times []histogram) {
	nextValue := values(s)
	distribute(s, from, to, func(caller int, at int) {
		began := time.Now()
		_, err := clients[caller%len(clients)].Put(context.Background(), keyName(at), nextValue())
		check(err)
		if times != nil {
			times[caller].record(time.Since(began))
		}
	})
}

// distribute runs each task in [from, to) on the next free caller.
func distribute(s settings, from int, to int, do func(caller int, at int)) {
	next := int64(from) - 1
	var callers sync.WaitGroup
	for caller := 0; caller < s.callers; caller++ {
		callers.Add(1)
		go func(caller int) {
			defer callers.Done()
			for at := atomic.AddInt64(&next, 1); at < int64(to); at = atomic.AddInt64(&next, 1) {
				do(caller, int(at))
			}
		}(caller)
	}
	callers.Wait()
}
