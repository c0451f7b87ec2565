//! The JSON forms of inputs, replies and messages. quorate numbers nodes from 0 and the crate from 1.

use protobuf::ProtobufEnum;
use raft::eraftpb::{self, MessageType};
use serde::{Deserialize, Serialize};

/// One element of a history.
#[derive(Deserialize)]
#[serde(tag = "input", rename_all = "lowercase")]
pub enum Input {
    Start {
        node: u64,
        nodes: u64,
        #[serde(default)]
        slot: u32,
    },
    Resume {
        slot: u32,
    },
    Receive {
        from: u64,
        body: Body,
    },
    Timeout,
    Heartbeat,
    Request {
        value: String,
    },
    Disconnect {
        peer: u64,
    },
    Crash,
}

#[derive(Serialize)]
pub struct Reply {
    pub sent: Vec<Envelope>,
    pub fields: Fields,
    pub hidden: String,
    pub version: u32,
    pub inputs: [&'static str; 1],
    pub resume: bool,
}

/// What the properties read.
#[derive(Serialize)]
pub struct Fields {
    pub term: u64,
    pub voted_for: Option<u64>,
    pub leader: bool,
    pub log: Vec<Entry>,
    pub commit: u64,
}

/// A log entry. Its value is empty for a new leader's own entry.
#[derive(Serialize, Deserialize)]
pub struct Entry {
    term: u64,
    value: String,
}

impl From<&eraftpb::Entry> for Entry {
    fn from(entry: &eraftpb::Entry) -> Self {
        Self { term: entry.term, value: String::from_utf8_lossy(&entry.data).into_owned() }
    }
}

#[derive(Serialize)]
pub struct Envelope {
    pub to: u64,
    body: Body,
    /// Whether it left before any write of its step was durable.
    #[serde(skip_serializing_if = "is_default")]
    pub unsynced: bool,
}

/// A message without its sender and receiver. Fields that are zero are left out, to keep traces short.
#[derive(Default, Serialize, Deserialize)]
#[serde(default)]
pub struct Body {
    r#type: String,
    term: u64,
    #[serde(skip_serializing_if = "is_default")]
    index: u64,
    #[serde(skip_serializing_if = "is_default")]
    log_term: u64,
    #[serde(skip_serializing_if = "is_default")]
    commit: u64,
    #[serde(skip_serializing_if = "is_default")]
    commit_term: u64,
    #[serde(skip_serializing_if = "is_default")]
    reject: bool,
    #[serde(skip_serializing_if = "is_default")]
    hint: u64,
    #[serde(skip_serializing_if = "Vec::is_empty")]
    entries: Vec<Entry>,
}

fn is_default<T: Default + PartialEq>(value: &T) -> bool {
    *value == T::default()
}

impl From<eraftpb::Message> for Envelope {
    fn from(message: eraftpb::Message) -> Self {
        let body = Body {
            r#type: format!("{:?}", message.msg_type),
            term: message.term,
            index: message.index,
            log_term: message.log_term,
            commit: message.commit,
            commit_term: message.commit_term,
            reject: message.reject,
            hint: message.reject_hint,
            entries: message.entries.iter().map(Entry::from).collect(),
        };
        Self { to: message.to - 1, body, unsynced: false }
    }
}

impl Body {
    /// Rebuilds the message that was sent between these two of the crate's IDs.
    pub fn into_message(self, from: u64, to: u64) -> eraftpb::Message {
        let mut message = eraftpb::Message::new();
        let mut known = MessageType::values().iter().copied();
        message.msg_type = known.find(|kind| format!("{kind:?}") == self.r#type).expect("a known message type");
        (message.from, message.to, message.term) = (from, to, self.term);
        (message.index, message.log_term) = (self.index, self.log_term);
        (message.commit, message.commit_term) = (self.commit, self.commit_term);
        (message.reject, message.reject_hint) = (self.reject, self.hint);
        for (index, Entry { term, value }) in (self.index + 1..).zip(self.entries) {
            message.entries.push(eraftpb::Entry { term, index, data: value.into(), ..Default::default() });
        }
        message
    }
}
