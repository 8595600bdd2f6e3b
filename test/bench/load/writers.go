package main

import (
	"bufio"
	"context"
	"fmt"
	"os"
	"sync"
	"sync/atomic"
	"time"

	"go.etcd.io/etcd/clientv3"
)

const (
	writeTimeout = 10 * time.Second
	pause        = 20 * time.Millisecond
)

// acknowledged is a successful write.
type acknowledged struct {
	asked    time.Time
	answered time.Time
}

// disturbance is what the writers observed after the input line "begin".
type disturbance struct {
	Event string `json:"event"`
	// Time from "begin" until the first response to a write that was sent after "end".
	NextWriteMs float64 `json:"nextWriteMs"`
	// The longest time without a response.
	LongestGapMs float64  `json:"longestGapMs"`
	Failures     []string `json:"failures"`
}

// journal records the writes in the order of their responses.
type journal struct {
	mutex    sync.Mutex
	began    time.Time
	writes   []acknowledged
	failures []string
}

// writers connects each caller to all members, and starts a put every 20 ms without waiting for the previous one. The input line "begin"
// announces that a member is about to stop, and "end" that it has exited. The result is printed once a write sent after "end" has succeeded
// and all other writes have finished.
func writers(s settings) {
	var seen journal
	var isOver atomic.Bool
	var callers sync.WaitGroup
	for caller := 0; caller < s.callers; caller++ {
		client := openClient(s, rotated(s.endpoints, caller))
		callers.Add(1)
		go func(caller int) {
			defer callers.Done()
			write(client, caller, value(s), &seen, &isOver)
		}(caller)
	}
	printEvent("writing")
	for input := bufio.NewScanner(os.Stdin); input.Scan(); {
		switch input.Text() {
		case "begin":
			seen.begin()
			printEvent("begun")
		case "end":
			gone := time.Now()
			for seen.nextWrite(gone) == nil {
				time.Sleep(time.Millisecond)
			}
			isOver.Store(true)
			callers.Wait()
			printJSON(seen.disturbance(gone))
		}
	}
}

func rotated(endpoints []string, by int) []string {
	by %= len(endpoints)
	return append(append([]string{}, endpoints[by:]...), endpoints[:by]...)
}

func write(client *clientv3.Client, caller int, text string, seen *journal, isOver *atomic.Bool) {
	var puts sync.WaitGroup
	defer puts.Wait()
	for !isOver.Load() {
		puts.Add(1)
		go func(asked time.Time) {
			defer puts.Done()
			ctx, cancel := context.WithTimeout(context.Background(), writeTimeout)
			defer cancel()
			if _, err := client.Put(ctx, keyName(caller), text); err != nil {
				seen.failed(err)
			} else {
				seen.answer(asked)
			}
		}(time.Now())
		time.Sleep(pause)
	}
}

func (j *journal) begin() {
	j.mutex.Lock()
	defer j.mutex.Unlock()
	last := j.writes
	if len(last) > 1 {
		last = last[len(last)-1:] // a gap may have started earlier
	}
	j.began, j.writes, j.failures = time.Now(), append([]acknowledged{}, last...), nil
}

func (j *journal) answer(asked time.Time) {
	j.mutex.Lock()
	defer j.mutex.Unlock()
	j.writes = append(j.writes, acknowledged{asked, time.Now()})
}

func (j *journal) failed(err error) {
	j.mutex.Lock()
	defer j.mutex.Unlock()
	j.failures = append(j.failures, fmt.Sprint(err))
}

// nextWrite returns the first successful write that was sent after the member exited.
func (j *journal) nextWrite(gone time.Time) *acknowledged {
	j.mutex.Lock()
	defer j.mutex.Unlock()
	for at := range j.writes {
		if j.writes[at].asked.After(gone) {
			next := j.writes[at]
			return &next
		}
	}
	return nil
}

func (j *journal) disturbance(gone time.Time) disturbance {
	next := j.nextWrite(gone)
	j.mutex.Lock()
	defer j.mutex.Unlock()
	result := disturbance{
		Event:       "ended",
		NextWriteMs: next.answered.Sub(j.began).Seconds() * 1e3,
		Failures:    append([]string{}, j.failures...),
	}
	for at := 1; at < len(j.writes) && !j.writes[at].answered.After(next.answered); at++ {
		gap := j.writes[at].answered.Sub(j.writes[at-1].answered).Seconds() * 1e3
		if gap > result.LongestGapMs {
			result.LongestGapMs = gap
		}
	}
	return result
}
