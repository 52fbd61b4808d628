//! A button that sends commands to the cluster.

use ringside_lab::{Command, Duration, NodeId};
use ringside_language::text;
use ringside_viewer::{Message, format};
use yew::prelude::*;

use crate::runtime::use_runtime;

/// The commands of a button and its texts.
#[derive(PartialEq, Properties)]
pub(super) struct CommandButtonProps {
    /// The text on the button.
    pub(super) label: AttrValue,
    /// The commands. The button is disabled if there are none.
    pub(super) commands: Vec<Command>,
    /// The effect of the commands, for the tooltip.
    pub(super) effect: AttrValue,
    /// The condition that enables the button, for the tooltip while it is disabled.
    #[prop_or_default]
    pub(super) requires: AttrValue,
    /// The delay of the commands; `None` applies them at once.
    #[prop_or_default]
    pub(super) delay: Option<Duration>,
    /// The keys that do the same, as `aria-keyshortcuts` has them.
    #[prop_or_default]
    pub(super) keys: Option<AttrValue>,
}

/// A button that sends commands to the cluster, at once or after a delay.
#[component]
pub(super) fn CommandButton(props: &CommandButtonProps) -> Html {
    let runtime = use_runtime();
    let CommandButtonProps { label, effect, requires, .. } = props;
    let disabled = props.commands.is_empty();
    let title = match props.delay {
        _ if disabled => format!("{label}: {requires}"),
        Some(delay) => text!("In {delay}: {effect}", delay = format::configured_duration(delay)),
        None => effect.to_string(),
    };
    let commands = props.commands.clone();
    let delay = props.delay;
    let on_click = Callback::from(move |_: MouseEvent| {
        for command in &commands {
            runtime.send(Message::ScheduleCommand(command.clone(), delay));
        }
    });
    html! {
        <button type="button" aria-keyshortcuts={props.keys.clone()} {disabled} {title} onclick={on_click}>
            { label }
        </button>
    }
}

/// Returns one command per node.
pub(super) fn each(nodes: &[NodeId], command: impl Fn(NodeId) -> Command) -> Vec<Command> {
    nodes.iter().map(|node| command(*node)).collect()
}
