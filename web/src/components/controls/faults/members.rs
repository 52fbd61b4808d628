//! Controls that change the membership of the cluster.

use ringside_lab::guarantees::DependentSetting;
use ringside_lab::{Command, NodeId};
use ringside_language::text;
use yew::prelude::*;

use super::command_button::{CommandButton, each};
use super::scope::FaultScope;
use crate::components::controls::need_note::NeedNote;
use ringside_viewer::format;

/// Buttons to join, leave and remove. A node that joins is a selected one that is not in the ring, or else a
/// new node with the next name; the others act on the selected members.
#[component]
pub(super) fn MemberFaults(props: &FaultScope) -> Html {
    let frame = &props.snapshot.frame;
    let (members, departed): (Vec<NodeId>, Vec<NodeId>) =
        props.chosen.iter().partition(|node| props.is_member(**node));
    let joining =
        if departed.is_empty() { vec![NodeId(frame.nodes.len() as u16)] } else { departed };
    let remove = each(&members, |node| Command::Remove { node, notified_node: None });
    let delay = props.delay;
    html! {
        <>
            <NeedNote of={DependentSetting::Membership} settings={frame.settings.clone()} quorum={frame.quorum}
                centres={frame.centres_guarantee} />
            <div class="act-row">
                <CommandButton label={text!("Join {nodes}", nodes = format::first_few(&joining, 3))} {delay}
                    commands={each(&joining, Command::Join)}
                    effect={text!("The node takes over its ranges of the ring, and fetches their keys")} />
                <CommandButton label={text!("Leave")} {delay} commands={each(&members, Command::Leave)}
                    effect={text!("The node hands its keys over and leaves the ring")}
                    requires={text!("select a node that is in the ring")} />
                <CommandButton label={text!("Remove")} {delay} commands={remove}
                    effect={text!("The other nodes learn that this node is gone permanently")}
                    requires={text!("select a node that is in the ring")} />
            </div>
        </>
    }
}
