//! The Compare table for the current run, with one row for each choice of N, R and W.

use ringside_lab::guarantees::{Exception, QuorumFacts, ReadGuarantee, Strength};
use ringside_lab::model_checking::{ModelCheckResult, Question};
use ringside_lab::pbs::Quantile;
use ringside_lab::{Command, Instant, Quorum};
use ringside_language::text;
use ringside_viewer::features::proofs::COMPARED_QUESTIONS;
use ringside_viewer::state::compare::quorums_to_compare;
use ringside_viewer::workers::forecast::Forecast;
use ringside_viewer::{ViewModel, format};
use yew::prelude::*;

use super::columns::{Cell, Figures, Head, common_cells, common_heads};
use super::table::{ChoiceRow, ChoiceTable};
use crate::components::model_checking::scope_details;
use crate::runtime::Runtime;

/// Renders the table with all columns: each choice's guarantee, PBS prediction, measurements and model checking
/// results. Clicking a row applies its N, R and W to the run.
pub(super) fn full_table(runtime: &Runtime, model: &ViewModel) -> Html {
    let details = model.snapshot.staleness_readings.details.as_ref();
    let model_checks = &model.snapshot.model_check_results;
    let current_quorum = model.snapshot.frame.quorum;
    let guarantee_for = |quorum| details.and_then(|details| details.guarantee(quorum));
    let choice_row = |quorum: Quorum| {
        let strength = guarantee_for(quorum).map(ReadGuarantee::strength);
        let measured = details
            .and_then(|details| details.by_quorum.iter().find(|figures| figures.quorum == quorum));
        let figures = Figures { measured, ..predicted_figures(model, quorum) };
        let cells = std::iter::once(guarantee_cell(strength)).chain(common_cells(quorum, figures));
        // Each row is model checked for two anomalies: a stale read, and a read of the new value followed by a stale
        // read.
        let cells = cells
            .chain(COMPARED_QUESTIONS.map(|question| {
                model_check_cell(model_checks.get(quorum, question).map(AsRef::as_ref))
            }))
            .collect();
        ChoiceRow {
            quorum,
            title: guarantee_for(quorum)
                .map(|guarantee| guarantee.effect(quorum))
                .unwrap_or_default(),
            cells,
        }
    };
    let guarantee_head = Head::new(text!("a read"), text!("sees the last write"));
    let model_check_group = text!("fewest steps to");
    let model_check_heads = [
        Head::new(model_check_group, text!("a stale read")),
        Head::new(model_check_group, text!("new, then stale")),
    ];
    let heads: Vec<Head> =
        std::iter::once(guarantee_head).chain(common_heads()).chain(model_check_heads).collect();
    let rows: Vec<ChoiceRow> =
        quorums_to_compare(current_quorum).into_iter().map(choice_row).collect();
    let runtime = runtime.clone();
    let on_press = move |quorum: Quorum| {
        runtime.send(Command::Quorum { n: quorum.n(), r: quorum.r(), w: quorum.w() });
    };
    html! {
        <div class="view-room">
            <ChoiceTable {heads} {rows} in_force={current_quorum} {on_press} />
        </div>
    }
}

/// Renders a description of the current N, R and W, and explains where the table's figures come from.
pub(crate) fn compare_details(model: &ViewModel) -> Html {
    let Some(details) = &model.snapshot.staleness_readings.details else { return Html::default() };
    let current_quorum = model.snapshot.frame.quorum;
    // The scope of a model checking result says which runs were searched. Show the scope of the first row that has one.
    let render_scope = |question: Question| {
        let model_checks = &model.snapshot.model_check_results;
        let scope = quorums_to_compare(current_quorum)
            .into_iter()
            .find_map(|quorum| model_checks.get(quorum, question)?.scope())?;
        Some(scope_details(
            &text!("What \u{201c}never\u{201d} covers: {what}", what = question.describe()),
            scope,
        ))
    };
    html! {
        <>
            <p>{ details.guarantee(current_quorum).map(|guarantee| describe_quorum(current_quorum, guarantee)) }</p>
            <p>{ legend(details.quorum_figures_start) }</p>
            <>{ for COMPARED_QUESTIONS.into_iter().filter_map(render_scope) }</>
        </>
    }
}

/// Describes what reads can rely on with this N, R and W. The text lists each exception, which is a reason why a read
/// can miss the last write although R + W > N. If R + W <= N, the text gives the chance that a random read quorum
/// misses a random write quorum.
fn describe_quorum(quorum: Quorum, guarantee: &ReadGuarantee) -> String {
    let n = quorum.n();
    let r = quorum.r();
    let w = quorum.w();
    let mut sentences = vec![format!("N = {n}, R = {r}, W = {w}: {}.", guarantee.effect(quorum))];
    sentences.extend(guarantee.exceptions.iter().map(Exception::describe));
    sentences.extend(QuorumFacts::new(n, r, w).ok().filter(|facts| facts.overlap <= 0).map(
        |facts| {
            text!(
                "Random read and write quorums fail to overlap with a chance of {chance}.",
                chance = format::percent(facts.p_miss)
            )
        },
    ));
    sentences.join(" ")
}

