//! Everything that the screen of an incident shows of the run. Before the review, that is what an operator would see.

use ringside_lab::format::rough_share_of;
use ringside_lab::frame::{Frame, NodeFrame};
use ringside_lab::panels::inspector::{KeyContents, node_contents};
use ringside_lab::story::Picture;
use ringside_lab::views::ring::Caption;
use ringside_lab::views::staleness::present_node_figures;

use ringside_lab::{Command, Focus, Lab, NodeId, Operation};
use ringside_language::{count, text};
use ringside_teaching::lesson::{Challenge, node_tools};

use super::postmortem::Postmortem;
use crate::format;
use crate::model::{ViewFrame, ViewModel};
use crate::state::layout::ReviewPage;
use crate::views::staleness::{chart_on_call, explain_page, page};

/// The number of keys that a node's panel lists.
const LISTED_KEYS: usize = 5;

/// An incident as it is drawn.
#[derive(Debug)]
pub struct IncidentScreen {
    /// The alert, or the result.
    pub caption: Caption,
    /// The open chart.
    pub chart: ViewFrame,
    /// The time of day, and how long the incident still runs.
    pub time: String,
    /// Whether no more time can pass.
    pub is_time_up: bool,
    /// The node that the student has logged in to.
    pub node: Option<Login>,
    /// Whether the student's diagnosis is right, and the answer to it.
    pub diagnosis: Option<(bool, String)>,
    /// Whether the student has named the cause, and all goals are met now.
    pub is_under_control: bool,
    /// The review, once the student has asked for it.
    pub review: Option<Postmortem>,
}

