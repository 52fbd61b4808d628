//! The rows of the table under the delays of the run.

use ringside_lab::orders::Answer;
use ringside_lab::pbs::Quantile;
use ringside_lab::promises::{Exception, Promise, QuorumFacts, Strength};
use ringside_lab::{Command, Instant, Quorum};
use ringside_language::text;
use ringside_viewer::features::proofs::{COMPARED, ProofAnswers};
use ringside_viewer::features::staleness::{Details, Predictions};
use ringside_viewer::format;
use ringside_viewer::state::compare::rows;
use ringside_viewer::workers::forecast::Forecast;
use yew::prelude::*;

use super::columns::{Cell, Figures, Head, common_cells, common_heads};
use super::table::{ChoiceRow, ChoiceTable};
use crate::runtime::Runtime;

/// Renders what each choice promises, what all orders have shown, what PBS predicts and what was measured. A press on a row applies it.
pub(super) fn of_run(
    runtime: &Runtime,
    details: Option<&Details>,
    predictions: &Predictions,
    proofs: &ProofAnswers,
    in_force: Quorum,
) -> Html {
    let promise = |quorum| details.and_then(|details| details.promise(quorum));
    let row = |quorum: Quorum| {
        let strength = promise(quorum).map(Promise::strength);
        let measured = details.and_then(|it| it.by_quorum.iter().find(|it| it.quorum == quorum));
        let figures = Figures { measured, ..predicted(predictions.row(quorum), strength) };
        let cells = std::iter::once(meets(strength)).chain(common_cells(quorum, figures));
        let cells = cells
            .chain(COMPARED.map(|question| proved(proofs.get(quorum, question).map(AsRef::as_ref))))
            .collect();
        ChoiceRow {
            quorum,
            title: promise(quorum).map(|it| it.effect(quorum)).unwrap_or_default(),
            cells,
        }
    };
    let first = Head::new(text!("a read meets"), text!("the last write"));
    let any = text!("fewest messages in any order");
    let last = [Head::new(any, text!("an old read")), Head::new(any, text!("new, then old"))];
    let heads: Vec<Head> = std::iter::once(first).chain(common_heads()).chain(last).collect();
    let rows: Vec<ChoiceRow> = rows(in_force).into_iter().map(row).collect();
    let runtime = runtime.clone();
    let on_press =
        move |it: Quorum| runtime.send(Command::Quorum { n: it.n(), r: it.r(), w: it.w() });
    html! {
        <div class="lens-room">
            <ChoiceTable {heads} {rows} {in_force} {on_press} />
            <small>
                { promise(in_force).map(|it| effect(in_force, it)) }{ " " }
                { legend(details.map_or(Instant::ZERO, |it| it.by_quorum_since)) }
            </small>
        </div>
    }
}

/// Describes the choice in force, its effect, and what contradicts its promise.
fn effect(quorum: Quorum, promise: &Promise) -> String {
    let (n, r, w) = (quorum.n(), quorum.r(), quorum.w());
    let mut sentences = vec![format!("N = {n}, R = {r}, W = {w}: {}.", promise.effect(quorum))];
    sentences.extend(promise.exceptions.iter().map(Exception::words));
    sentences.extend(QuorumFacts::new(n, r, w).ok().filter(|it| it.overlap <= 0).map(|facts| {
        text!(
            "Copies chosen at random miss each other with a chance of {chance}.",
            chance = format::percent(facts.p_miss)
        )
    }));
    sentences.join(" ")
}

/// Describes the origin of the figures. Those that are measured begin again at `since`.
fn legend(since: Instant) -> String {
    let since = if since > Instant::ZERO {
        text!(
            " since {time}, when the latency, the load or a mechanism was last changed",
            time = format::moment(since)
        )
    } else {
        String::new()
    };
    text!(
        "Shares and times are predicted, without the client\u{2019}s way to its node. The small lines were measured while a \
         row was in force{since}."
    )
}

/// Returns whether every read meets the last write, in a word.
fn meets(strength: Option<Strength>) -> Cell {
    match strength {
        Some(Strength::Kept) => Cell::word(text!("always"), 0),
        Some(Strength::Broken) => Cell::word(text!("not now"), 1),
        Some(Strength::Absent) => Cell::word(text!("not always"), 2),
        None => Cell::figure(None, format::percent),
    }
}

/// Returns the length of the shortest run in which something happens.
fn proved(answer: Option<&Answer>) -> Cell {
    match answer {
        Some(Answer::Possible { moves, .. }) => Cell::count((*moves).into()),
        Some(Answer::Never { .. }) => Cell::word(text!("never"), usize::from(u16::MAX)),
        Some(_) => Cell::word(text!("not decided"), usize::from(u8::MAX)),
        None => Cell::figure(None, format::percent),
    }
}

/// Returns the predicted figures. PBS knows nothing of what breaks a promise: its share is then the least that can be.
fn predicted(forecast: Option<&Forecast>, strength: Option<Strength>) -> Figures<'static> {
    let Some(forecast) = forecast else { return Figures::default() };
    let p99 = |quantiles: &[Quantile]| {
        let found = quantiles.iter().find(|it| (it.quantile - 0.99).abs() < 1e-9);
        found.map(|it| (it.value_ms, it.value_ms))
    };
    let old = forecast.fresh.first().map(|(_, share)| 1.0 - share.value);
    Figures {
        old: old.map(|old| (old, if strength == Some(Strength::Broken) { 1.0 } else { old })),
        p99_ms: [p99(&forecast.read_ms), p99(&forecast.write_ms)],
        measured: None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_broken_promise_leaves_its_prediction_as_a_bound() {
        let share = ringside_lab::pbs::Share { value: 1.0, low: 1.0, high: 1.0 };
        let certain = Forecast { fresh: vec![(0.0, share)], ..Forecast::default() };
        let old = |strength| predicted(Some(&certain), Some(strength)).old;
        assert_eq!(old(Strength::Kept), Some((0.0, 0.0)));
        assert_eq!(old(Strength::Broken), Some((0.0, 1.0)));
    }

    #[test]
    fn measured_figures_name_their_beginning() {
        assert!(legend(Instant::ZERO).ends_with("row was in force."));
        assert!(legend(Instant::from_us(2_500_000)).contains("since 2.500 s, when the latency"));
    }
}
