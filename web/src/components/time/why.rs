//! The panel that explains the outcome of an operation.

use std::rc::Rc;

use ringside_lab::explain::{Explanation, ExplanationSentence};
use ringside_lab::timeline::Mark;
use ringside_language::text;
use ringside_viewer::state::time::Why;
use ringside_viewer::{SelectionMessage, TimeMessage, format};
use yew::prelude::*;

use crate::components::widgets::Panel;
use crate::runtime::{Runtime, use_runtime};

/// The explanation that the panel shows.
#[derive(PartialEq, Properties)]
pub(crate) struct WhyPanelProps {
    /// The operation and its explanation.
    pub(crate) why: Rc<Why>,
}

/// The causes of an operation's outcome, earliest first. Pointing at one highlights its nodes on the ring, and
/// pressing it goes to the moment at which it happened.
#[component]
pub(crate) fn WhyPanel(props: &WhyPanelProps) -> Html {
    let runtime = use_runtime();
    let why = &props.why;
    html! {
        <Panel name="why" title={text!("Why")}>
            <div>
                { match &why.explanation {
                    Ok(explained) => explanation(&runtime, why, explained),
                    Err(mark) => forgotten(&runtime, why, *mark),
                } }
            </div>
        </Panel>
    }
}

fn explanation(runtime: &Runtime, why: &Why, explained: &Explanation) -> Html {
    html! {
        <>
            <p class="why-title">
                <span class="why-asked">{ &why.asked }</span>{ ": " }<b>{ &explained.heading }</b>
            </p>
            <ol class="why-sentences">
                { for explained.reasons.iter().chain(&explained.details).map(|sentence| html! {
                    <li>{ cause(runtime, sentence) }</li>
                }) }
            </ol>
        </>
    }
}

/// Renders a sentence; one that refers to entries of the journal is a button that leads to the first of them.
fn cause(runtime: &Runtime, sentence: &ExplanationSentence) -> Html {
    let text = &sentence.text;
    let Some((&number, &at)) = sentence.entries.first().zip(sentence.times.first()) else {
        return html! { <p class="why-sentence">{ text }</p> };
    };
    let highlight = |nodes: &[ringside_lab::NodeId]| {
        let runtime = runtime.clone();
        let nodes = nodes.to_vec();
        move || runtime.send(SelectionMessage::Highlight(nodes.clone()))
    };
    let on = highlight(&sentence.nodes);
    let off = highlight(&[]);
    let on_click = runtime.send_callback(TimeMessage::ToEntry(number, at));
    html! {
        <button type="button" class="why-sentence" title={text!("Go to {time}", time = format::moment(at))}
            onclick={on_click}
            onfocus={ { let on = on.clone(); Callback::from(move |_: FocusEvent| on()) } }
            onblur={ { let off = off.clone(); Callback::from(move |_: FocusEvent| off()) } }
            onpointerenter={Callback::from(move |_: PointerEvent| on())}
            onpointerleave={Callback::from(move |_: PointerEvent| off())}>
            { text }
        </button>
    }
}

/// Renders the notice that the journal no longer reaches back to the operation.
fn forgotten(runtime: &Runtime, why: &Why, mark: Option<Mark>) -> Html {
    let reach = text!(
        "The journal keeps the latest 20 000 events, and {operation} is older than that.",
        operation = why.asked
    );
    let on_back = |mark: Mark| runtime.send_callback(TimeMessage::ExplainAt(mark));
    html! {
        <>
            <p class="why-title">{ reach }</p>
            if let Some(mark) = mark {
                <p>
                    <button type="button" onclick={on_back(mark)}>
                        { text!("Go back to its end at {time}", time = format::moment(mark.at)) }
                    </button>
                </p>
            } else {
                <p class="empty">
                    { text!("Go back to the time when it ended, and click Why? there.") }
                </p>
            }
        </>
    }
}
