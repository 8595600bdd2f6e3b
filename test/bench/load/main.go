// The load generator of the benchmarks, built on etcd's Go client. It prints JSON lines: "measuring" after the warm-up, and "measured" with
// the results. It exits on the first error, because failed calls would invalidate the measurement.
//
//	load WORKLOAD -endpoints HOST:PORT,… [-callers N] [-seconds S] …
package main

import (
	"encoding/json"
	"flag"
	"fmt"
	"os"
	"strings"
)

// settings holds the command-line options.
type settings struct {
	endpoints   []string
	connections int
	callers     int
	seconds     float64
	warm        float64
	keys        int
	valueBytes  int
	watchers    int
	leases      int
	rate        float64
	count       int
	isFilled    bool
	isRandom    bool
	isBalanced  bool
	limit       int64
	caFile      string
	user        string
	password    string
	windowBytes int32 // of HTTP/2 flow control; 0 lets gRPC adapt it
}

var workloads = map[string]func(settings){
	"put":              put,
	"txn":              txn,
	"get":              get,
	"get-serializable": getSerializable,
	"keep-alive":       keepAlive,
	"keep-alive-once":  keepAliveOnce,
	"session":          session,
	"lock":             contendedLock,
	"locks":            uncontendedLocks,
	"barrier":          wholeBarrier,
	"barrier-enter":    enteredBarrier,
	"fan-out":          fanOut,
	"fill":             fill,
	"fill-quickly":     fillQuickly,
	"steady-put":       steadyPut,
	"hold":             hold,
	"writers":          writers,
	"first-read":       firstRead,
	"fleet":            fleet,
	"burst":            burst,
	"updates":          guardedUpdates,
	"pages":            pages,
	"listing":          listing,
	"connect":          connect,
	"enable-auth":      enableAuth,
}

func main() {
	if len(os.Args) < 2 {
		fail("usage: load WORKLOAD [flags]")
	}
	run, known := workloads[os.Args[1]]
	if !known {
		fail("unknown workload " + os.Args[1])
	}
	var s settings
	flags := flag.NewFlagSet(os.Args[1], flag.ExitOnError)
	endpoints := flags.String("endpoints", "127.0.0.1:2379", "members, comma-separated")
	flags.IntVar(&s.connections, "connections", 16, "connections, assigned to the members round-robin")
	flags.IntVar(&s.callers, "callers", 256, "callers, each with one call in flight")
	flags.Float64Var(&s.seconds, "seconds", 2, "duration of the measurement; 0 runs until a line is read from standard input")
	flags.Float64Var(&s.warm, "warm", 1, "duration of the warm-up, in seconds")
	flags.IntVar(&s.keys, "keys", 10000, "keys that are written and read")
	flags.IntVar(&s.valueBytes, "value", 256, "value size in bytes")
	flags.IntVar(&s.watchers, "watchers", 0, "watchers")
	flags.IntVar(&s.leases, "leases", 0, "leases")
	flags.Float64Var(&s.rate, "rate", 10000, "scheduled calls per second, for steady-put")
	flags.IntVar(&s.count, "count", 1000, "puts for fan-out; rounds for barrier; first key for fill; keys in a response for pages and listing")
	flags.BoolVar(&s.isFilled, "filled", false, "whether the keys already exist")
	flags.BoolVar(&s.isRandom, "random", false, "whether every put has other random bytes as its value")
	flags.BoolVar(&s.isBalanced, "balanced", false, "whether each client uses all members in turn")
	flags.Int64Var(&s.limit, "limit", 0, "operations after which the warm-up, and then the measurement, ends early; 0 is no limit")
	flags.StringVar(&s.caFile, "ca", "", "file with the certificate of the members' CA; enables TLS")
	flags.StringVar(&s.user, "user", "", "user name")
	flags.StringVar(&s.password, "password", "", "the user's password")
	check(flags.Parse(os.Args[2:]))
	s.endpoints = strings.Split(*endpoints, ",")
	run(s)
}

// report holds the results of a run.
type report struct {
	Event      string       `json:"event"`
	Operations int64        `json:"operations"`
	Seconds    float64      `json:"seconds"`
	Quantiles  [][2]float64 `json:"quantiles"`
	CPUMicros  int64        `json:"cpuMicros"`
}

func printJSON(event interface{}) {
	line, err := json.Marshal(event)
	check(err)
	fmt.Println(string(line))
}

func printEvent(name string) {
	printJSON(map[string]string{"event": name})
}

func check(err error) {
	if err != nil {
		fail(err.Error())
	}
}

func fail(why string) {
	fmt.Fprintln(os.Stderr, "load: "+why)
	os.Exit(1)
}
