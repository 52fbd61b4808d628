//! The details of Gossip: one node's suspicion over time, and each node's view of every other node.

use std::rc::Rc;

use ringside_lab::plot::Table;
use ringside_lab::views::gossip::{PeerViews, PhiTrace};
use ringside_lab::{Detection, NodeId};
use ringside_language::{count, number, text};
use ringside_viewer::state::theme::Theme;
use ringside_viewer::views::gossip::picture::{phi_plot, phi_summary, phi_table};
use ringside_viewer::views::gossip::{GossipFrame, GossipViewMessage, Opinion};
use ringside_viewer::{ViewModel, format};
use yew::prelude::*;

use crate::views::select;
use crate::views::staleness::{Chart, max_rows};
use crate::widgets::glossary::Term;
use crate::widgets::text_table;

use crate::runtime::Runtime;

/// The maximum number of nodes in the matrix. In a larger cluster, the matrix shows the nodes that are involved in the
/// most wrong peer views.
const MAX_NODES: usize = 16;

pub(crate) fn details(runtime: &Runtime, model: &ViewModel, frame: &GossipFrame) -> Html {
    let members = &model.snapshot.members;
    let options = |choose: fn(NodeId) -> GossipViewMessage, except: Option<NodeId>| {
        let nodes = members.iter().filter(|node| Some(**node) != except);
        nodes.map(|node| (node.to_string(), choose(*node).into())).collect()
    };
    let subject = frame.subject;
    html! {
        <>
            <div class="details-row">
                { select(runtime, text!("Subject"), options(GossipViewMessage::SetSubject, None), &subject.to_string()) }
                if let Some(trace) = &frame.phi_trace {
                    { select(runtime, text!("Observer"), options(GossipViewMessage::SetObserver, Some(subject)), &trace.observer.to_string()) }
                }
            </div>
            if let Some(trace) = &frame.phi_trace {
                <PhiChart trace={trace.clone()} theme={model.layout.theme} playing={model.playing} />
            }
            { matrix(&frame.peer_views) }
        </>
    }
}

/// Renders one row for each observer, and one column for each subject.
fn matrix(peer_views: &PeerViews) -> Html {
    let is_wrong = |observer: usize, subject: usize| {
        observer != subject
            && peer_views.rows[observer].as_ref().is_some_and(|row| row[subject].error.is_some())
    };
    let all = 0..peer_views.true_states.len();
    let mut listed: Vec<usize> = all.clone().collect();
    if listed.len() > MAX_NODES {
        let errors = |node: usize| {
            all.clone().filter(|other| is_wrong(node, *other) || is_wrong(*other, node)).count()
        };
        let mut ranked: Vec<(usize, usize)> =
            listed.iter().map(|node| (all.end * 2 - errors(*node), *node)).collect();
        ringside_lab::sorted::sort_by(&mut ranked, Ord::cmp);
        listed = ranked.into_iter().take(MAX_NODES).map(|(_, node)| node).collect();
    }
    let names: Vec<String> =
        listed.iter().map(|node| peer_views.true_states[*node].node.to_string()).collect();
    let cell = |observer: usize, subject: usize| match &peer_views.rows[observer] {
        Some(row) if is_wrong(observer, subject) => {
            text!("{belief} (wrong)", belief = Opinion::from_peer_view(&row[subject]).label())
        }
        Some(row) if observer != subject => {
            Opinion::from_peer_view(&row[subject]).label().to_owned()
        }
        _ => "–".to_owned(),
    };
    let row = |(observer, name): (&usize, &String)| {
        std::iter::once(name.clone())
            .chain(listed.iter().map(|subject| cell(*observer, *subject)))
            .collect()
    };
    let heads: Vec<&str> =
        std::iter::once(text!("Observer")).chain(names.iter().map(String::as_str)).collect();
    let title = if listed.len() < all.end {
        text!("The views of the {number} nodes with the most errors", number = listed.len())
    } else {
        text!("Each observer’s view of each subject").to_owned()
    };
    text_table(&title, &heads, listed.iter().zip(&names).map(row).collect())
}

#[derive(PartialEq, Properties)]
struct PhiChartProps {
    trace: PhiTrace,
    theme: Theme,
    playing: bool,
}

/// The chart of a failure detector's value, with its table.
#[component]
fn PhiChart(PhiChartProps { trace, theme, playing }: &PhiChartProps) -> Html {
    let is_table = use_state(|| false);
    let contents = if *is_table { phi_table(trace, max_rows(*playing)) } else { Table::default() };
    let PhiTrace { observer, subject, .. } = trace;
    let is_phi = matches!(trace.detection, Detection::PhiAccrual { .. });
    let title = if is_phi {
        text!("How strongly {observer} suspects {subject} (phi)")
    } else {
        text!("How long {observer} has not heard from {subject}")
    };
    let shows_table = *is_table;
    html! {
        <Chart id="phi" {title} term={is_phi.then_some(Term::Phi)} summary={phi_summary(trace)} caption={caption(trace)}
            empty_text={text!("There is nothing to chart: the observer is stopped, or gossip is off.")} theme={*theme} {shows_table}
            plot={Rc::new(phi_plot(trace))} table_data={Rc::new(contents)} on_toggle_table={move |()| is_table.set(!shows_table)} />
    }
}

/// Describes what the failure detector bases its current suspicion on.
fn caption(phi_trace: &PhiTrace) -> String {
    let PhiTrace { observer, subject, detection, now, .. } = phi_trace;
    let Some((Some(statistics), latest)) = phi_trace
        .beats
        .last()
        .map(|(_, statistics)| (*statistics, phi_trace.latest().unwrap_or_default()))
    else {
        return text!("{observer} does not monitor {subject} now.");
    };
    let silent = format::measured_duration(now.since(statistics.last));
    match detection {
        Detection::PhiAccrual { threshold } => {
            let mean = format::measured_duration(ringside_lab::Duration::from_us(
                statistics.mean_us as u64,
            ));
            text!(
                "Silent for {silent}. A heartbeat usually arrives every {mean} (the mean of the \
                 last {intervals}). Phi is {latest:.1}, and the threshold is {threshold}. If \
                 {subject} were up, a silence this long would have a chance of one in 10 to the \
                 power of phi.",
                intervals = count!(statistics.intervals, "# interval", "# intervals"),
                threshold = number(&threshold.to_string())
            )
        }
        Detection::Timeout { after } => {
            text!(
                "Silent for {silent}, and suspected after {after}.",
                after = format::configured_duration(*after)
            )
        }
    }
}
