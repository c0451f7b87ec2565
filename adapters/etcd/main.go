// Command etcd-node lets quorate check etcd's raft library:
//
//	go build -o etcd-node . && quorate check raft.external --node ./etcd-node
//
// Each line of standard input is the history of one node, and the reply describes the node after the last input.
package main

import (
	"bufio"
	"encoding/json"
	"errors"
	"io"
	"log"
	"os"
	"runtime"
	"runtime/debug"
)

// input is one element of a history. Kind says which of the other fields it has.
type input struct {
	Kind   string  `json:"input"`
	Node   uint64  `json:"node"`
	Nodes  uint64  `json:"nodes"`
	Slot   int     `json:"slot"`
	From   uint64  `json:"from"`
	Body   message `json:"body"`
	Member uint64  `json:"member"`
	Value  string  `json:"value"`
	Peer   uint64  `json:"peer"`
}

type envelope struct {
	To   uint64  `json:"to"`
	Body message `json:"body"`
}

// fields holds what the properties read.
type fields struct {
	Term      uint64   `json:"term"`
	VotedFor  *uint64  `json:"voted_for"`
	Leader    bool     `json:"leader"`
	Log       []entry  `json:"log"`
	Commit    uint64   `json:"commit"`
	Compacted uint64   `json:"compacted"`
	Voters    []uint64 `json:"voters"`
}

type reply struct {
	Sent   []envelope `json:"sent"`
	Fields fields     `json:"fields"`
	Hidden string     `json:"hidden"`
	// Only the reply to a new node says what the adapter supports.
	Version int      `json:"version,omitempty"`
	Inputs  []string `json:"inputs,omitempty"`
	Resume  bool     `json:"resume,omitempty"`
}

func main() {
	// quorate runs several adapters at once, and each has a small heap.
	runtime.GOMAXPROCS(1)
	debug.SetGCPercent(800)

	requests, output := bufio.NewReaderSize(os.Stdin, 1<<16), bufio.NewWriter(os.Stdout)
	replies := json.NewEncoder(output)
	slots := map[int]*node{}
	for {
		line, err := requests.ReadBytes('\n')
		if errors.Is(err, io.EOF) && len(line) == 0 {
			return
		}
		var history []input
		if err := json.Unmarshal(line, &history); err != nil {
			log.Fatal(err)
		}
		must(replies.Encode(run(slots, history)))
		if requests.Buffered() == 0 { // requests come in batches
			must(output.Flush())
		}
	}
}

// run starts or resumes a node and gives it the rest of the history.
func run(slots map[int]*node, history []input) reply {
	first := history[0]
	if first.Kind == "start" {
		slots[first.Slot] = newNode(first.Node, first.Nodes)
	}
	n := slots[first.Slot]
	var r reply
	for _, in := range history[1:] {
		r.Sent = n.handle(in)
	}
	r.Fields, r.Hidden = n.fields(), stateKey(n.raft)
	if len(history) == 1 {
		r.Version, r.Inputs, r.Resume = 2, []string{"compact", "add", "remove", "disconnect"}, true
	}
	return r
}

func must(err error) {
	if err != nil {
		panic(err)
	}
}