/// Explains where the figures come from. The measurements were last reset at `measured_since`.
fn legend(measured_since: Instant) -> String {
    let since = if measured_since > Instant::ZERO {
        text!(
            " since {time}, when the latency, the workload or a mechanism last changed",
            time = format::moment(measured_since)
        )
    } else {
        String::new()
    };
    text!(
        "Shares and times are predicted. Times include the client\u{2019}s mean round trip to its \
         coordinator. The small figures were measured while the cluster used that row’s settings{since}."
    )
}

/// Returns the cell that says whether every read sees the last write. `Broken` means that R + W > N, but that an
/// exception, such as a sloppy quorum, currently lets a read miss the write. `Absent` means that the quorums are too
/// small to always overlap.
fn guarantee_cell(strength: Option<Strength>) -> Cell {
    // The numbers are the sort keys of the cells. `Cell::figure(None, ..)` is shown as a dash.
    match strength {
        Some(Strength::Kept) => Cell::word(text!("always"), 0),
        Some(Strength::Broken) => Cell::word(text!("not now"), 1),
        Some(Strength::Absent) => Cell::word(text!("not always"), 2),
        None => Cell::figure(None, format::percent),
    }
}

/// Returns the cell for a model checking result. It shows the number of steps in the shortest run that has the
/// anomaly, or "never", or "not decided".
fn model_check_cell(result: Option<&ModelCheckResult>) -> Cell {
    // The large sort keys put "not decided" after all counts, and "never" last.
    match result {
        Some(ModelCheckResult::Possible { step_count, .. }) => Cell::count((*step_count).into()),
        Some(ModelCheckResult::Never { .. }) => Cell::word(text!("never"), usize::from(u16::MAX)),
        Some(_) => Cell::word(text!("not decided"), usize::from(u8::MAX)),
        None => Cell::figure(None, format::percent),
    }
}

/// Returns the predicted figures for one choice of N, R and W.
pub(super) fn predicted_figures(model: &ViewModel, quorum: Quorum) -> Figures<'static> {
    let details = model.snapshot.staleness_readings.details.as_ref();
    let strength =
        details.and_then(|details| details.guarantee(quorum)).map(ReadGuarantee::strength);
    // PBS predicts latency at the coordinator, but the run measures it at the client, so add the client's round trip.
    let round_trip_ms = 2.0 * model.scenario.network.client_latency.mean_ms().unwrap_or_default();
    figures_from_forecast(model.snapshot.predictions.row(quorum), strength, round_trip_ms)
}

/// Converts a PBS forecast to table figures, each of which is a range `(low, high)`. PBS does not model the exceptions
/// that break a guarantee. So if the guarantee is broken, the share of stale reads ranges from the prediction up to
/// 100%.
fn figures_from_forecast(
    forecast: Option<&Forecast>,
    strength: Option<Strength>,
    round_trip_ms: f64,
) -> Figures<'static> {
    let Some(forecast) = forecast else { return Figures::default() };
    let p99_range_ms = |quantiles: &[Quantile]| {
        let p99_quantile =
            quantiles.iter().find(|quantile| (quantile.quantile - 0.99).abs() < 1e-9);
        p99_quantile.map(|p99| (p99.value_ms + round_trip_ms, p99.value_ms + round_trip_ms))
    };
    // The first point of the forecast is for reads that begin right after the write.
    let stale_share = forecast.fresh.first().map(|(_, fresh_share)| 1.0 - fresh_share.value);
    Figures {
        stale_share: stale_share.map(|stale_share| {
            (stale_share, if strength == Some(Strength::Broken) { 1.0 } else { stale_share })
        }),
        p99_ms: [p99_range_ms(&forecast.read_ms), p99_range_ms(&forecast.write_ms)],
        measured: None,
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_broken_guarantee_leaves_its_prediction_as_a_bound() {
        let share = ringside_lab::pbs::Share { value: 1.0, low: 1.0, high: 1.0 };
        let certain = Forecast { fresh: vec![(0.0, share)], ..Forecast::default() };
        let old = |strength| figures_from_forecast(Some(&certain), Some(strength), 0.0).stale_share;
        assert_eq!(old(Strength::Kept), Some((0.0, 0.0)));
        assert_eq!(old(Strength::Broken), Some((0.0, 1.0)));
    }

    #[test]
    fn measured_figures_name_their_beginning() {
        assert!(legend(Instant::ZERO).ends_with("row\u{2019}s settings."));
        assert!(legend(Instant::from_us(2_500_000)).contains("since 2.500 s, when the latency"));
    }
}
