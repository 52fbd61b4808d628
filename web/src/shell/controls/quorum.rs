//! The panel of N, R and W, and of consistency levels.

use std::rc::Rc;

use ringside_lab::format::overlap_sums;
use ringside_lab::guarantees::{CentresGuarantee, ReadGuarantee, Strength};
use ringside_lab::views::ring::RingFrame;
use ringside_lab::{Command, Level, Levels, MAX_NODES, Quorum};
use ringside_language::{count, text};
use ringside_planning::compare::level_name;
use ringside_viewer::runs::navigation::RunMessage;
use ringside_viewer::state::layout::SidePanel;
use ringside_viewer::{LayoutMessage, ViewModel};
use yew::prelude::*;

use super::seats::seats;
use crate::runtime::{Runtime, use_runtime};
use crate::widgets::glossary::Term;
use crate::widgets::{Choice, Select, Stepper};

/// What the controls of N, R and W show.
#[derive(PartialEq, Properties)]
pub(crate) struct QuorumControls {
    /// The sizes in force.
    quorum: Quorum,
    /// The guarantee that reads currently have.
    guarantee: ReadGuarantee,
    /// The consistency levels in force.
    levels: Levels,
    /// The read guarantee across data centres, or `None` if the cluster has no data centres.
    centres: Option<CentresGuarantee>,
    /// The replicas in each data centre, if the cluster has zones or data centres.
    replicas: Vec<u16>,
    /// Whether another N may start a new run, which it needs with zones or data centres.
    can_restart: bool,
    /// The replicas and fallbacks of the selected key.
    ring: Rc<RingFrame>,
    /// The number of nodes, which N cannot exceed.
    nodes: usize,
    /// Whether a challenge forbids changing the sizes.
    is_locked: bool,
}

impl QuorumControls {
    pub(crate) fn new(model: &ViewModel) -> Self {
        let snapshot = &model.snapshot;
        let frame = &snapshot.frame;
        Self {
            quorum: frame.quorum,
            guarantee: frame.read_guarantee.clone(),
            levels: frame.levels,
            centres: frame.centres_guarantee,
            replicas: frame
                .placement
                .as_ref()
                .map_or_default(|placement| placement.replicas.clone()),
            can_restart: model.offers_settings(),
            ring: snapshot.ring.clone(),
            nodes: snapshot.members.len().max(1),
            is_locked: model.is_lesson_shown()
                || !model.guide.allows(&Command::Quorum { n: 1, r: 1, w: 1 }.into()),
        }
    }

    /// Returns the number of replicas in each data centre, if that is the same for all.
    fn replicas_in_each(&self) -> Option<u16> {
        let first = self.replicas.first().copied();
        first.filter(|first| self.replicas.iter().all(|count| count == first))
    }

    /// Renders the steppers of N, R and W. With data centres, N counts the replicas in each.
    pub(crate) fn steppers(&self, runtime: &Runtime, is_compact: bool) -> [Html; 3] {
        let Self { quorum, centres, .. } = *self;
        let [n, r, w] = [quorum.n(), quorum.r(), quorum.w()];
        let set = |sizes: fn(Quorum, u16) -> (u16, u16, u16)| {
            let runtime = runtime.clone();
            Callback::from(move |number: u16| {
                let (n, r, w) = sizes(quorum, number);
                runtime.send(Command::Quorum { n, r, w });
            })
        };
        let locked = self.is_locked.then(|| text!("The lesson sets N, R and W."));
        let in_each = self.replicas_in_each();
        let fixed = match in_each {
            None => centres.map(|_| text!("N is the sum of the replicas in all data centres")),
            Some(_) => (!self.can_restart).then(|| text!("Another N would need a new run.")),
        };
        let (most, on_set) = if in_each.is_some() {
            let runtime = runtime.clone();
            (
                MAX_NODES / self.replicas.len() as u16,
                Callback::from(move |count| runtime.send(RunMessage::SetReplicas(count))),
            )
        } else {
            (self.nodes as u16, set(|quorum, n| (n, quorum.r().min(n), quorum.w().min(n))))
        };
        // Lessons do not teach the levels, and data centres have their own lists.
        let alias = |size| level_name(n, size).filter(|_| !self.is_locked && centres.is_none());
        [
            html! {
                <Stepper name="N" term={Term::N} meaning={text!("replicas of each key")} value={in_each.unwrap_or(n)}
                    {most} fixed={fixed.or(locked)} {is_compact} {on_set} />
            },
            html! {
                <Stepper name="R" term={Term::R} meaning={text!("must answer a read")} value={r} alias={alias(r)} most={n}
                    fixed={locked} {is_compact} on_set={set(|quorum, r| (quorum.n(), r, quorum.w()))} />
            },
            html! {
                <Stepper name="W" term={Term::W} meaning={text!("must store a write")} value={w} alias={alias(w)} most={n}
                    fixed={locked} {is_compact} on_set={set(|quorum, w| (quorum.n(), quorum.r(), w))} />
            },
        ]
    }

    /// Renders the overlap of R and W, with the read guarantee.
    pub(crate) fn overlap(&self, runtime: &Runtime) -> Html {
        html! {
            <>
                { seats(&self.ring) }
                // Consistency levels count by data centre, so the sum says nothing about them.
                if self.centres.is_none() {
                    { inequality(self.quorum) }
                }
                { guarantee_summary(runtime, &self.guarantee, self.centres.filter(|_| self.replicas.len() > 1)) }
            </>
        }
    }
}

/// The card that changes N, R and W on the running cluster, with the current read guarantee. With data centres, reads
/// and writes each have a consistency level.
#[component]
pub(crate) fn QuorumPanel(props: &QuorumControls) -> Html {
    let runtime = use_runtime();
    let n = props.quorum.n();
    html! {
        <section class="card quorum" aria-label={text!("Quorum")}>
            <div class="steppers">{ for props.steppers(&runtime, false) }</div>
            if props.replicas_in_each().is_some() && props.replicas.len() > 1 {
                <small>{ text!("N counts each data centre: {n} replicas in all.") }</small>
            }
            if props.nodes < n.into() {
                <small>{ count!(props.nodes as u64, "Only # node is left, so no key has N replicas.", "Only # nodes are left, so no key has N replicas.") }</small>
            }
            if props.centres.is_some() {
                <div class="level-choices">{ for level_choices(&runtime, props.levels) }</div>
            }
            { props.overlap(&runtime) }
        </section>
    }
}

/// Renders whether R + W > N, in letters and in numbers.
fn inequality(quorum: Quorum) -> Html {
    let [letters, numbers] = overlap_sums(quorum);
    html! { <p class="inequality"><span>{ letters }</span>{ " " }<span>{ numbers }</span></p> }
}

/// Renders the choices of the consistency levels. `R` or `W` is shown while there is no level, and any replicas count.
pub(crate) fn level_choices(runtime: &Runtime, levels: Levels) -> [Html; 2] {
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
    [
        select(text!("Reads"), "R", levels.read, |read| Command::Levels { read, write: None }),
        select(text!("Writes"), "W", levels.write, |write| Command::Levels { read: None, write }),
    ]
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
