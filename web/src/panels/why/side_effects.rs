//! The side effects of an operation: hints and repairs.

use ringside_lab::format::loss_reason;
use ringside_lab::frame::{HintFrame, HintStage, OperationFrame, ReadRepairFrame};
use ringside_language::text;
use ringside_viewer::format;
use yew::prelude::*;

use crate::widgets::glossary::Term;

/// Renders a sentence for each hint that a write has caused, and for each repair that a read has caused.
pub(super) fn side_effects(operation: &OperationFrame) -> Html {
    let hints = operation.hints.iter().map(describe_hint);
    let sentences: Vec<String> =
        hints.chain(operation.repairs.iter().map(describe_repair)).collect();
    html! {
        if !sentences.is_empty() {
            <ul aria-label={text!("Hints and repairs it caused")} data-term={Term::HintsAndRepairs.english_name()}>
                { for sentences.into_iter().map(|sentence| html! { <li>{ sentence }</li> }) }
            </ul>
        }
    }
}

fn describe_hint(HintFrame { target, holder, stage, .. }: &HintFrame) -> String {
    match stage {
        HintStage::Asked(_) => text!("{holder} is asked to keep a hint for {target}."),
        HintStage::Kept(_) => text!("{holder} keeps a hint for {target}."),
        HintStage::HandedOff(at) => {
            text!("{holder} delivered its hint to {target} at {time}.", time = format::moment(*at))
        }
        HintStage::Dropped => text!("{holder} kept a hint for {target}, but no longer does."),
        HintStage::Refused(why) => text!("{holder} keeps no hint for {target}: {why}."),
    }
}

fn describe_repair(repair: &ReadRepairFrame) -> String {
    let replica = repair.replica;
    match (repair.applied_at, repair.loss_reason) {
        (Some(at), _) if repair.changed => {
            text!("Read repair updated {replica} at {time}.", time = format::moment(at))
        }
        (Some(_), _) => text!("Read repair reached {replica}, which no longer needed it."),
        (None, Some(why)) => {
            text!("Read repair never reached {replica}: {why}.", why = loss_reason(why))
        }
        (None, None) => text!("Read repair is on its way to {replica}."),
    }
}
