//! The evidence against a wrong diagnosis. It quotes only what an operator can see.

use ringside_lab::frame::{Frame, NodeFrame};
use ringside_lab::views::staleness::{NodeFigures, lagging_nodes, present_node_figures};
use ringside_lab::{Focus, Lab};
use ringside_language::{count, text};

use super::{Cause, Guess};

/// A shorter queue than this is no sign of an overload.
const LONG_QUEUE: u32 = 10;

impl Guess {
    /// Says what speaks against a wrong guess. `lab` stands at the moment at which the incident began.
    pub fn refute(self, lab: &Lab) -> String {
        let frame = lab.frame(&Focus::default());
        let node = self.node;
        let Some(state) = frame.nodes.get(node.index()) else {
            return text!("There is no such node.").to_owned();
        };
        let NodeFigures { stale_copies, failed, requests, .. } =
            present_node_figures(lab)[node.index()];
        let is_behind = lagging_nodes(lab).iter().any(|figures| figures.node == node);
        let busy_nodes =
            frame.nodes.iter().filter(|other| other.queued_messages >= LONG_QUEUE).count();
        let fact = match self.cause {
            Cause::Overload | Cause::Network if !state.up => {
                text!("{node} was not running at all.")
            }
            Cause::Overload if state.queued_messages < LONG_QUEUE => count!(
                state.queued_messages,
                "# message waited at {node}.",
                "# messages waited at {node}."
            ),
            Cause::Overload if busy_nodes > 1 => {
                text!("Other nodes had long queues too.").to_owned()
            }
            Cause::Network if !suspects_running_node(&frame, state) => text!(
                "{node} suspected no running node, and {failed} of its last {requests} requests had failed."
            ),
            Cause::Network if state.queued_messages >= LONG_QUEUE => {
                text!("Messages did reach {node}, and waited there.")
            }
            Cause::Clock if state.skew_us == 0 => text!("The clock of {node} was right."),
            Cause::JoinedEmpty if node.0 < lab.scenario().cluster.nodes => {
                text!("{node} had been a member from the start.")
            }
            Cause::MissedWrites if !is_behind => text!("{node} was not behind."),
            Cause::MissedWrites => count!(
                stale_copies,
                "{node} had # stale replica, which repair could cure. There is a worse problem.",
                "{node} had # stale replicas, which repair could cure. There is a worse problem."
            ),
            Cause::DeletedData if frame.mechanisms.tombstones.collected == 0 => {
                text!("No node had dropped a tombstone, so no delete was forgotten.").to_owned()
            }
            Cause::Repair if busy_nodes <= 1 => {
                count!(busy_nodes as u64, "# node had a long queue.", "# nodes had a long queue.")
            }
            Cause::DeletedData => text!(
                "{node} held {keys} keys. Compare that with the others.",
                keys = state.key_count
            ),
            _ => {
                return text!(
                    "That does not explain the complaint. Compare the nodes with each other."
                )
                .to_owned();
            }
        };
        text!("When you took over: {fact}")
    }
}

fn suspects_running_node(frame: &Frame, node: &NodeFrame) -> bool {
    node.suspects.iter().any(|other| frame.nodes[other.index()].up)
}
