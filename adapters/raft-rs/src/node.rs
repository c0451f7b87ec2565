//! A `RawNode` with a disk in memory.

use std::collections::BTreeMap;

use raft::storage::MemStorage;
use raft::{Config, RawNode, StateRole};

use crate::protocol::{Envelope, Fields, Input};

pub struct Node(RawNode<MemStorage>);

impl Node {
    pub fn new(index: u64, nodes: u64) -> Self {
        Self::from_disk(index + 1, MemStorage::new_with_conf_state((1..=nodes, [])))
    }

    fn from_disk(id: u64, disk: MemStorage) -> Self {
        // One entry per append, as when entries are large; figure 8 of the Raft paper needs that.
        let config = Config { id, max_size_per_msg: 0, ..Config::default() };
        let logger = slog::Logger::root(slog::Discard, slog::o!());
        Self(RawNode::new(&config, disk, &logger).expect("a valid configuration"))
    }

    /// Runs one input to completion. An error from the crate means that it refused the input, which is no fault.
    pub fn handle(&mut self, input: Input) -> Vec<Envelope> {
        let id = self.0.raft.id;
        match input {
            Input::Receive { from, body } => _ = self.0.step(body.into_message(from + 1, id)),
            Input::Timeout => _ = self.0.campaign(),
            Input::Heartbeat => self.0.ping(),
            Input::Request { value } => _ = self.0.propose(Vec::new(), value.into()),
            Input::Disconnect { peer } => self.0.report_unreachable(peer + 1),
            Input::Crash => *self = Self::from_disk(id, self.0.store().clone()),
            Input::Start { .. } | Input::Resume { .. } => unreachable!("only the first input selects a node"),
        }
        self.drain()
    }

    /// Runs the crate's `Ready` loop. The state machine is empty, so there is nothing to apply.
    fn drain(&mut self) -> Vec<Envelope> {
        let disk = self.0.store().clone();
        let mut messages = Vec::new();
        let mut unsynced = None;
        while self.0.has_ready() {
            let mut ready = self.0.ready();
            messages.append(&mut ready.take_messages());
            // A leader sends while it writes.
            unsynced.get_or_insert(if ready.must_sync() { messages.len() } else { 0 });
            disk.wl().append(ready.entries()).expect("entries that follow the stored ones");
            if let Some(hard_state) = ready.hs() {
                disk.wl().set_hardstate(hard_state.clone());
            }
            messages.append(&mut ready.take_persisted_messages());
            let mut rest = self.0.advance(ready);
            if let Some(commit) = rest.commit_index() {
                disk.wl().mut_hard_state().set_commit(commit);
            }
            messages.append(&mut rest.take_messages());
            self.0.advance_apply();
        }
        let mut sent: Vec<_> = messages.into_iter().map(Envelope::from).collect();
        for envelope in &mut sent[..unsynced.unwrap_or(0)] {
            envelope.unsynced = true;
        }
        // The crate broadcasts in the order of a hash map.
        sent.sort_by_key(|envelope| envelope.to);
        sent
    }

    pub fn fields(&self) -> Fields {
        let raft = &self.0.raft;
        Fields {
            term: raft.term,
            voted_for: raft.vote.checked_sub(1),
            leader: raft.state == StateRole::Leader,
            log: raft.raft_log.all_entries().iter().map(Into::into).collect(),
            commit: raft.raft_log.committed,
        }
    }

    /// Describes the state that `fields` omits. No timer ticks, and the window of appends in flight never fills.
    pub fn state_key(&self) -> String {
        let raft = &self.0.raft;
        let votes: BTreeMap<_, _> = raft.prs().votes().iter().collect();
        let progress: BTreeMap<_, _> = raft
            .prs()
            .iter()
            .map(|(id, p)| (id, (p.state as u8, p.matched, p.next_idx, p.committed_index, p.paused, p.recent_active)))
            .collect();
        let disk = self.0.store().rl();
        let stored = disk.hard_state();
        let log = (raft.raft_log.persisted, raft.raft_log.applied, raft.pending_conf_index);
        let state = (raft.state as u8, raft.leader_id, log, (stored.term, stored.vote, stored.commit), votes, progress);
        serde_json::to_string(&state).expect("maps with integer keys")
    }
}
