//! The table of the measured figures of both runs.

use std::rc::Rc;

use ringside_language::{Label, label, text};
use ringside_viewer::features::twins::{Side, TwinsFrame};
use ringside_viewer::format;
use yew::prelude::*;

/// The props of `Figures`.
#[derive(PartialEq, Properties)]
pub(super) struct Props {
    /// Both runs.
    pub(super) twins: Rc<TwinsFrame>,
    /// The names of the runs.
    pub(super) names: [AttrValue; 2],
}

/// The name of a figure, and the function that writes it for a run.
type Figure = (Label, fn(&Side) -> String);

/// The figures of the operations that both runs have answered.
const OF_OPERATIONS: [Figure; 16] = [
    (label!("Reads that met their quorum"), |it| format::thousands(it.answered.reads.ok)),
    (label!("Failed reads"), |it| format::thousands(it.answered.reads.failed)),
    (label!("Read latency, p50"), |it| ms(it.answered.reads.p50_ms)),
    (label!("Read latency, p99"), |it| ms(it.answered.reads.p99_ms)),
    (label!("Writes that met their quorum"), |it| format::thousands(it.answered.writes.ok)),
    (label!("Failed writes"), |it| format::thousands(it.answered.writes.failed)),
    (label!("Write latency, p50"), |it| ms(it.answered.writes.p50_ms)),
    (label!("Write latency, p99"), |it| ms(it.answered.writes.p99_ms)),
    (label!("Stale reads"), |it| format::thousands(it.answered.staleness.stale)),
    (label!("Share of stale reads"), |it| stale_share(it)),
    (label!("Staleness age, p95"), |it| ms(it.answered.staleness.age_ms.p95)),
    (label!("Staleness age, p99"), |it| ms(it.answered.staleness.age_ms.p99)),
    (label!("Staleness age, oldest"), |it| ms(it.answered.staleness.age_ms.max)),
    (label!("Reads with siblings"), |it| format::thousands(it.answered.conflicts)),
    (label!("Reads older than an earlier read"), |it| format::thousands(it.answered.went_back)),
    (label!("Reads that miss the client\u{2019}s own write"), |it| {
        format::thousands(it.answered.missed_own)
    }),
];

/// The figures of the nodes at the present moment.
const OF_NODES: [Figure; 10] = [
    (label!("Convergence, p50"), |it| ms(it.measured.convergence_ms.p50)),
    (label!("Convergence, p99"), |it| ms(it.measured.convergence_ms.p99)),
    (label!("Writes not converged"), |it| format::thousands(it.measured.convergence_ms.pending)),
    (label!("Acknowledged writes lost"), |it| format::thousands(it.measured.convergence_ms.lost)),
    (label!("Repair debt, copies"), |it| format::thousands(it.measured.debt.pairs)),
    (label!("Hints held"), |it| format::thousands(it.measured.hint_queue.held)),
    (label!("Read repairs"), |it| format::thousands(it.measured.repairs.read_repairs)),
    (label!("Merkle repairs"), |it| format::thousands(it.measured.repairs.merkle_fixed)),
    (label!("Messages sent"), |it| format::thousands(it.frame.totals.sent)),
    (label!("Messages lost"), |it| format::thousands(it.frame.totals.dropped)),
];

fn ms(value: Option<f64>) -> String {
    value.map_or("\u{2013}".to_owned(), format::length_ms)
}

/// Writes the share of stale reads.
pub(super) fn stale_share(side: &Side) -> String {
    let staleness = &side.answered.staleness;
    match staleness.reads {
        0 => "\u{2013}".to_owned(),
        reads => format::share_of(staleness.stale, reads),
    }
}

/// A table with one column per run, in which rows that differ are marked.
#[component]
pub(super) fn Figures(props: &Props) -> Html {
    let Some([shown, other]) = &props.twins.sides else { return Html::default() };
    let [one, two] = &props.names;
    let row = |(name, figure): &Figure| {
        let (here, there) = (figure(shown), figure(other));
        let differs = here != there;
        html! {
            <tr key={name.english()} class={differs.then_some("is-different")}>
                <th scope="row">{ name.text() }</th>
                <td>{ here }</td>
                <td>{ there }</td>
                <td>{ if differs { "\u{2260}" } else { "=" } }</td>
            </tr>
        }
    };
    let body = |head: &'static str, figures: &[Figure]| {
        html! {
            <tbody>
                <tr class="twins-group"><th scope="rowgroup" colspan="4">{ head }</th></tr>
                { for figures.iter().map(row) }
            </tbody>
        }
    };
    html! {
        <div class="twins-figures">
            <h3 id="twins-figures-heading">{ text!("Measured so far") }</h3>
            <table aria-labelledby="twins-figures-heading">
                <thead>
                    <tr>
                        <th scope="col">{ text!("Figure") }</th>
                        <th scope="col">{ one }</th>
                        <th scope="col">{ two }</th>
                        <th scope="col"><abbr title={text!("Whether they differ")}>{ "\u{2260}" }</abbr></th>
                    </tr>
                </thead>
                { body(text!("Operations that both runs have answered"), &OF_OPERATIONS) }
                { body(text!("Nodes, so far"), &OF_NODES) }
            </table>
        </div>
    }
}
