//! The panel of faults.

use std::rc::Rc;

use ringside_lab::{Command, Duration, NodeId};
use ringside_language::text;
use ringside_viewer::state::disclosures::Disclosure;
use ringside_viewer::state::layout::SidePanel;
use ringside_viewer::{LayoutMessage, SelectionMessage, Snapshot, format};
use yew::prelude::*;

use super::command_button::{CommandButton, each};
use super::delay_select::DelaySelect;
use super::impaired_links::ImpairedLinks;
use super::members::MemberFaults;
use super::more::{MoreFaults, section};
use super::plans::Plans;
use super::scope::FaultScope;
use crate::components::widgets::Panel;
use crate::runtime::use_runtime;

/// The nodes that the panel acts on, and whether all of it is shown.
#[derive(PartialEq, Properties)]
pub(crate) struct FaultsPanelProps {
    /// The selected nodes.
    pub(crate) chosen: Rc<Vec<NodeId>>,
    /// The latest snapshot.
    pub(crate) snapshot: Rc<Snapshot>,
    /// Whether the less common faults are shown.
    pub(crate) more: bool,
}

/// Buttons that act on the selected nodes, and on the links between them and the others.
#[component]
pub(crate) fn FaultsPanel(props: &FaultsPanelProps) -> Html {
    let runtime = use_runtime();
    let FaultsPanelProps { chosen, snapshot, more } = props;
    let delay = use_state(|| None::<Duration>);
    let scope = FaultScope { chosen: chosen.clone(), snapshot: snapshot.clone(), delay: *delay };
    let frame = &snapshot.frame;
    let on_delay = {
        let delay = delay.clone();
        Callback::from(move |chosen| delay.set(chosen))
    };
    let aside = html! {
        if !chosen.is_empty() {
            <button type="button" class="quiet" onclick={runtime.send_callback(SelectionMessage::ClearNodes)}>
                { text!("Deselect all") }
            </button>
        }
    };
    html! {
        <Panel name="faults" title={SidePanel::Faults.title()} {aside}>
            <p class="chosen" aria-live="polite">
                if chosen.is_empty() {
                    { unselected(snapshot.partition_command.as_ref()) }
                } else {
                    { text!("Selected: ") }<b>{ format::first_few(chosen, 12) }</b>
                }
            </p>
            <div class="fault-buttons">
                { common_faults(&scope) }
                <button type="button" aria-expanded={more.to_string()} aria-controls="more-faults"
                    onclick={runtime.send_callback(LayoutMessage::ToggleDisclosure(Disclosure::MoreFaults))}>
                    { text!("More faults") }
                </button>
            </div>
            { section(text!("Membership"), html! { <MemberFaults ..scope.clone() /> }) }
            <DelaySelect delay={*delay} on_set={on_delay} />
            <ImpairedLinks impairments={frame.impairments.clone()} />
            <Plans plans={frame.planned_commands.clone()} planned={frame.planned_command_count} now={frame.now} />
            <div id="more-faults" class="more-faults">
                if *more {
                    <MoreFaults ..scope />
                }
            </div>
        </Panel>
    }
}

/// Describes what the buttons do while no node is selected, given the nodes that a partition would cut off.
fn unselected(partition: Option<&Command>) -> String {
    match partition {
        Some(Command::Partition(side)) => {
            text!("Select nodes, or cut off {nodes}.", nodes = format::first_few(side, 4))
        }
        _ => text!("Select nodes on the ring first.").to_owned(),
    }
}

/// Renders the buttons of the common faults.
fn common_faults(scope: &FaultScope) -> Html {
    let frame = &scope.snapshot.frame;
    let all = scope.chosen.as_slice();
    let delay = scope.delay;
    let up = scope.chosen_where(|node| node.up);
    let down = scope.chosen_where(|node| !node.up);
    let partition: Vec<Command> = scope.snapshot.partition_command.iter().cloned().collect();
    let broken = !frame.cuts.is_empty() || !frame.clogs.is_empty() || !frame.impairments.is_empty();
    let heal = if scope.can(broken) { vec![Command::Heal] } else { Vec::new() };
    html! {
        <>
            <CommandButton label={text!("Crash")} {delay} commands={each(&up, Command::Crash)}
                effect={text!("Stops the node: its memory is lost, its disk stays")}
                requires={text!("select a node that is up")} />
            <CommandButton label={text!("Restart")} {delay} commands={each(&down, Command::Restart)}
                effect={text!("Starts the node from its disk")} requires={text!("select a node that is down")} />
            <CommandButton label={text!("Wipe")} {delay} commands={each(all, Command::Wipe)}
                effect={text!("Stops the node and erases its disk")} requires={text!("select a node")} />
            <CommandButton label={text!("Partition")} keys="Alt+X X" {delay} commands={partition}
                effect={text!("Cuts the selected nodes off from the others, or splits the key’s replicas if none is \
                    selected")}
                requires={text!("select a key, or some but not all of the nodes")} />
            <CommandButton label={text!("Heal")} keys="Alt+Shift+X Shift+X" {delay} commands={heal}
                effect={text!("Restores every link")} requires={text!("no link is cut, clogged, slow or lossy")} />
        </>
    }
}
