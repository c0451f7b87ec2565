// Runs a small cluster of etcd's raft in one process, and writes what the library traces of it.
//
//	go run -tags with_tla . -seed 7 -lines 400 -crash 0.01 >crashes.ndjson
//
// The same seed makes the same log. Two servers that apply different entries in one place are told on standard error.
package main

import (
	"bufio"
	"encoding/json"
	"flag"
	"fmt"
	"io"
	"log"
	"os"

	"go.etcd.io/raft/v3"
)

var (
	seed      = flag.Int64("seed", 1, "which of the possible runs")
	lines     = flag.Int("lines", 400, "stop after so many lines")
	founders  = flag.Int("founders", 3, "the servers that found the cluster")
	joiners   = flag.Int("joiners", 0, "servers that can be added later")
	request   = flag.Float64("request", 0.2, "how probable a client's request is in a tick, as all below")
	batch     = flag.Int("batch", 0, "further commands in a proposal, at most")
	change    = flag.Float64("change", 0, "a change of the members")
	compact   = flag.Float64("compact", 0, "a snapshot, for each server")
	loss      = flag.Float64("loss", 0.05, "the loss of a message")
	repeat    = flag.Float64("repeat", 0, "that a message comes twice")
	partition = flag.Float64("partition", 0, "a partition")
	crash     = flag.Float64("crash", 0, "a crash, for each server")
	unsaved   = flag.Bool("unsaved", false, "a crash loses what is not written yet")
	preVote   = flag.Bool("prevote", false, "ask for pre-votes first")
)

// tracer writes each event as a line.
type tracer struct {
	out   *bufio.Writer
	lines int
}

func (t *tracer) TraceEvent(event *raft.TracingEvent) {
	line, err := json.Marshal(map[string]any{"tag": "trace", "event": event})
	must(err)
	fmt.Fprintln(t.out, string(line))
	t.lines++
}

func must(err error) {
	if err != nil {
		panic(err)
	}
}

func main() {
	flag.Parse()
	raft.SetLogger(&raft.DefaultLogger{Logger: log.New(io.Discard, "", 0)})
	trace := &tracer{out: bufio.NewWriter(os.Stdout)}
	defer trace.out.Flush()
	c := found(trace)
	for now := 1; trace.lines < *lines; now++ {
		c.tick(now)
	}
}
