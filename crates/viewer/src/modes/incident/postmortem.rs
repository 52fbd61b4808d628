//! The review of an incident: its evidence, what the student did, and what they have left open.

use std::rc::Rc;

use ringside_lab::format::{capitalised, indicator_name, list, thousands};
use ringside_lab::frame::Frame;
use ringside_lab::slo::{Severity, Timescale};
use ringside_lab::story::Picture;
use ringside_lab::views::ring::Caption;
use ringside_lab::views::staleness::{calm_seconds, lagging_nodes};
use ringside_lab::{Command, Focus, Instant, Lab};
use ringside_language::{text, translated};
use ringside_sorted::sort_by_key;
use ringside_teaching::lesson::{Cause, Challenge, ChallengeGrade, Diagnosis, Figure, Guess, Harm};

use super::screen::{IncidentScreen, vital_signs};
use crate::model::ViewFrame;
use crate::modes::lesson::{IncidentRecord, LessonFrame};
use crate::state::mechanism::Mechanism;
use crate::views::staleness::{NodeColumn, NodeTable, harm_chart, own_changes, table_on_call};

/// The parts of the review that are computed from the run.
#[derive(Debug)]
pub struct Postmortem {
    /// The grade.
    pub grading: ChallengeGrade,
    /// The deciding figure of each node at the takeover, and whether it gives the cause away.
    pub evidence: Vec<(String, bool)>,
    /// The student's diagnoses and actions, oldest first.
    pub steps: Vec<String>,
    /// What was good or needless about them.
    pub remarks: Vec<String>,
    /// What the next engineer on call must know.
    pub still_open: Vec<String>,
}

impl IncidentScreen {
    /// Turns the screen into the review, or returns `None` while its replays still run.
    pub(super) fn reveal(
        &mut self,
        lab: &Lab,
        shown: &LessonFrame,
        grading: &ChallengeGrade,
        chart: Picture,
    ) -> Option<()> {
        let lesson = shown.lesson.as_ref()?;
        let (challenge, diagnosis) = lesson.incident()?;
        let harm = shown.incident.harm.as_ref()?;
        let at_takeover = shown.incident.at_takeover.as_ref()?;
        let cause = translated(lesson.text.get("cause"));
        let before = Harm::of(at_takeover).total();
        self.caption = Caption::new(
            if grading.passed() {
                text!("Solved. {cause}.")
            } else {
                text!("Not solved. {cause}.")
            },
            text!(
                "Requests harmed: {before} before you took over, and {after} since.",
                after = thousands(Harm::of(lab).total().saturating_sub(before)),
                before = thousands(before)
            ),
        );
        let frame = at_takeover.frame(&Focus::default());
        let table = marked_table(at_takeover, &frame, diagnosis);
        self.review = Some(Postmortem {
            grading: grading.clone(),
            evidence: evidence(at_takeover, &frame, &table, diagnosis),
            steps: steps(lab, &shown.incident, shown.position.guess(), diagnosis),
            remarks: remarks(lab, at_takeover, challenge, grading),
            still_open: still_open(lab, at_takeover),
        });
        match chart {
            Picture::Nodes => {
                text!("The table shows the nodes as they were when you took over.")
                    .clone_into(&mut self.caption.detail);
                self.chart = ViewFrame::Nodes(Rc::new(table));
            }
            Picture::Slos => {}
            _ => {
                let fault_at = Instant::ZERO + diagnosis.at;
                self.chart =
                    ViewFrame::Strips(Rc::new(harm_chart(lab, at_takeover, harm, fault_at, cause)));
            }
        }
        Some(())
    }
}

/// Builds the table "Nodes", with a mark on the figures that give the cause away.
fn marked_table(lab: &Lab, frame: &Frame, diagnosis: &Diagnosis) -> NodeTable {
    let mut table = table_on_call(lab, frame);
    table.column = match diagnosis.cause {
        Cause::Network => NodeColumn::Failed,
        Cause::Repair => NodeColumn::Latency,
        Cause::MissedWrites => NodeColumn::Stale,
        Cause::JoinedEmpty | Cause::DeletedData => NodeColumn::Keys,
        // Only a login shows these.
        Cause::Clock | Cause::Overload => return table,
    };
    for row in &mut table.rows {
        row.cells[table.column as usize].is_marked =
            row.node.is_some_and(|node| diagnosis.confirms(Guess { cause: diagnosis.cause, node }));
    }
    table
}

fn evidence(
    lab: &Lab,
    frame: &Frame,
    table: &NodeTable,
    diagnosis: &Diagnosis,
) -> Vec<(String, bool)> {
    let cause = diagnosis.cause;
    let rows = table.rows.iter().filter_map(|row| {
        let node = row.node?;
        let [suspicions, clock, queue] = vital_signs(lab, &frame.nodes[node.index()]);
        let figure = match cause {
            Cause::Network => suspicions,
            Cause::Clock => clock,
            Cause::Overload => queue,
            _ => {
                format!("{} {}", table.column.heading()[0], row.cells[table.column as usize].figure)
            }
        };
        Some((format!("{node}: {figure}"), diagnosis.confirms(Guess { cause, node })))
    });
    rows.collect()
}

