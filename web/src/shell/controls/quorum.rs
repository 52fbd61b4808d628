//! The panel of N, R and W, and of consistency levels.

use std::rc::Rc;

use ringside_lab::guarantees::{CentresGuarantee, ReadGuarantee, Strength};
use ringside_lab::views::ring::RingFrame;
use ringside_lab::{Command, Level, Levels, MAX_NODES, Quorum};
use ringside_language::{count, text};
use ringside_planning::compare::level_name;
use ringside_viewer::LayoutMessage;
use ringside_viewer::runs::navigation::RunMessage;
use ringside_viewer::state::layout::SidePanel;
use yew::prelude::*;

use super::seats::seats;
use crate::runtime::{Runtime, use_runtime};
use crate::widgets::glossary::Term;
use crate::widgets::{Choice, Select, Stepper};

/// The sizes that the panel shows.
#[derive(PartialEq, Properties)]
pub(crate) struct QuorumPanelProps {
    /// The sizes in force.
    pub(crate) quorum: Quorum,
    /// The guarantee that reads currently have.
    pub(crate) guarantee: ReadGuarantee,
    /// The consistency levels in force.
    pub(crate) levels: Levels,
    /// The read guarantee across data centres, or `None` if the cluster has no data centres.
    pub(crate) centres: Option<CentresGuarantee>,
    /// The replicas in each data centre, if the cluster has zones or data centres.
    pub(crate) replicas: Vec<u16>,
    /// Whether another N may start a new run, which it needs with zones or data centres.
    pub(crate) can_restart: bool,
    /// The replicas and fallbacks of the selected key.
    pub(crate) ring: Rc<RingFrame>,
    /// The number of nodes, which N cannot exceed.
    pub(crate) nodes: usize,
    /// Whether a challenge forbids changing the sizes.
    pub(crate) is_locked: bool,
}

/// Steppers that change N, R and W on the running cluster, with the current read guarantee. With data centres, N
/// counts the replicas in each, and reads and writes each have a consistency level.
#[component]
pub(crate) fn QuorumPanel(props: &QuorumPanelProps) -> Html {
    let runtime = use_runtime();
    let QuorumPanelProps { quorum, guarantee, centres, .. } = props;
    let n = quorum.n();
    let r = quorum.r();
    let w = quorum.w();
    let set = |sizes: fn(Quorum, u16) -> (u16, u16, u16)| {
        let runtime = runtime.clone();
        let quorum = *quorum;
        Callback::from(move |number: u16| {
            let (n, r, w) = sizes(quorum, number);
            runtime.send(Command::Quorum { n, r, w });
        })
    };
    let locked = props.is_locked.then(|| text!("The lesson sets N, R and W."));
    let in_each = props
        .replicas
        .first()
        .copied()
        .filter(|first| props.replicas.iter().all(|count| count == first));
    let centre_count = props.replicas.len() as u16;
    let fixed = match in_each {
        None => centres.map(|_| text!("N is the sum of the replicas in all data centres")),
        Some(_) => (!props.can_restart).then(|| text!("Another N would need a new run.")),
    };
    let (most, on_set) = if in_each.is_some() {
        let runtime = runtime.clone();
        (
            MAX_NODES / centre_count,
            Callback::from(move |count| runtime.send(RunMessage::SetReplicas(count))),
        )
    } else {
        (props.nodes as u16, set(|quorum, n| (n, quorum.r().min(n), quorum.w().min(n))))
    };
    // Lessons do not teach the levels, and data centres have their own lists.
    let alias = |size| level_name(n, size).filter(|_| !props.is_locked && centres.is_none());
    html! {
        <section class="card quorum" aria-label={text!("Quorum")}>
            <div class="steppers">
                <Stepper name="N" term={Term::N} meaning={text!("replicas of each key")} value={in_each.unwrap_or(n)}
                    {most} fixed={fixed.or(locked)} {on_set} />
                <Stepper name="R" term={Term::R} meaning={text!("must answer a read")} value={r} alias={alias(r)} most={n} fixed={locked}
                    on_set={set(|quorum, r| (quorum.n(), r, quorum.w()))} />
                <Stepper name="W" term={Term::W} meaning={text!("must store a write")} value={w} alias={alias(w)} most={n} fixed={locked}
                    on_set={set(|quorum, w| (quorum.n(), quorum.r(), w))} />
            </div>
            if in_each.is_some() && centre_count > 1 {
                <small>{ text!("N counts each data centre: {n} replicas in all.") }</small>
            }
            if props.nodes < n.into() {
                <small>{ count!(props.nodes as u64, "Only # node is left, so no key has N replicas.", "Only # nodes are left, so no key has N replicas.") }</small>
            }
            if centres.is_some() {
                { level_choices(&runtime, props.levels) }
            }
            { seats(&props.ring) }
            // Consistency levels count by data centre, so the sum says nothing about them.
            if centres.is_none() {
                { inequality(*quorum) }
            }
            { guarantee_summary(&runtime, guarantee, centres.filter(|_| props.replicas.len() > 1)) }
        </section>
    }
}

/// Renders whether R + W > N, in letters and in numbers.
fn inequality(quorum: Quorum) -> Html {
    let sign = if quorum.r() + quorum.w() > quorum.n() { '>' } else { '≤' };
    html! {
        <p class="inequality">
            <span>{ format!("R + W {sign} N") }</span>{ " " }
            <span>{ format!("{} + {} {sign} {}", quorum.r(), quorum.w(), quorum.n()) }</span>
        </p>
    }
}

/// Renders the choices of the consistency levels. `R` or `W` is shown while there is no level, and any replicas count.
fn level_choices(runtime: &Runtime, levels: Levels) -> Html {
    let select = |label: &'static str,
                  size: &'static str,
                  level: Option<Level>,
                  command: fn(Option<Level>) -> Command| {
        let none = level.is_none().then(|| Choice::new(size, size));
        let named = Level::ALL.into_iter().map(|level| Choice::new(level.name(), level.name()));
        let choices: Vec<Choice> = none.into_iter().chain(named).collect();
        let runtime = runtime.clone();
        let on_choose = Callback::from(move |name: String| {
            runtime.send(command(Level::ALL.into_iter().find(|level| level.name() == name)));
        });
        html! { <Select {label} {choices} value={level.map_or(size, Level::name)} {on_choose} /> }
    };
    html! {
        <div class="level-choices">
            { select(text!("Reads"), "R", levels.read, |read| Command::Levels { read, write: None }) }
            { select(text!("Writes"), "W", levels.write, |write| Command::Levels { read: None, write }) }
        </div>
    }
}

/// Renders the read guarantee, with a way to see its exceptions.
fn guarantee_summary(
    runtime: &Runtime,
    guarantee: &ReadGuarantee,
    centres: Option<CentresGuarantee>,
) -> Html {
    let is_kept = guarantee.strength() == Strength::Kept;
    // The guarantee of the consistency levels does not apply while an exception breaks it.
    let centres = centres.filter(|_| guarantee.strength() != Strength::Broken);
    html! {
        <p class="guarantee">
            if let Some(centres) = centres {
                <b>{ centres.reads() }</b><small>{ centres.writes() }</small>
            } else {
                <b data-term={Term::Overlap.english_name()}>{ guarantee.describe_simply() }</b>
            }
            if let Some(reason) = guarantee.reason() {
                <small>{ reason }</small>
            }
            <button type="button" class="link" onclick={runtime.send_callback(LayoutMessage::ShowPanel(Some(SidePanel::Guarantees)))}>
                { if is_kept { text!("Except when …") } else { text!("What is guaranteed?") } }
            </button>
        </p>
    }
}
