//! The twins lens as a whole.

use crate::graphics::charts::twins_plot;
use std::rc::Rc;

use ringside_lab::Quorum;
use ringside_lab::promises::{Dependent, needs};
use ringside_lab::twins::Knob;
use ringside_language::text;
use ringside_viewer::features::twins::{CompareWith, Sli, TwinsFrame, TwinsMessage};
use ringside_viewer::pictures::ranges::Dial;
use ringside_viewer::state::theme::Theme;
use ringside_viewer::state::timeline_position::RunName;
use yew::prelude::*;

use super::figures::Figures;
use super::first_difference::FirstDifference;
use super::side::SideColumn;
use crate::components::shell::back_to_ring;
use crate::components::staleness::{Chart, most_rows};
use crate::components::widgets::{Choice, Select};
use crate::graphics::charts::Table;
use crate::runtime::{Runtime, use_runtime};

/// The props of `TwinsLens`.
#[derive(PartialEq, Properties)]
pub(crate) struct Props {
    /// Both runs.
    pub(crate) twins: Rc<TwinsFrame>,
    /// All runs of the timeline.
    pub(crate) runs: Rc<Vec<RunName>>,
    /// The index of the shown run.
    pub(crate) shown: usize,
    /// The indicator of the chart.
    pub(crate) sli: Sli,
    /// The places of the nodes.
    pub(crate) dial: Rc<Dial>,
    /// The colours.
    pub(crate) theme: Theme,
    /// Whether time runs.
    pub(crate) playing: bool,
}

/// The choice of what is compared, the first difference, both runs, one chart and one table.
#[component]
pub(crate) fn TwinsLens(props: &Props) -> Html {
    let Props { twins, sli, dial, .. } = props;
    let runtime = use_runtime();
    let names = names(twins);
    let on_key = {
        let runtime = runtime.clone();
        Callback::from(move |event: KeyboardEvent| {
            if event.key() == "Escape" {
                // Elsewhere this key deselects the selected nodes.
                event.stop_propagation();
                back_to_ring(&runtime);
            }
        })
    };
    html! {
        <section class="twins lens-view" aria-labelledby="twins-heading" onkeydown={on_key}>
            <header class="twins-head lens-head">
                <h2 id="twins-heading">{ text!("Twins") }</h2>
                { choosers(&runtime, props) }
            </header>
            <div class="twins-body" tabindex="0" role="region" aria-label={text!("Both runs")}>
                <p class="twins-comparison">{ comparison(twins) }</p>
                <div class="twins-progress" role="status">
                    if let Some(part) = twins.part {
                        { text!("The other run is catching up: {percent:.0}%", percent = part * 100.0) }
                        <progress max="1" value={part.to_string()} aria-hidden="true" />
                    }
                </div>
                if twins.sides.is_some() {
                    <FirstDifference twins={twins.clone()} other={names[1].clone()} />
                    <div class="twins-sides">
                        <SideColumn twins={twins.clone()} which={0} name={names[0].clone()} dial={dial.clone()} />
                        <SideColumn twins={twins.clone()} which={1} name={names[1].clone()} dial={dial.clone()} />
                    </div>
                    <TwinsChart twins={twins.clone()} sli={*sli} theme={props.theme} playing={props.playing} />
                    <Figures twins={twins.clone()} {names} />
                }
            </div>
        </section>
    }
}

/// Names both runs by the setting that differs, or by their numbers.
fn names(twins: &TwinsFrame) -> [AttrValue; 2] {
    match twins.versus {
        Some(CompareWith::Knob(knob)) => {
            let value = |it: Knob| format!("{} = {}", it.title(), it.shown_value());
            let own = || text!("its own {knob}", knob = knob.title());
            let here = twins.here.map_or_else(own, value);
            [
                text!("This run: {value}", value = here).into(),
                text!("Twin: {value}", value = value(knob)).into(),
            ]
        }
        Some(CompareWith::Run(number)) => [text!("This run").into(), short_name(number).into()],
        Some(CompareWith::Advised(quorum)) => [text!("This run").into(), sizes(quorum).into()],
        None => [text!("This run").into(), text!("The other").into()],
    }
}

/// Names the run of the advisor's choice.
fn sizes(quorum: Quorum) -> String {
    format!("N = {}, R = {}, W = {}", quorum.n(), quorum.r(), quorum.w())
}

/// Returns the short name of a run, which also identifies it in the list.
fn short_name(number: u32) -> String {
    RunName { number, forked_at: None }.short()
}

/// Describes what is compared.
fn comparison(twins: &TwinsFrame) -> String {
    if let Some(problem) = &twins.problem {
        return text!("There is nothing to compare with: {problem}.");
    }
    match twins.versus {
        Some(CompareWith::Knob(knob)) if twins.here == Some(knob) => text!(
            "Both have {knob} = {value} now: choose another value for the twin.",
            knob = knob.title(),
            value = knob.shown_value()
        ),
        Some(CompareWith::Knob(knob)) => text!(
            "The twin has {knob} = {value} from its start. Seed, load, faults and your commands are \
             the same in both runs, except commands on single messages.{lack}",
            knob = knob.title(),
            value = knob.shown_value(),
            lack = lacks(twins, knob)
        ),
        Some(CompareWith::Run(_) | CompareWith::Advised(_)) => {
            text!("Both runs at the same moment. Your commands act on this run only.").to_owned()
        }
        None => text!("The other run is being opened.").to_owned(),
    }
}

