package main

import (
	"fmt"
	"math/rand"
	"os"
	"slices"

	"go.etcd.io/raft/v3"
	pb "go.etcd.io/raft/v3/raftpb"
)

// The servers, the network between them, and what was applied where.
type cluster struct {
	random  *rand.Rand
	trace   *tracer
	servers []*server
	net     *network
	chosen  map[uint64]string
}

// found starts the founders, each with the same list of them.
func found(trace *tracer) *cluster {
	random := rand.New(rand.NewSource(*seed))
	c := &cluster{random, trace, nil, &network{random: random, side: map[uint64]bool{}}, map[uint64]string{}}
	var peers []raft.Peer
	for id := uint64(1); id <= uint64(*founders+*joiners); id++ {
		c.servers = append(c.servers, &server{id: id, disk: raft.NewMemoryStorage()})
		if id <= uint64(*founders) {
			peers = append(peers, raft.Peer{ID: id})
		}
	}
	for _, s := range c.servers {
		if s.id <= uint64(*founders) {
			s.start(trace, peers)
		} else {
			s.start(trace, nil)
		}
		c.handle(0, s)
	}
	return c
}

func (c *cluster) happens(probability float64) bool { return c.random.Float64() < probability }

// tick lets each server do something, and then delivers what has arrived.
func (c *cluster) tick(now int) {
	if now >= c.net.heals && c.happens(*partition) {
		c.net.fallApart(now, c.servers)
	}
	for _, s := range c.servers {
		c.live(now, s)
	}
	for _, m := range c.net.arrived(now) {
		if s := c.servers[m.GetTo()-1]; s.down == 0 {
			if m.GetType() == pb.MsgApp || m.GetType() == pb.MsgHeartbeat || m.GetType() == pb.MsgSnap {
				s.heard = now
			}
			s.node.Step(m) // an error says that the message is of no use
			c.handle(now, s)
		}
	}
}

// live is what happens at a server without a message.
func (c *cluster) live(now int, s *server) {
	if s.down > 0 {
		if s.down--; s.down == 0 {
			s.start(c.trace, nil)
			s.heard = now
		}
		return
	}
	switch {
	case s.leads():
		s.node.Tick()
		if c.happens(*request) {
			c.propose(s, &pb.Entry{Data: []byte(fmt.Sprint("at ", now))})
		}
		if c.happens(*change) {
			kind, data, err := pb.MarshalConfChange(c.newMembers(s.members.GetVoters()))
			must(err)
			c.propose(s, &pb.Entry{Type: kind.Enum(), Data: data})
		}
	case now > s.heard+10 && c.happens(0.1):
		s.node.Campaign()
	}
	c.handle(now, s)
	if c.happens(*compact) && s.down == 0 {
		s.compact()
	}
}

// propose gives a leader an entry. With -batch, further commands come before and after it in the same proposal.
func (c *cluster) propose(s *server, entry *pb.Entry) {
	entries := []*pb.Entry{entry}
	if *batch > 0 {
		for range c.random.Intn(*batch + 1) {
			entries = slices.Insert(entries, c.random.Intn(len(entries)+1), &pb.Entry{Data: []byte("more")})
		}
	}
	s.node.Step(&pb.Message{Type: pb.MsgProp.Enum(), From: new(s.id), Entries: entries})
}

// newMembers adds, removes or demotes a server, or does two such things at once; two voters stay at least.
func (c *cluster) newMembers(voters []uint64) pb.ConfChangeI {
	kinds := []pb.ConfChangeType{pb.ConfChangeAddNode, pb.ConfChangeRemoveNode, pb.ConfChangeAddLearnerNode}
	changes := &pb.ConfChangeV2{}
	left := map[uint64]bool{}
	for _, id := range voters {
		left[id] = true
	}
	for _, at := range c.random.Perm(len(c.servers))[:1+c.random.Intn(2)] {
		kind := kinds[c.random.Intn(len(kinds))]
		id := c.servers[at].id
		delete(left, id)
		if kind == pb.ConfChangeAddNode || len(left) < 2 {
			kind = pb.ConfChangeAddNode
			left[id] = true
		}
		changes.Changes = append(changes.Changes, &pb.ConfChangeSingle{Type: &kind, NodeId: &id})
	}
	return changes
}

// handle does what raft asks for: write, then send, then apply. A crash may come before that, or after.
func (c *cluster) handle(now int, s *server) {
	if *unsaved && c.happens(*crash) {
		s.down = 1 + c.random.Intn(30)
		return
	}
	for s.node.HasReady() {
		ready := s.node.Ready()
		s.save(ready)
		c.net.send(now, ready.Messages)
		for _, entry := range ready.CommittedEntries {
			s.apply(entry)
			c.compare(s, entry)
		}
		s.node.Advance(ready)
	}
	if !*unsaved && c.happens(*crash) {
		s.down = 1 + c.random.Intn(30)
	}
}

// compare notes what was applied first at an index, and tells of whoever applies something else there.
func (c *cluster) compare(s *server, entry *pb.Entry) {
	is := fmt.Sprintf("%q of term %d", entry.GetData(), entry.GetTerm())
	if was, known := c.chosen[entry.GetIndex()]; !known {
		c.chosen[entry.GetIndex()] = is
	} else if was != is {
		fmt.Fprintf(os.Stderr, "line %d: server %d applies %s at %d, where %s was applied\n", c.trace.lines, s.id, is, entry.GetIndex(), was)
	}
}
