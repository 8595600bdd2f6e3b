package main

import (
	"bufio"
	"context"
	"io"
	"math/rand"
	"os"
	"sync"
	"sync/atomic"
	"syscall"
	"time"
)

// operation is one unit of work of a caller.
type operation func(ctx context.Context, caller int, random *rand.Rand) error

// closedLoop runs every caller without pauses, and counts the operations that complete during the measurement.
func closedLoop(s settings, operate operation) {
	var isMeasured, isOver atomic.Bool
	var finished, warmUps atomic.Int64
	times := make([]histogram, s.callers)
	var callers sync.WaitGroup
	for caller := 0; caller < s.callers; caller++ {
		callers.Add(1)
		go func(caller int) {
			defer callers.Done()
			random := rand.New(rand.NewSource(int64(caller)))
			for !isOver.Load() {
				from := time.Now()
				check(operate(context.Background(), caller, random))
				took := time.Since(from)
				if isMeasured.Load() {
					times[caller].record(took)
					finished.Add(1)
				} else {
					warmUps.Add(1)
				}
			}
		}(caller)
	}
	awaitPhase(seconds(s.warm), &warmUps, s.limit)
	printEvent("measuring")
	cpu, from := cpuMicros(), time.Now()
	isMeasured.Store(true)
	if s.seconds > 0 {
		awaitPhase(seconds(s.seconds), &finished, s.limit)
	} else {
		awaitInput()
	}
	for finished.Load() == 0 { // extend the window until at least one operation has completed
		time.Sleep(time.Millisecond)
	}
	isMeasured.Store(false)
	operations, took := finished.Load(), time.Since(from)
	isOver.Store(true)
	finishedReport(operations, took, cpuMicros()-cpu, func() *histogram {
		callers.Wait()
		return sum(times)
	})
}

// awaitPhase waits for `length`, or until `operations` reaches a limit other than 0.
func awaitPhase(length time.Duration, operations *atomic.Int64, limit int64) {
	if limit == 0 {
		time.Sleep(length)
		return
	}
	for end := time.Now().Add(length); time.Now().Before(end) && operations.Load() < limit; {
		time.Sleep(10 * time.Millisecond)
	}
}

// finishedReport prints "over" first, so that the server's counters are read at the end of the window.
func finishedReport(operations int64, took time.Duration, cpu int64, times func() *histogram) {
	printEvent("over")
	printJSON(report{"measured", operations, took.Seconds(), times().quantiles(), cpu})
}

// awaitInput waits for the next line or the end of standard input.
func awaitInput() {
	_, err := bufio.NewReader(os.Stdin).ReadString('\n')
	if err != io.EOF {
		check(err)
	}
}

func sum(times []histogram) *histogram {
	var all histogram
	for at := range times {
		all.add(&times[at])
	}
	return &all
}

func seconds(count float64) time.Duration {
	return time.Duration(count * float64(time.Second))
}

// cpuMicros returns the CPU time of all threads of this process.
func cpuMicros() int64 {
	var usage syscall.Rusage
	check(syscall.Getrusage(syscall.RUSAGE_SELF, &usage))
	micros := func(t syscall.Timeval) int64 { return t.Sec*1e6 + int64(t.Usec) }
	return micros(usage.Utime) + micros(usage.Stime)
}
