//! The heading and the sentences of the card, and the link that unfolds the evidence.

use std::rc::Rc;

use ringside_lab::timeline::Mark;
use ringside_language::text;
use ringside_viewer::panels::why::Why;
use ringside_viewer::state::layout::SidePanel;
use ringside_viewer::{Snapshot, TimeMessage, format};
use yew::prelude::*;

use super::verdict::verdict;
use super::votes::votes;
use crate::browser::styles;
use crate::runtime::{Runtime, use_runtime};
use crate::widgets::Panel;

const STYLES: &str = include_str!("../../../../static/styles/why.css");

/// The props of `WhyCard`.
#[derive(PartialEq, Properties)]
pub(crate) struct WhyCardProps {
    /// The latest snapshot.
    pub(crate) snapshot: Rc<Snapshot>,
}

/// The reasons for the selected operation's outcome. A link unfolds the details, the votes and the checker's verdict.
#[component]
pub(crate) fn WhyCard(WhyCardProps { snapshot }: &WhyCardProps) -> Html {
    styles::add(STYLES);
    let runtime = use_runtime();
    let is_unfolded = use_state(|| false);
    let plain_title = SidePanel::Why.title();
    let (Some(why), Some(operation)) = (&snapshot.why, &snapshot.frame.operation) else {
        return html! {
            <Panel name="why" title={plain_title}>
                <p>{ text!("There is no operation to explain at this moment. Click Write, Read or the timeline.") }</p>
            </Panel>
        };
    };
    let (title, reasons, details) = match &**why {
        Why::Explained(explanation) => (
            explanation.heading.clone(),
            html! { <ol class="why-reasons">{ list_items(&explanation.reasons) }</ol> },
            html! { <ul class="why-details">{ list_items(&explanation.details) }</ul> },
        ),
        Why::TooOld(end) => (plain_title.to_owned(), too_old(&runtime, *end), Html::default()),
    };
    let on_toggle = {
        let is_unfolded = is_unfolded.clone();
        Callback::from(move |_: MouseEvent| is_unfolded.set(!*is_unfolded))
    };
    html! {
        <Panel name="why" {title}>
            { reasons }
            <button type="button" class="link" aria-expanded={is_unfolded.to_string()} onclick={on_toggle}>
                { text!("Times, clocks and the checker’s proof") }
            </button>
            if *is_unfolded {
                { details }
                { votes(operation, snapshot.frame.now) }
                { verdict(&runtime, &snapshot.verdict) }
            }
        </Panel>
    }
}

fn list_items(sentences: &[String]) -> Html {
    sentences.iter().map(|sentence| html! { <li>{ sentence }</li> }).collect()
}

/// Says that the journal no longer reaches back to the operation. `end` is the mark at the operation's end, if any.
fn too_old(runtime: &Runtime, end: Option<Mark>) -> Html {
    html! {
        <p>
            { text!("This operation is too old to explain now.") }{ " " }
            if let Some(end) = end {
                <button type="button" class="link" onclick={runtime.send_callback(TimeMessage::ToMark(end))}>
                    { text!("Go back to its end at {time}", time = format::moment(end.at)) }
                </button>
            } else {
                { text!("Click the timeline to go back to it.") }
            }
        </p>
    }
}