/// Describes what the knob's setting lacks in the twin to have an effect; empty if it lacks nothing.
fn lacks(twins: &TwinsFrame, knob: Knob) -> String {
    let of = match knob {
        Knob::Sloppy(true) => Dependent::Sloppy,
        Knob::Register(true) => Dependent::Register,
        _ => return String::new(),
    };
    let Some([_, twin]) = &twins.sides else { return String::new() };
    let mut needs =
        needs(&twin.frame.settings, twin.frame.quorum, twin.frame.centres_promise).into_iter();
    needs.find(|need| need.of == of).map_or_else(String::new, |need| format!(" {}", need.words))
}

/// Renders the choice of the setting or the run to compare with, and of the setting's value in the twin.
fn choosers(runtime: &Runtime, props: &Props) -> Html {
    let Props { twins, runs, shown, .. } = props;
    let compare = {
        let runtime = runtime.clone();
        Callback::from(move |versus: CompareWith| {
            runtime.send(TwinsMessage::Compare(versus));
        })
    };
    let chosen = match twins.versus {
        Some(CompareWith::Knob(knob)) => Some(knob),
        _ => None,
    };
    let knobs = twins.knobs.iter().filter_map(|values| values.first());
    let mut what: Vec<Choice> = knobs.map(|it| Choice::new(it.name(), it.title())).collect();
    let others = runs.iter().enumerate().filter(|(place, _)| place != shown);
    what.extend(others.map(|(_, run)| Choice::new(run.short(), run.long())));
    if let Some(CompareWith::Advised(quorum)) = twins.versus {
        what.push(Choice::new(sizes(quorum), sizes(quorum)));
    }
    let value = match twins.versus {
        Some(CompareWith::Knob(knob)) => AttrValue::from(knob.name()),
        Some(CompareWith::Advised(quorum)) => AttrValue::from(sizes(quorum)),
        Some(CompareWith::Run(number)) => AttrValue::from(short_name(number)),
        None => AttrValue::default(),
    };
    let on_what = {
        let (compare, twins, runs) = (compare.clone(), twins.clone(), runs.clone());
        Callback::from(move |name: String| {
            let mut firsts = twins.knobs.iter().filter_map(|values| values.first());
            let run = runs.iter().find(|run| run.short() == name);
            let versus = match firsts.find(|it| it.name() == name) {
                Some(knob) => Some(CompareWith::Knob(*knob)),
                None => run.map(|run| CompareWith::Run(run.number)),
            };
            versus.into_iter().for_each(|versus| compare.emit(versus));
        })
    };
    html! {
        <div class="twins-choosers">
            <Select label={text!("Differs in")} choices={what} {value} on_choose={on_what} />
            if let Some(knob) = chosen {
                { value_chooser(twins, knob, &compare) }
            }
        </div>
    }
}

fn value_chooser(twins: &TwinsFrame, knob: Knob, compare: &Callback<CompareWith>) -> Html {
    let same_knob = |values: &&Vec<Knob>| values.iter().any(|it| it.name() == knob.name());
    let mut values = twins.knobs.iter().find(same_knob).cloned().unwrap_or_default();
    if !values.contains(&knob) {
        values.push(knob);
    }
    let choices = values.iter().map(|it| Choice::new(it.value(), it.shown_value()));
    let choices = choices.collect::<Vec<_>>();
    let on_choose = compare.reform(move |text: String| {
        let found = values.iter().find(|it| it.value() == text);
        CompareWith::Knob(found.copied().unwrap_or(knob))
    });
    html! { <Select label={text!("In the twin")} {choices} value={knob.value()} {on_choose} /> }
}

/// The props of `TwinsChart`.
#[derive(PartialEq, Properties)]
struct ChartProps {
    twins: Rc<TwinsFrame>,
    sli: Sli,
    theme: Theme,
    playing: bool,
}

/// A chart with one line per run, and the choice of its indicator.
#[component]
fn TwinsChart(props: &ChartProps) -> Html {
    let ChartProps { twins, sli, theme, playing } = props;
    let runtime = use_runtime();
    let table = use_state(|| false);
    let Some([shown, other]) = &twins.sides else { return Html::default() };
    let plot = Rc::new(twins_plot(*sli, [&shown.windows, &other.windows]));
    let rows = most_rows(*playing);
    let contents = if *table { plot.table(rows) } else { Table::default() };
    let on_table = {
        let table = table.clone();
        Callback::from(move |()| table.set(!*table))
    };
    let on_choose = Callback::from(move |name: String| {
        if let Some(sli) = Sli::named(&name) {
            runtime.send(TwinsMessage::Chart(sli));
        }
    });
    let choices = Sli::ALL.map(|it| Choice::new(it.name(), it.name())).to_vec();
    html! {
        <div class="twins-chart">
            <Select label={text!("Chart")} {choices} value={sli.name()} {on_choose} />
            <Chart id="twins-chart" title={sli.name()} summary={plot.summary()} {plot}
                contents={Rc::new(contents)}
                empty={text!("Nothing has been measured yet: let time run with the load on.")}
                caption={text!("The solid line is this run, the dashed line the other run.")} theme={*theme}
                table={*table} {on_table} />
        </div>
    }
}
