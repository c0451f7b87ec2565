//! Lets quorate check the `raft` crate:
//!
//! ```sh
//! cargo build --release && quorate check raft.external --node target/release/raft-node
//! ```
//!
//! Each line of standard input is the history of one node, and the reply describes the node after the last input.

mod node;
mod protocol;

use std::collections::HashMap;
use std::error::Error;
use std::io::{self, Write};

use node::Node;
use protocol::{Input, Reply};

fn main() -> Result<(), Box<dyn Error>> {
    let mut slots = HashMap::new();
    let mut output = io::stdout().lock();
    for line in io::stdin().lines() {
        let mut history = serde_json::from_str::<Vec<Input>>(&line?)?.into_iter();
        let node = match history.next() {
            Some(Input::Start { node, nodes, slot }) => {
                slots.entry(slot).insert_entry(Node::new(node, nodes)).into_mut()
            }
            Some(Input::Resume { slot }) => slots.get_mut(&slot).ok_or("the slot is empty")?,
            _ => return Err("a history begins with start or resume".into()),
        };
        let mut sent = Vec::new();
        for input in history {
            sent = node.handle(input);
        }
        let reply = Reply {
            sent,
            fields: node.fields(),
            hidden: node.state_key(),
            version: 2,
            inputs: ["disconnect"],
            resume: true,
        };
        let mut text = serde_json::to_vec(&reply)?;
        text.push(b'\n');
        output.write_all(&text)?;
        output.flush()?;
    }
    Ok(())
}
