//! The first operation that differs between the two runs.

use std::rc::Rc;

use ringside_lab::twins::{Difference, Unpaired};
use ringside_language::{count, text};
use ringside_viewer::features::twins::TwinsFrame;
use ringside_viewer::{TimeMessage, format};
use yew::prelude::*;

use crate::runtime::{Runtime, use_runtime};

/// The props of `FirstDifference`.
#[derive(PartialEq, Properties)]
pub(super) struct Props {
    /// Both runs.
    pub(super) twins: Rc<TwinsFrame>,
    /// The name of the other run.
    pub(super) other: AttrValue,
}

/// The time of the first difference, its operation and the answer in each run, with a button that leads
/// there.
#[component]
pub(super) fn FirstDifference(props: &Props) -> Html {
    let Props { twins, other } = props;
    let runtime = use_runtime();
    let (compared, different) = twins.compared;
    let (until, different) = (format::moment(twins.until), format::thousands(different));
    let mut summary = count!(
        compared,
        "# operation compared up to {until}: the answer differs in {different}.",
        "# operations compared up to {until}: the answer differs in {different}."
    );
    summary.push_str(&still_open(twins.unpaired, other));
    let both = [&twins.first, &twins.first_answer];
    let is_same = twins.first.as_ref().map(|it| it.request)
        == twins.first_answer.as_ref().map(|it| it.request);
    let labels = if is_same {
        [Some([text!("First difference"), text!("Go there: first difference")]), None]
    } else {
        [
            Some([
                text!("First difference, in time only"),
                text!("Go there: first difference, in time only"),
            ]),
            Some([text!("First different answer"), text!("Go there: first different answer")]),
        ]
    };
    let shown = both.into_iter().zip(labels);
    let shown = shown.filter_map(|(difference, labels)| Some((difference.as_ref()?, labels?)));
    html! {
        <div class="twins-first" role="group" aria-label={text!("First difference")}>
            if twins.first.is_none() {
                <p><b>{ text!("No difference so far.") }</b></p>
            }
            { for shown.map(|(difference, labels)| description(&runtime, difference, labels, other)) }
            <p class="twins-summary">{ summary }</p>
        </div>
    }
}

/// Describes the operations that are not compared, because one of the runs has not answered them.
fn still_open([here, there]: [Unpaired; 2], other: &str) -> String {
    let mut parts = Vec::new();
    let mut add = |number: u64, words: String| parts.extend((number > 0).then_some(words));
    add(
        here.open,
        count!(
            here.open,
            "# operation answered in this run, and still open in the other ({other})",
            "# operations answered in this run, and still open in the other ({other})"
        ),
    );
    add(
        there.open,
        count!(
            there.open,
            "# operation answered in the other run ({other}), and still open in this one",
            "# operations answered in the other run ({other}), and still open in this one"
        ),
    );
    let alone = here.alone + there.alone;
    let words = count!(
        alone,
        "# operation requested in one run only",
        "# operations requested in one run only"
    );
    add(alone, words);
    if parts.is_empty() {
        return String::new();
    }
    text!(" Not compared: {operations}.", operations = parts.join("; "))
}

fn description(
    runtime: &Runtime,
    difference: &Difference,
    [head, go_there]: [&'static str; 2],
    other: &AttrValue,
) -> Html {
    let on_go =
        { runtime.sends(TimeMessage::ToOperation(difference.told_both, difference.request)) };
    let [here, there] = [0, 1].map(|side| {
        text!(
            "{answer}, after {time}",
            answer = difference.answers[side],
            time = format::length_ms(difference.took_ms[side])
        )
    });
    html! {
        <div key={head} class="twins-difference">
            <p>
                <b>{ head }</b>
                { text!(" at {time}: ", time = format::moment(difference.invoked)) }
                <span class="twins-asked">{ &difference.words }</span>
            </p>
            <button type="button" onclick={on_go} aria-label={go_there}>{ text!("Go there") }</button>
            <dl>
                <div><dt>{ text!("This run") }</dt><dd>{ here }</dd></div>
                <div><dt>{ other }</dt><dd>{ there }</dd></div>
            </dl>
        </div>
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn what_is_not_compared_is_named() {
        let unpaired = |open, alone| Unpaired { open, alone };
        assert_eq!(still_open([unpaired(0, 0); 2], "Twin: R = 1"), "");
        assert_eq!(
            still_open([unpaired(0, 0), unpaired(1, 2)], "Twin: R = 1"),
            " Not compared: 1 operation answered in the other run (Twin: R = 1), and still open in this one; \
             2 operations requested in one run only."
        );
    }
}