/// Lists the diagnoses and the actions. A link keeps only the `last_guess`, without its time.
fn steps(
    lab: &Lab,
    record: &IncidentRecord,
    last_guess: Option<Guess>,
    diagnosis: &Diagnosis,
) -> Vec<String> {
    let describe = |guess: Guess| {
        let cause = guess.describe();
        if diagnosis.confirms(guess) {
            text!("Right diagnosis: {cause}")
        } else {
            text!("Wrong diagnosis: {cause}")
        }
    };
    let guesses = record.guesses.iter().map(|(at, guess)| (*at, describe(*guess)));
    let actions =
        own_changes(lab).into_iter().map(|change| (change.at, capitalised(&change.label())));
    let mut steps: Vec<(Instant, String)> = guesses.chain(actions).collect();
    sort_by_key(&mut steps, |(at, _)| *at);
    let timed = steps.iter().map(|(at, step)| format!("{} s · {step}", at.as_us() / 1_000_000));
    last_guess
        .filter(|_| record.guesses.is_empty())
        .map(describe)
        .into_iter()
        .chain(timed)
        .collect()
}

fn remarks(
    lab: &Lab,
    at_takeover: &Lab,
    challenge: &Challenge,
    grading: &ChallengeGrade,
) -> Vec<String> {
    let commands = || lab.commands().iter().map(|(_, command)| command);
    let solution = || challenge.solution.iter().map(|event| &event.command);
    let mut remarks = Vec::new();
    let mut wiped = lab.members();
    wiped.retain(|node| {
        let is_its_wipe = |command: &Command| *command == Command::Wipe(*node);
        commands().any(is_its_wipe) && !solution().any(is_its_wipe)
    });
    if !wiped.is_empty() {
        remarks.push(text!(
            "There was no need to wipe {nodes}. A wipe cannot be undone, and leaves keys with fewer replicas.",
            nodes = list(&wiped)
        ));
    }
    let former_r = at_takeover.cluster().quorum().r();
    let raises_r =
        |command: &Command| matches!(command, Command::Quorum { r, .. } if *r > former_r);
    let repairs = |command: &Command| matches!(command, Command::Settings(_));
    if grading.passed()
        && solution().any(raises_r)
        && commands().any(raises_r)
        && commands().any(repairs)
    {
        remarks.push(text!("Good practice: you protected the reads with a larger R, and also repaired the data.").to_owned());
    }
    remarks
}

fn still_open(lab: &Lab, at_takeover: &Lab) -> Vec<String> {
    let cluster = lab.cluster();
    let backlog = lagging_nodes(lab).iter().map(|figures| figures.stale_copies).sum();
    let counts = [
        (Figure::NodesDown, lab.members_down().len() as u64),
        (Figure::Backlog, backlog),
        (Figure::LostWrites, Harm::of(lab).lost),
    ];
    let counts = counts.iter().filter(|(_, count)| *count > 0);
    let mut open: Vec<String> =
        counts.map(|(figure, count)| figure.describe_value(*count as f64, lab)).collect();
    if !cluster.cuts().is_empty() {
        open.push(text!("The network is still faulty").to_owned());
    }
    for state in &lab.frame(&Focus::default()).nodes {
        let faults =
            [(Cause::Overload, state.up && state.is_slow()), (Cause::Clock, state.skew_us != 0)];
        let present = faults.into_iter().filter(|(_, is_present)| *is_present);
        open.extend(present.map(|(cause, _)| Guess { cause, node: state.id }.describe()));
    }
    let off = Mechanism::REPAIRS.iter().filter(|repair| !repair.is_on(cluster.settings()));
    let off: Vec<&str> = off.map(|repair| repair.title()).collect();
    if !off.is_empty() {
        open.push(text!("Repairs that are off: {repairs}", repairs = off.join(", ")));
    }
    let quorum = cluster.quorum();
    if quorum != at_takeover.cluster().quorum() {
        open.push(text!(
            "Your change to R = {r}, W = {w} is still in force",
            r = quorum.r(),
            w = quorum.w()
        ));
    }
    let slos = lab.slos(Timescale::Compressed).objectives;
    let firing = slos.iter().filter(|status| status.state != Severity::Fine);
    open.extend(firing.map(|status| {
        let name = indicator_name(status.objective.indicator);
        match calm_seconds(lab, status) {
            Some(seconds) => {
                text!("An alert has yet to clear, after {seconds} good seconds: {name}")
            }
            None => text!("An alert still fires: {name}"),
        }
    }));
    open
}
