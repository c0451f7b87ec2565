package main

import (
	"encoding/json"
	"fmt"
	"strconv"
	"strings"

	pb "go.etcd.io/raft/v3/raftpb"
	"google.golang.org/protobuf/proto"
)

// entry is a log entry as traces show it. Its value is a request's, "add 2", "remove 2", or empty for a new leader's own.
type entry struct {
	Term  uint64 `json:"term"`
	Value string `json:"value"`
}

// message is a raft message as traces show it. Sender and receiver are in its envelope.
type message struct {
	Type     string    `json:"type"`
	Term     uint64    `json:"term"`
	Index    uint64    `json:"index,omitempty"`
	LogTerm  uint64    `json:"log_term,omitempty"`
	Commit   uint64    `json:"commit,omitempty"`
	Reject   bool      `json:"reject,omitempty"`
	Hint     uint64    `json:"hint,omitempty"`
	Entries  []entry   `json:"entries,omitempty"`
	Snapshot *snapshot `json:"snapshot,omitempty"`
}

type snapshot struct {
	Index  uint64          `json:"index"`
	Term   uint64          `json:"term"`
	Voters []uint64        `json:"voters"`
	Data   json.RawMessage `json:"data"`
}

func confChange(verb string, member uint64) *pb.ConfChange {
	kind := pb.ConfChangeAddNode
	if verb == "remove" {
		kind = pb.ConfChangeRemoveNode
	}
	return &pb.ConfChange{Type: &kind, NodeId: new(member + 1)}
}

func encodeEntry(e *pb.Entry) entry {
	if e.GetType() != pb.EntryConfChange {
		return entry{e.GetTerm(), string(e.GetData())}
	}
	change := &pb.ConfChange{}
	must(proto.Unmarshal(e.GetData(), change))
	verb := "add"
	if change.GetType() == pb.ConfChangeRemoveNode {
		verb = "remove"
	}
	return entry{e.GetTerm(), fmt.Sprint(verb, " ", change.GetNodeId()-1)}
}

func (e entry) decode(index uint64) *pb.Entry {
	verb, operand, isChange := strings.Cut(e.Value, " ")
	if !isChange {
		return &pb.Entry{Term: &e.Term, Index: &index, Data: []byte(e.Value)}
	}
	member, err := strconv.ParseUint(operand, 10, 64)
	must(err)
	data, err := proto.Marshal(confChange(verb, member))
	must(err)
	return &pb.Entry{Term: &e.Term, Index: &index, Type: pb.EntryConfChange.Enum(), Data: data}
}

func encodeMessage(m *pb.Message) message {
	body := message{
		Type:    pb.MessageType_name[int32(m.GetType())],
		Term:    m.GetTerm(),
		Index:   m.GetIndex(),
		LogTerm: m.GetLogTerm(),
		Commit:  m.GetCommit(),
		Reject:  m.GetReject(),
		Hint:    m.GetRejectHint(),
	}
	for _, e := range m.GetEntries() {
		body.Entries = append(body.Entries, encodeEntry(e))
	}
	if s := m.GetSnapshot(); s != nil {
		about := s.GetMetadata()
		body.Snapshot = &snapshot{about.GetIndex(), about.GetTerm(), encodeVoters(about.GetConfState()), s.GetData()}
	}
	return body
}

func (body message) decode(from, to uint64) *pb.Message {
	m := &pb.Message{
		Type:       pb.MessageType(pb.MessageType_value[body.Type]).Enum(),
		From:       &from,
		To:         &to,
		Term:       &body.Term,
		Index:      &body.Index,
		LogTerm:    &body.LogTerm,
		Commit:     &body.Commit,
		Reject:     &body.Reject,
		RejectHint: &body.Hint,
	}
	for offset, e := range body.Entries {
		m.Entries = append(m.Entries, e.decode(body.Index+1+uint64(offset)))
	}
	if s := body.Snapshot; s != nil {
		members := &pb.ConfState{}
		for _, voter := range s.Voters {
			members.Voters = append(members.Voters, voter+1)
		}
		// The members of a JSON object may have been reordered, and equal snapshots must have equal state keys.
		var entries []entry
		must(json.Unmarshal(s.Data, &entries))
		data, err := json.Marshal(entries)
		must(err)
		m.Snapshot = &pb.Snapshot{Data: data, Metadata: &pb.SnapshotMetadata{Index: &s.Index, Term: &s.Term, ConfState: members}}
	}
	return m
}
