//! The side effects of an operation: hints and repairs.

use ringside_lab::Instant;
use ringside_lab::format::loss_reason;
use ringside_lab::frame::{HintFrame, HintStage, OperationFrame, ReadRepairFrame};
use ringside_language::text;
use yew::prelude::*;

use crate::components::widgets::glossary::Term;
use ringside_viewer::format;

/// The operation whose side effects are listed.
#[derive(PartialEq, Properties)]
pub(crate) struct SideEffectsProps {
    pub(crate) operation: OperationFrame,
}

/// The hints that a write caused and the repairs that a read caused, each with its nodes.
#[component]
pub(crate) fn SideEffects(props: &SideEffectsProps) -> Html {
    let OperationFrame { hints, repairs, invoked, .. } = &props.operation;
    if hints.is_empty() && repairs.is_empty() {
        return html! { <p class="caused is-none">{ text!("It caused no hints and no repairs.") }</p> };
    }
    let line = |(index, (what, text)): (usize, (&'static str, String))| {
        html! {
            <li key={index}>
                <b class="caused-what" data-term={Term::HintsAndRepairs.english_name()}>{ what }</b>{ text }
            </li>
        }
    };
    let hints = hints.iter().map(|caused| (text!("Hint"), hint(caused, *invoked)));
    let repairs = repairs.iter().map(|caused| (text!("Repair"), repair(caused, *invoked)));
    html! {
        <ul class="caused" aria-label={text!("Hints and repairs it caused")}>
            { for hints.chain(repairs).enumerate().map(line) }
        </ul>
    }
}

fn hint(hint: &HintFrame, invoked: Instant) -> String {
    let HintFrame { target, holder, why, stage } = hint;
    let because = if why.is_empty() { String::new() } else { text!(", for {why}") };
    let after = |at| format::after(invoked, at);
    match stage {
        HintStage::Asked(at) => {
            text!(
                "{holder} is asked to keep it for {target}{because}: asked {time}",
                time = after(*at)
            )
        }
        HintStage::Kept(at) => {
            text!("{holder} keeps it for {target}{because}: since {time}", time = after(*at))
        }
        HintStage::HandedOff(at) => {
            text!("{holder} kept it for {target}{because}: delivered {time}", time = after(*at))
        }
        HintStage::Dropped => text!("{holder} kept it for {target}{because}, but no longer does"),
        HintStage::Refused(why) => text!("none for {target} on {holder}: {why}"),
    }
}

fn repair(repair: &ReadRepairFrame, invoked: Instant) -> String {
    let ReadRepairFrame {
        replica,
        sent_at,
        before_reply,
        applied_at,
        changed,
        loss_reason: lost,
        ..
    } = repair;
    let brought: Vec<String> = (repair.versions.iter())
        .map(|version| match &version.value {
            Some(value) => format!("{} ({})", format::client_text(value), version.dot),
            None => text!("the delete {dot}", dot = version.dot),
        })
        .collect();
    let when = if *before_reply { text!(", before the reply") } else { "" };
    let after = |at| format::after(invoked, at);
    let end = match (applied_at, lost) {
        (Some(at), _) if *changed => text!("repaired {time}", time = after(*at)),
        (Some(at), _) => text!("arrived {time}, but was not needed", time = after(*at)),
        (None, Some(why)) => text!("never arrived: {why}", why = loss_reason(*why)),
        (None, None) => text!("sent {time}, in flight", time = after(*sent_at)),
    };
    text!("{replica} lacked {versions}{when}: {end}", versions = brought.join(", "))
}
