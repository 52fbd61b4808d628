//! The short panel of faults: partition and heal.

use std::rc::Rc;

use ringside_lab::{Command, NodeId};
use ringside_language::text;
use yew::prelude::*;

use super::faults::CommandButton;
use crate::components::widgets::{Panel, draw};
use crate::format;
use crate::state::Snapshot;

/// The nodes that the panel acts on.
#[derive(PartialEq, Properties)]
pub(crate) struct Props {
    /// The selected nodes.
    pub(crate) chosen: Rc<Vec<NodeId>>,
    /// The command that cuts them off from the others, or `None` if one side would be empty.
    pub(crate) partition: Option<Command>,
    /// The latest snapshot.
    pub(crate) snapshot: Rc<Snapshot>,
}

/// A button that cuts the selected nodes off, and one that heals the network.
#[component]
pub(crate) fn ShortFaults(props: &Props) -> Html {
    let Props { chosen, partition, snapshot } = props;
    let is_broken = !snapshot.frame.cuts.is_empty();
    let heal: Vec<Command> = is_broken.then_some(Command::Heal).into_iter().collect();
    let partition: Vec<Command> = partition.iter().cloned().collect();
    html! {
        <Panel name="short-faults" title={text!("Network")}>
            <p class="chosen" aria-live="polite">
                if chosen.is_empty() {
                    { text!("Select nodes on the ring to cut them off.") }
                } else {
                    { text!("Selected: ") }<b>{ format::first_few(chosen, 12) }</b>
                }
            </p>
            <div class="fault-buttons">
                { draw!(CommandButton { label: text!("Partition"), keys: "Alt+X X", commands: partition,
                    effect: text!("Cuts the selected nodes off from the others"),
                    requires: text!("select some nodes, but not all") }) }
                { draw!(CommandButton { label: text!("Heal"), keys: "Alt+Shift+X Shift+X", commands: heal,
                    effect: text!("Restores every link"), requires: text!("no link is cut") }) }
            </div>
        </Panel>
    }
}
