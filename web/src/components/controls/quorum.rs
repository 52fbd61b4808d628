//! The panel of N, R and W, and of consistency levels.

use ringside_lab::promises::{CentresPromise, Dependent, Promise, Strength, needs};
use ringside_lab::{Command, Level, Levels, Quorum, Settings};
use ringside_language::text;
use yew::prelude::*;

use crate::components::widgets::{Choice, Explained, Panel, Select, Stepper, draw};
use crate::engine::{Engine, use_run};
use crate::format;
use crate::state::glossary::Term;

/// The sizes that the panel shows.
#[derive(PartialEq, Properties)]
pub(crate) struct Props {
    /// The sizes in force.
    pub(crate) quorum: Quorum,
    /// The promise to reads under them now.
    pub(crate) promise: Promise,
    /// The consistency levels in force.
    pub(crate) levels: Levels,
    /// The promise of the data centres to each other, or `None` if there are none.
    pub(crate) centres: Option<CentresPromise>,
    /// The settings in force, or `None` to leave out the rules of the quorum.
    #[prop_or_default]
    pub(crate) settings: Option<Settings>,
    /// The number of nodes, which N cannot exceed.
    pub(crate) nodes: usize,
}

/// Steppers for N, R and W, which act on the running cluster, and what reads are promised now. With data centres, N
/// is fixed, and there is a consistency level for reads and one for writes.
#[component]
pub(crate) fn QuorumPanel(props: &Props) -> Html {
    let engine = use_run();
    let Props { quorum, promise, centres, .. } = props;
    let (n, r, w) = (quorum.n(), quorum.r(), quorum.w());
    let set = |sizes: fn(Quorum, u16) -> (u16, u16, u16)| {
        let (engine, quorum) = (engine.clone(), *quorum);
        Callback::from(move |number: u16| {
            let (n, r, w) = sizes(quorum, number);
            engine.act(Command::Quorum { n, r, w });
        })
    };
    let on_switch = {
        let (engine, settings, quorum) = (engine.clone(), props.settings.clone(), *quorum);
        Callback::from(move |_: MouseEvent| {
            let change = |it: &Settings| set_sloppy(it, quorum, !it.quorum.sloppy);
            settings.as_ref().map(change).into_iter().for_each(|command| engine.act(command));
        })
    };
    let aside = html! {
        <span class="quorum-rules">
            // With consistency levels, reads and writes can share replicas although the sum is not above zero.
            if !promise.has_levels {
                <span class="overlap-sum">
                    <Explained of={Term::Overlap}>
                        { format!("R + W \u{2212} N = {}", format::signed(quorum.overlap())) }
                    </Explained>
                </span>
            }
            if let Some(settings) = &props.settings {
                <button type="button" class="rule-button" aria-pressed={settings.quorum.sloppy.to_string()}
                    data-term={Term::Sloppy.name()} onclick={on_switch}>
                    { text!("Sloppy") }
                </button>
            }
        </span>
    };
    let fixed = centres.map(|_| text!("N is the sum of the replicas in all data centres"));
    html! {
        <Panel name="quorum" title={text!("Quorums")} {aside}>
            <div class="steppers">
                { draw!(Stepper { name: "N", term: Term::N, meaning: text!("replicas"), value: n,
                    most: props.nodes as u16, fixed,
                    on_set: set(|quorum, n| (n, quorum.r().min(n), quorum.w().min(n))) }) }
                { draw!(Stepper { name: "R", term: Term::R, meaning: text!("to read"), value: r, most: n,
                    on_set: set(|quorum, r| (quorum.n(), r, quorum.w())) }) }
                { draw!(Stepper { name: "W", term: Term::W, meaning: text!("to write"), value: w, most: n,
                    on_set: set(|quorum, w| (quorum.n(), quorum.r(), w)) }) }
            </div>
            if centres.is_some() {
                { level_choices(&engine, props.levels) }
            }
            { promised(promise, *centres) }
        </Panel>
    }
}

/// Renders the choices of the consistency levels. `R` or `W` is shown while there is no level, and any replicas count.
fn level_choices(engine: &Engine, levels: Levels) -> Html {
    let select = |label: &'static str,
                  size: &'static str,
                  level: Option<Level>,
                  command: fn(Option<Level>) -> Command| {
        let none = level.is_none().then(|| Choice::new(size, size));
        let named = Level::ALL.into_iter().map(|it| Choice::new(it.name(), it.name()));
        let choices: Vec<Choice> = none.into_iter().chain(named).collect();
        let engine = engine.clone();
        let on_choose = Callback::from(move |name: String| {
            engine.act(command(Level::ALL.into_iter().find(|it| it.name() == name)));
        });
        draw!(Select { label, choices, value: level.map_or(size, Level::name), on_choose })
    };
    html! {
        <div class="level-choices">
            { select(text!("Reads"), "R", levels.read, |read| Command::Levels { read, write: None }) }
            { select(text!("Writes"), "W", levels.write, |write| Command::Levels { read: None, write }) }
        </div>
    }
}

/// Returns the command that makes the quorum sloppy, together with whatever it has no effect without, or strict.
fn set_sloppy(settings: &Settings, quorum: Quorum, on: bool) -> Command {
    let mut changed = settings.clone();
    changed.quorum.sloppy = on;
    let need = needs(&changed, quorum, None).into_iter().find(|it| it.of == Dependent::Sloppy);
    match need {
        Some(need) => need.command(&changed, quorum),
        None => Command::Settings(Box::new(changed)),
    }
}

/// Renders what reads are promised, with the main reason if they are promised less than R + W > N says. The
/// others would move all panels below as they come and go; the staleness lens lists them.
fn promised(promise: &Promise, centres: Option<CentresPromise>) -> Html {
    let class = match promise.strength() {
        Strength::Kept => "overlap is-strict",
        Strength::Broken | Strength::Absent => "overlap is-loose",
    };
    // What the levels promise does not hold while something contradicts it.
    let centres = centres.filter(|_| promise.strength() != Strength::Broken);
    html! {
        <div {class}>
            if let Some(centres) = centres {
                <p>{ centres.reads() }</p>
                <p class="overlap-reason">{ centres.writes() }</p>
            } else {
                <p>{ promise.words() }</p>
            }
            if let Some(reason) = promise.reason() {
                <p class="overlap-reason">{ reason }</p>
            }
        </div>
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_sloppy_quorum_brings_what_it_needs() {
        let quorum = Quorum::new(3, 2, 2).expect("possible");
        let Command::Settings(sloppy) = set_sloppy(&Settings::default(), quorum, true) else {
            panic!("settings change");
        };
        assert!(sloppy.quorum.sloppy && sloppy.gossip.on && sloppy.hints.on);
        assert!(needs(&sloppy, quorum, None).iter().all(|it| it.of != Dependent::Sloppy));
        let Command::Settings(strict) = set_sloppy(&sloppy, quorum, false) else {
            panic!("settings change");
        };
        assert!(!strict.quorum.sloppy && strict.gossip.on);
    }
}