/// What logging in to a node shows.
#[derive(Debug)]
pub struct Login {
    /// The node.
    pub node: NodeId,
    /// Its state, in short phrases.
    pub facts: Vec<String>,
    /// Some keys of its disk, the selected one first.
    pub keys: Vec<KeyContents>,
    /// The tools for it, each with its commands.
    pub tools: Vec<(&'static str, Vec<Command>)>,
    /// A read and a write of the selected key through it.
    pub requests: Vec<(&'static str, Vec<Command>)>,
    /// The outcome of the student's last request.
    pub answer: Option<String>,
}

impl IncidentScreen {
    /// Builds the screen, or returns `None` unless an incident is loaded and its run stands still.
    pub fn of(model: &ViewModel, lab: &Lab) -> Option<Self> {
        let snapshot = &model.snapshot;
        let shown = snapshot
            .lesson
            .as_ref()
            .filter(|shown| !shown.is_grading && snapshot.replay_progress.is_none())?;
        let lesson = shown.lesson.as_ref()?;
        let (challenge, diagnosis) = lesson.incident()?;
        let seconds =
            challenge.ends_at.as_us().saturating_sub(lab.now().as_us()).div_ceil(1_000_000);
        let is_named = shown.position.guess().is_some_and(|guess| diagnosis.confirms(guess));
        let are_goals_met = !shown.goals.is_empty() && shown.goals.iter().all(|goal| goal.is_met);
        let task = match (is_named, are_goals_met) {
            (true, true) => text!("Open the review."),
            (true, false) if seconds == 0 => text!("Time is up. Open the review."),
            (true, false) if !lab.commands().is_empty() => {
                text!("Let time pass to see whether that was enough, or try something else.")
            }
            (true, false) => text!("End the incident: act, and then let time pass."),
            (false, false) if seconds > 0 => text!("Find the cause, and end the incident."),
            (false, _) => text!("Name the cause, and then open the review."),
        };
        let headline = if are_goals_met {
            text!("The goals are met. An alert can outlast the fix.").to_owned()
        } else {
            page(lab)
        };
        let is_new = lab.now().since_start() == challenge.begins_at;
        let detail =
            if is_new { format!("{} {task}", introduce_page(lab)) } else { task.to_owned() };
        let key = &model.selection.key;
        let mut screen = Self {
            caption: Caption::new(headline, detail),
            chart: chart_on_call(lab, &snapshot.frame, model.layout.chart()),
            time: text!("{time}, {seconds} s left", time = wall_clock(lab, 0)),
            is_time_up: seconds == 0,
            node: model
                .selection
                .inspected
                .and_then(|node| login(lab, &snapshot.frame, challenge, node, key)),
            diagnosis: shown.position.guess().and_then(|guess| {
                if is_named {
                    return Some((true, format!("✓ {}.", guess.describe())));
                }
                let evidence = guess.refute(shown.incident.at_takeover.as_ref()?);
                Some((false, format!("✗ {}? {evidence}", guess.describe())))
            }),
            is_under_control: is_named && are_goals_met,
            review: None,
        };
        match shown.grade.as_deref() {
            Some(Ok(grading)) => {
                let chart = match model.review_page() {
                    Some(ReviewPage::Evidence) => Picture::Nodes,
                    Some(_) => Picture::OverTime,
                    None => model.layout.chart(),
                };
                screen.reveal(lab, shown, grading, chart)?;
            }
            Some(Err(error)) => screen.caption.detail = format::capitalised(&error.to_string()),
            None => {}
        }
        Some(screen)
    }
}

/// Explains the alert. Its figure covers a whole minute, so the present share of failures stands beside it.
fn introduce_page(lab: &Lab) -> String {
    let nodes = present_node_figures(lab);
    let requests = nodes.iter().map(|figures| figures.requests).sum();
    match nodes.iter().map(|figures| figures.failed).sum() {
        0 => explain_page().to_owned(),
        failed => {
            text!("Right now, {share} fail.", share = rough_share_of(failed, requests))
                + " "
                + explain_page()
        }
    }
}

/// Words a node's suspicions, its clock and its queue, which only a login shows.
pub(super) fn vital_signs(lab: &Lab, state: &NodeFrame) -> [String; 3] {
    [
        match state.suspects[..] {
            _ if !state.up => text!("down" in "on the ring").to_owned(),
            [] => text!("suspects nobody").to_owned(),
            _ => text!("suspects {nodes}", nodes = format::first_few(&state.suspects, 8)),
        },
        text!("clock {time}", time = wall_clock(lab, state.skew_us)),
        count!(state.queued_messages, "# message waiting", "# messages waiting"),
    ]
}

/// Formats the time on a clock that is wrong by `skew_us`.
fn wall_clock(lab: &Lab, skew_us: i64) -> String {
    let seconds = (lab.now() + lab.cluster().time_of_day()).as_us().saturating_add_signed(skew_us)
        / 1_000_000;
    format!("{:02}:{:02}:{:02}", seconds / 3_600 % 24, seconds / 60 % 60, seconds % 60)
}

fn login(
    lab: &Lab,
    frame: &Frame,
    challenge: &Challenge,
    node: NodeId,
    key: &str,
) -> Option<Login> {
    let state = frame.nodes.get(node.index())?;
    let hints: u32 = state.hints.iter().map(|(_, count)| count).sum();
    let disk = [
        count!(state.key_count, "# key", "# keys"),
        count!(state.tombstone_key_count, "# tombstone", "# tombstones"),
        count!(hints, "keeps # hint for others", "keeps # hints for others"),
    ];
    let facts = [vital_signs(lab, state), disk].concat();
    let mut keys = node_contents(lab, node, key)?.keys;
    keys.truncate(LISTED_KEYS);
    let mut tools = node_tools(node, state.up);
    tools.retain(|(_, commands)| commands.iter().all(|command| challenge.allows(command, 0)));
    let number =
        lab.commands().iter().filter(|(_, command)| matches!(command, Command::Put { .. })).count()
            + 1;
    let through = Some(node);
    let requests = vec![
        (text!("Read" in "button"), vec![Command::Get { key: key.to_owned(), through }]),
        (
            text!("Write" in "button"),
            vec![Command::Put {
                key: key.to_owned(),
                value: format!("test{number}"),
                through,
                ttl: None,
            }],
        ),
    ];
    Some(Login { node, facts, keys, tools, requests, answer: last_answer(lab) })
}

/// Words the student's last request as their client saw it, without any verdict of the observers.
fn last_answer(lab: &Lab) -> Option<String> {
    let request = lab.frame(&Focus::default()).operation?;
    let node = request.client.node()?;
    let outcome = request.outcome?;
    let key = request.key;
    let time = format::measured_duration(outcome.latency);
    let values: Vec<&str> =
        outcome.versions.iter().filter_map(|version| version.value.as_deref()).collect();
    Some(match request.operation {
        _ if !outcome.ok => text!("The request for {key} through {node} failed after {time}."),
        Operation::Get if values.is_empty() => {
            text!("The read of {key} through {node} found nothing in {time}.")
        }
        Operation::Get => text!(
            "The read of {key} through {node} returned {values} in {time}.",
            values = format::joined(&values)
        ),
        _ => text!(
            "The write of {key} = {value} through {node} succeeded in {time}.",
            value = request.value?
        ),
    })
}
