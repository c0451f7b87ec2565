package main

import (
	"encoding/json"
	"io"
	"log"
	"math"
	"slices"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"
)

// node is a RawNode with a disk in memory, and a state machine that lists the applied entries.
// quorate numbers nodes from 0 and etcd from 1.
type node struct {
	id      uint64
	raft    *raft.RawNode
	disk    *raft.MemoryStorage
	applied []entry
	members *pb.ConfState
}

// quietLogger skips the formatting of routine messages, but still panics when the library asks it to.
type quietLogger struct{ *raft.DefaultLogger }

func (quietLogger) Infof(string, ...any)    {}
func (quietLogger) Warningf(string, ...any) {}

var logger = quietLogger{&raft.DefaultLogger{Logger: log.New(io.Discard, "", 0)}}

func newNode(index, nodes uint64) *node {
	members := &pb.ConfState{}
	for id := range nodes {
		members.Voters = append(members.Voters, id+1)
	}
	n := &node{id: index + 1, disk: raft.NewMemoryStorage()}
	must(n.disk.ApplySnapshot(&pb.Snapshot{Data: []byte("[]"), Metadata: &pb.SnapshotMetadata{ConfState: members}}))
	n.restart()
	return n
}

// restart discards everything but the disk. The library then hands over the committed entries after the snapshot again.
func (n *node) restart() {
	snapshot, err := n.disk.Snapshot()
	must(err)
	n.restore(snapshot)
	n.raft, err = raft.NewRawNode(&raft.Config{
		ID:              n.id,
		Storage:         n.disk,
		Applied:         uint64(len(n.applied)),
		ElectionTick:    math.MaxInt32, // only quorate starts elections
		HeartbeatTick:   1,
		MaxSizePerMsg:   1, // one entry per append, as when entries are large; figure 8 of the Raft paper needs that
		MaxInflightMsgs: 256,
		Logger:          logger,
	})
	must(err)
}

func (n *node) restore(snapshot *pb.Snapshot) {
	n.applied = nil
	must(json.Unmarshal(snapshot.GetData(), &n.applied))
	n.members = snapshot.GetMetadata().GetConfState()
}

// handle runs one input to completion. An error from the library means that it refused the input, which is no fault.
func (n *node) handle(in input) []envelope {
	switch in.Kind {
	case "receive":
		_ = n.raft.Step(in.Body.decode(in.From+1, n.id))
	case "timeout":
		_ = n.raft.Campaign()
	case "heartbeat":
		n.raft.Tick()
	case "request":
		_ = n.raft.Propose([]byte(in.Value))
	case "disconnect":
		n.raft.ReportUnreachable(in.Peer + 1)
	case "add", "remove":
		_ = n.raft.ProposeConfChange(confChange(in.Kind, in.Member))
	case "compact":
		n.compact()
	case "crash":
		n.restart()
	default:
		log.Fatalf("unknown input %q", in.Kind)
	}
	return n.drain()
}

// drain is the library's Ready loop: write, send, apply.
func (n *node) drain() (sent []envelope) {
	for n.raft.HasReady() {
		ready := n.raft.Ready()
		if !raft.IsEmptySnap(ready.Snapshot) {
			must(n.disk.ApplySnapshot(ready.Snapshot))
			n.restore(ready.Snapshot)
		}
		must(n.disk.Append(ready.Entries))
		if !raft.IsEmptyHardState(ready.HardState) {
			must(n.disk.SetHardState(ready.HardState))
		}
		for _, m := range ready.Messages {
			sent = append(sent, envelope{m.GetTo() - 1, encodeMessage(m)})
		}
		for _, e := range ready.CommittedEntries {
			n.apply(e)
		}
		n.raft.Advance(ready)
		for _, m := range ready.Messages {
			if m.GetType() == pb.MsgSnap {
				n.raft.ReportSnapshot(m.GetTo(), raft.SnapshotFinish)
			}
		}
	}
	return sent
}

func (n *node) apply(e *pb.Entry) {
	n.applied = append(n.applied, encodeEntry(e))
	if e.GetType() == pb.EntryConfChange {
		change := &pb.ConfChange{}
		must(proto.Unmarshal(e.GetData(), change))
		n.members = n.raft.ApplyConfChange(change)
	}
}

func (n *node) compact() {
	data, err := json.Marshal(n.applied)
	must(err)
	index := uint64(len(n.applied))
	_, err = n.disk.CreateSnapshot(index, n.members, data)
	must(err)
	must(n.disk.Compact(index))
}

func (n *node) fields() fields {
	status := n.raft.BasicStatus()
	first, _ := n.disk.FirstIndex()
	last, _ := n.disk.LastIndex()
	f := fields{
		Term:      status.GetTerm(),
		Leader:    status.RaftState == raft.StateLeader,
		Log:       append([]entry{}, n.applied[:first-1]...),
		Commit:    status.GetCommit(),
		Compacted: first - 1,
	}
	if vote := status.GetVote(); vote != raft.None {
		f.VotedFor = new(vote - 1)
	}
	if last >= first {
		stored, err := n.disk.Entries(first, last+1, math.MaxUint64)
		must(err)
		for _, e := range stored {
			f.Log = append(f.Log, encodeEntry(e))
		}
	}
	f.Voters = encodeVoters(n.members)
	return f
}

func encodeVoters(members *pb.ConfState) (voters []uint64) {
	for _, id := range members.GetVoters() {
		voters = append(voters, id-1)
	}
	slices.Sort(voters)
	return voters
}
