//! The strip above the staleness lens: the objectives and the verdict on the selected key.

use std::rc::Rc;

use ringside_lab::slo::{Board, ObjectiveStatus};
use ringside_lab::words::indicator_name;
use ringside_language::text;
use ringside_viewer::features::readings::KeyVerdict;
use ringside_viewer::format::{capital, percent};
use ringside_viewer::state::layout::SidePanel;
use ringside_viewer::{LayoutMessage, format};
use yew::prelude::*;

use super::slo::{badge, budget, budget_bar, budget_part, not_met, value};
use crate::components::widgets::glossary::Term;
use crate::components::widgets::{Explained, Picture, client_text, icon};
use crate::runtime::use_runtime;

/// The props of `StalenessStrip`.
#[derive(PartialEq, Properties)]
pub(crate) struct Props {
    /// The objectives of the run.
    pub(crate) board: Rc<Board>,
    /// The verdict on the selected key.
    pub(crate) verdict: KeyVerdict,
    /// A cell under the verdict.
    pub(crate) children: Html,
}

/// The objectives with their standings, values and budgets, and the verdict on the selected key. The verdict is a
/// button that leads to its details.
#[component]
pub(crate) fn StalenessStrip(props: &Props) -> Html {
    let Props { board, verdict, children } = props;
    html! {
        <section class="strip" aria-labelledby="strip-heading">
            <h2 id="strip-heading" class="visually-hidden">{ text!("Objectives and verdict") }</h2>
            <ul class="strip-objectives" aria-label={text!("Objectives")}>
                { for board.objectives.iter().enumerate().map(objective) }
            </ul>
            <div class="strip-judged">
                <VerdictButton verdict={verdict.clone()} />
                { children.clone() }
            </div>
            <small class="strip-window">
                { text!("Objectives count the last {window}, without the second that is under way.", window = format::span_ms(board.window_ms)) }
            </small>
            <p class="visually-hidden" role="status">{ not_met(board) }</p>
        </section>
    }
}

fn objective((index, status): (usize, &ObjectiveStatus)) -> Html {
    let left = budget_part(status).map(|part| percent((part * 100.0).floor() / 100.0));
    html! {
        <li key={index} class="strip-cell">
            <span class="strip-name">
                <Explained of={Term::Objective}>{ capital(&indicator_name(status.objective.indicator)) }</Explained>
            </span>
            <span class="strip-value">
                if let Some(value) = value(status) { <b>{ value }</b> }
                { badge(status.standing()) }
            </span>
            <span class="strip-budget" data-term={Term::Budget.name()} data-note={budget(status)}>
                { budget_bar(status) }
                if let Some(left) = left {
                    <span class="visually-hidden">{ text!("budget left ") }</span>
                    <span>{ left }</span>
                }
            </span>
        </li>
    }
}

/// The props of `VerdictButton`.
#[derive(PartialEq, Properties)]
struct VerdictProps {
    /// The verdict on the selected key.
    verdict: KeyVerdict,
}

/// The verdict on the selected key, as a button that leads to the panel of its details.
#[component]
fn VerdictButton(props: &VerdictProps) -> Html {
    let runtime = use_runtime();
    let (key, class, picture, words) = summary(&props.verdict);
    let Some(key) = key else {
        return html! {
            <p class="strip-cell strip-verdict">
                <span class="strip-name">{ text!("Verdict") }</span>
                <span class="slo-state">{ icon(picture) }<span>{ words }</span></span>
            </p>
        };
    };
    let on_click = runtime.sends(LayoutMessage::ShowPanel(Some(SidePanel::Promises)));
    let title = if class == "is-page" {
        text!("See the operations that contradict each other")
    } else {
        text!("See the verdict and the session guarantees")
    };
    html! {
        <button type="button" class="strip-cell strip-verdict" {title} onclick={on_click}
            data-term={Term::Verdict.name()} data-note={format!("{title}.")}>
            <span class="strip-name">{ text!("Key “") }{ client_text(key) }{ text!("”") }</span>
            <span class={classes!("slo-state", class)}>
                { icon(picture) }<span>{ words }</span>
            </span>
        </button>
    }
}

/// Returns the key of a verdict, if there is one, with the class, the picture and the words of the verdict.
fn summary(verdict: &KeyVerdict) -> (Option<&str>, &'static str, Picture, String) {
    let (judged, until) = match verdict {
        KeyVerdict::NoKey => {
            return (None, "", Picture::Unknown, text!("no key selected").to_owned());
        }
        KeyVerdict::Judging(key) => {
            return (Some(key), "", Picture::Unknown, text!("judging\u{2026}").to_owned());
        }
        KeyVerdict::Unused(key) => {
            return (Some(key), "", Picture::Unknown, text!("no operations yet").to_owned());
        }
        KeyVerdict::Now(verdict) => (verdict, None),
        KeyVerdict::UpTo(at, verdict) => (verdict, Some(format::seconds(*at))),
    };
    let (class, picture, words) = match (judged.linearizable, until) {
        // Nothing later can undo a violation.
        (Some(false), _) => ("is-page", Picture::Page, text!("not linearizable").to_owned()),
        (Some(true), None) => ("is-fine", Picture::Fine, text!("linearizable so far").to_owned()),
        (Some(true), Some(at)) => ("is-fine", Picture::Fine, text!("linearizable up to {at}")),
        (None, _) => ("is-warning", Picture::Unknown, text!("unknown").to_owned()),
    };
    (Some(&judged.key), class, picture, words)
}

#[cfg(test)]
mod tests {
    use ringside_lab::Instant;
    use ringside_lab::verdict::Verdict;

    use super::*;

    #[test]
    fn the_verdict_names_the_moment_that_it_is_for() {
        let verdict = |linearizable| {
            let (key, operations, left_out) = ("cart".to_owned(), 2, 0);
            let (unknown, witness, broken_by, sessions) = (None, None, None, Vec::new());
            let related = None;
            Rc::new(Verdict {
                clients: None,
                key,
                operations,
                left_out,
                linearizable,
                unknown,
                witness,
                broken_by,
                sessions,
                related,
            })
        };
        let words = |verdict: KeyVerdict| summary(&verdict).3;
        let at = Instant::from_us(12_300_000);
        assert_eq!(words(KeyVerdict::Now(verdict(Some(true)))), "linearizable so far");
        assert_eq!(words(KeyVerdict::UpTo(at, verdict(Some(true)))), "linearizable up to 12.3 s");
        assert_eq!(words(KeyVerdict::UpTo(at, verdict(Some(false)))), "not linearizable");
        assert_eq!(words(KeyVerdict::Judging("cart".to_owned())), "judging\u{2026}");
    }
}
