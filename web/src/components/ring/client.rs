//! A person on the ring: her name, the votes that her request has, and then her answer.

use ringside_lab::Person;
use ringside_lab::format::shortened;
use ringside_lab::ring::{AnswerFrame, Votes};
use ringside_language::text;
use ringside_viewer::format;
use ringside_viewer::pictures::Point;
use yew::prelude::*;

use super::drawing::{label, mark, path, value_marks};
use ringside_viewer::pictures::ring::{Arrangement, CLIENT_RADIUS, Seat, svg_point};

/// The most votes that are drawn one by one.
const VOTES_MAX: usize = 5;

/// The most letters of a value within a person.
const ANSWER_LETTERS_MAX: usize = 12;

/// The scale of a seat below which its letters shrink too, so that its lines do not touch.
const LEAST_SCALE: f64 = 0.7;

/// Returns the index of the seat that gets an answer.
pub(super) fn seat_of(arrangement: &Arrangement, answer: &AnswerFrame) -> usize {
    let own = usize::from(answer.person == Some(Person::SECOND)).min(arrangement.seats.len() - 1);
    answer.near.map_or(own, |node| arrangement.seat_of(node))
}

/// Returns the centre of the note beside the client that gets an answer, or `None` if the answer has no note.
pub(super) fn note_position(arrangement: &Arrangement, answer: &AnswerFrame) -> Option<Point> {
    let has_note = !answer.missed.is_empty() || answer.parent.is_some();
    if has_note { arrangement.seats[seat_of(arrangement, answer)].note } else { None }
}

/// Renders the person on a seat. If there is only one seat, `next` is the person on it while nobody has an answer.
pub(super) fn client(
    arrangement: &Arrangement,
    seat: usize,
    answer: Option<&AnswerFrame>,
    next: Person,
) -> Html {
    let answer = answer.filter(|answer| seat_of(arrangement, answer) == seat);
    let Seat { centre, radius, note } = arrangement.seats[seat];
    // The circle of a small seat is scaled down, but its letters keep their size, so fewer fit.
    let scale = radius / CLIENT_RADIUS;
    let letters = (ANSWER_LETTERS_MAX as f64 * scale) as usize;
    let who = match answer {
        Some(answer) => answer.person.map_or_else(|| text!("a client").to_owned(), Person::name),
        None if arrangement.seats.len() == 1 => next.name(),
        None => Person::ANN_AND_BEN[seat].name(),
    };
    let face = match answer {
        Some(AnswerFrame { votes: Some(counted), .. }) => votes(&who, *counted),
        Some(AnswerFrame { outcome_text: Some(verb), values: Some(found), .. }) => html! {
            <>{ label("soft", 0.0, -27.0, verb.clone()) }{ value_marks(found, 0.0, letters) }</>
        },
        Some(AnswerFrame { outcome_text: Some(verb), .. }) => html! {
            <>{ label("soft", 0.0, -20.0, who) }{ label("name", 0.0, 8.0, verb.clone()) }</>
        },
        _ => label("word", 0.0, 0.0, who),
    };
    let is_warning = answer.is_some_and(|answer| answer.is_warning);
    html! {
        <g>
            <g class={classes!("client", is_warning.then_some("is-warning"))}
                transform={format!("translate({}) scale({scale:.2})", svg_point(centre))} style={format!("--scale:{:.2}", scale.max(LEAST_SCALE))}>
                <circle class="disc is-large" r={CLIENT_RADIUS.to_string()} />
                { face }
            </g>
            if let (Some(position), Some(answer)) = (note, answer) {
                <g transform={format!("translate({})", svg_point(position))}>{ other_value(answer) }</g>
            }
        </g>
    }
}

/// Renders the count, a circle for each node that was asked, and a bar after the last vote that is needed.
fn votes(who: &str, Votes { counted, needed, asked }: Votes) -> Html {
    let step = if asked > 3 { 17.0 } else { 25.0 };
    let x = |index: usize| {
        let beyond_bar = if index >= needed { 4.0 } else { -2.0 };
        (index as f64 - (asked as f64 - 1.0) / 2.0) * step + beyond_bar
    };
    let vote = |index: usize| {
        html! {
            <circle class={classes!("vote", (index < counted).then_some("is-counted"))}
                cx={x(index).to_string()} cy="26" r={(step * 0.34).to_string()} />
        }
    };
    html! {
        <>
            { label("soft", 0.0, -30.0, who.to_owned()) }
            { label("name", 0.0, -3.0, text!("{counted} of {needed}")) }
            if asked <= VOTES_MAX {
                { for (0..asked).map(vote) }
                if (1..asked).contains(&needed) {
                    { path("vote", format!("M{} 14v24", f64::midpoint(x(needed - 1), x(needed)))) }
                }
            }
        </>
    }
}

/// Renders the write that a read has missed, or else the common parent of its siblings.
fn other_value(answer: &AnswerFrame) -> Html {
    let (role, value) = match (answer.missed.first(), &answer.parent) {
        (Some(missed), _) => (text!("missed" in "value"), missed.as_deref()),
        (None, Some(parent)) => (text!("parent" in "version"), Some(parent.as_str())),
        (None, None) => return Html::default(),
    };
    let word =
        shortened(&value.map_or_else(|| text!("deleted").to_owned(), format::client_text), 11);
    let left = -4.4 * word.chars().count() as f64;
    html! {
        <>
            { label("soft", 0.0, -12.0, role.to_owned()) }
            { mark(value, left - 4.0, 11.0, 21.0) }
            <g class="is-right">{ label("word", left + 11.0, 11.0, word) }</g>
        </>
    }
}
