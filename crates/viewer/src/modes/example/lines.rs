//! Playback of a typed example: which line is shown, which answers are hidden, and how a line is played.
//!
//! A typed example is a script that the user types, with lines such as `Ann reads x`.
//!
//! A step is a line that does something, such as a request or a crash, with its start and end in virtual time. Steps
//! that are joined by `meanwhile` have the same start. An answer is the result of a request or of a `show` line. A
//! question is a step that ends in `?`. Its answer is hidden until the user reveals it, so that students can guess.
//! `Answer::at` is the time at which the request or the `show` line starts, and `Answer::ended_at` is when it ends.
//!
//! The *guide* (`session.guide`) is the part of the session that leads the user through a run, here through an example.

use ringside_lab::answers::{Answer, Recorder, Report, Status};
use ringside_lab::format::{capitalised, client_text, shortened};
use ringside_lab::views::ring::Caption;
use ringside_lab::{ClientId, Command, Duration, Instant, MessageKind, Operation, RequestId};
use ringside_language::text;
use ringside_sorted::SortedSet;
use ringside_teaching::example::{
    Example, ExampleStep, Expectation, Script, statement_without_answer,
};

use super::narrator::Narrator;
use super::{ExampleFrame, LineAnswer, OpenQuestions};
use crate::environment::Deadline;
use crate::format;
use crate::model::Snapshot;
use crate::session::{FollowUp, Session};
use crate::state::place;
use crate::state::step_row::{NextStep, StepRow};
use crate::state::view::ViewKind;

/// The maximum number of requests that the message diagram shows together.
const MAX_SHOWN_REQUESTS: usize = 3;
/// The virtual microseconds that pass in each real millisecond while a message is in flight. A message in an example
/// has a latency of 200 microseconds, so it takes two thirds of a second on screen.
const VIRTUAL_US_PER_REAL_MS: f64 = 0.3;
/// The maximum real time that counts for one animation frame, in milliseconds, so that a stall does not skip ahead.
const MAX_FRAME_MS: f64 = 100.0;

/// Plays the lines of an example, and holds their answers.
pub(super) struct LinePlayer {
    steps: Vec<ExampleStep>,
    /// The time at which the setup lines, such as `x = v0`, have taken effect.
    setup_end: Instant,
    answers: Vec<Answer>,
    /// What the `sync`, `join` and `leave` lines do.
    reports: Vec<Report>,
    expectations: Vec<Expectation>,
    narrator: Narrator,
    /// The lines with an everyday wording, in the form of the manual.
    readings: Vec<(u32, String)>,
    /// The key to select before any request has run: the key of the first answer, or else the first key with a
    /// starting value.
    first_key: Option<String>,
    /// The index of the step that is shown, or `None` before the first step.
    current_index: Option<usize>,
    /// The start times of the steps whose hidden answers have been revealed.
    revealed_starts: Vec<Instant>,
    /// Whether all answers are shown for the moment, so that a picture can be saved with them.
    shows_all_answers: bool,
    /// The time at which playback stops, if only one line is being played.
    stop_at: Option<Instant>,
    /// The real time of the previous animation frame, in milliseconds. It is `None` when playback has just begun.
    last_frame_ms: Option<f64>,
}

/// Returns the last instant before a step's commands run.
const fn just_before(step: &ExampleStep) -> Instant {
    Instant::from_us(step.start.as_us().saturating_sub(1))
}

impl LinePlayer {
    pub(super) fn new(script: &Script, example: Example) -> Self {
        let Example { scenario, steps, actions_begin_at: setup_end, .. } = example;
        let preloaded_key = scenario.events.iter().find_map(|event| match &event.command {
            Command::Preload { key, .. } => Some(key.clone()),
            _ => None,
        });
        // Within `in_texts`, texts use the example's names for nodes and people.
        let (mut answers, reports) = scenario.names.clone().in_texts(|| {
            let Ok((recorder, lab)) = Recorder::of_whole_run(scenario) else {
                unreachable!("an example's scenario was validated when it was compiled");
            };
            (recorder.answers(&lab), recorder.reports(&lab))
        });
        let expectations = script.review(&mut answers);
        let first_key = answers.first().map(|answer| answer.key.clone()).or(preloaded_key);
        Self {
            steps,
            setup_end,
            answers,
            reports,
            expectations,
            readings: script.readings(),
            narrator: Narrator::new(script.narration().clone()),
            first_key,
            current_index: None,
            revealed_starts: Vec::new(),
            shows_all_answers: false,
            stop_at: None,
            last_frame_ms: None,
        }
    }

    /// Returns the line to show when an example is first opened: the last line that has an answer and comes before any
    /// question. If there is no such line, returns the line of the first question. If there is no question either,
    /// returns `u32::MAX`, which means the end of the example.
    pub(super) fn initial_line(&self) -> u32 {
        let question_line =
            self.steps.iter().find(|step| step.is_question).map_or(u32::MAX, |step| step.line);
        let answer_lines = self.answers.iter().filter_map(|answer| answer.line);
        answer_lines.filter(|line| *line < question_line).max().unwrap_or(question_line)
    }

    /// Whether the answers of the steps that begin at `start` are hidden. They are if any of these steps is a question
    /// that has not been revealed, unless all answers are shown.
    fn is_hidden(&self, start: Instant) -> bool {
        !self.shows_all_answers && self.has_unrevealed_question(start)
    }

    /// Whether any of the steps that begin at `start` is a question that has not been revealed.
    fn has_unrevealed_question(&self, start: Instant) -> bool {
        let mut simultaneous_steps = self.steps
            [self.steps.partition_point(|step| step.start < start)..]
            .iter()
            .take_while(|step| step.start == start);
        simultaneous_steps.any(|step| step.is_question) && !self.revealed_starts.contains(&start)
    }

    fn current_step(&self) -> Option<&ExampleStep> {
        self.steps.get(self.current_index?)
    }

    fn answer_of(&self, step: &ExampleStep) -> Option<&Answer> {
        self.answers.iter().find(|answer| answer.line == Some(step.line))
    }

    /// Seeks to the end of a line's step, or to just before the step if its answer is hidden. For a line without a
    /// step, such as a comment, the closest earlier step is used.
    pub(super) fn move_to(&mut self, session: &mut Session, line: u32) {
        self.current_index = self.steps.partition_point(|step| step.line <= line).checked_sub(1);
        let moment = self.current_step().map_or(self.setup_end, |step| {
            if self.is_hidden(step.start) { just_before(step) } else { step.end }
        });
        session.jump_in_script(moment, FollowUp::DoNothing);
        self.update_selection(session, line);
    }

    /// Returns to a place. If the run already stands in that line, the moment and the selection stay.
    pub(super) fn resume(&mut self, session: &mut Session, place: place::ExampleStep) {
        let count = self.steps.partition_point(|step| step.line <= place.line);
        self.current_index = count.checked_sub(1);
        if session.run.has_begun() && !session.selection.is_following {
            self.narrator.keep_view(self.line_for_view(place.line));
        }
        let Some(start) = self.current_step().map(|step| step.start) else {
            return self.move_to(session, place.line);
        };
        if place.is_presenting {
            self.revealed_starts.extend(
                self.steps.iter().map(|step| step.start).filter(|earlier| *earlier < start),
            );
        }
        self.revealed_starts.extend(place.slide.filter(|slide| *slide > 0).map(|_| start));
        let now = session.lab().now();
        let is_in_line = session.run.has_begun()
            && start <= now
            && !self.steps.iter().any(|step| start < step.start && step.start <= now);
        if !is_in_line || self.is_hidden(start) {
            return self.move_to(session, place.line);
        }
        let selection = session.selection.clone();
        self.update_selection(session, place.line);
        // A link from the command line selects nothing.
        if !selection.is_following {
            session.selection = selection;
        }
    }

    /// Shows the answers of all questions, or hides the unrevealed answers again. `line` is the current line.
    pub(super) fn show_all_answers(&mut self, session: &mut Session, line: u32, is_on: bool) {
        self.shows_all_answers = is_on;
        self.move_to(session, line);
    }

    /// Returns the line whose view is shown at a line. The opening state has the view of the first step.
    fn line_for_view(&self, line: u32) -> u32 {
        line.max(self.steps.first().map_or(u32::MAX, |step| step.line))
    }

    /// Tells the session which line, key and requests are shown.
    fn update_selection(&mut self, session: &mut Session, line: u32) {
        self.narrator.show_view(session, self.line_for_view(line));
        let now = session.lab().now();
        let answers_so_far =
            &self.answers[..self.answers.partition_point(|answer| answer.at <= now)];
        let line_answer = self.current_step().and_then(|step| self.answer_of(step));
        let key = line_answer
            .or(answers_so_far.last())
            .map(|answer| &answer.key)
            .or(self.first_key.as_ref());
        let key_answers = answers_so_far
            .iter()
            .rev()
            .filter(|answer| Some(&answer.key) == key && !self.is_hidden(answer.at));
        // Show the latest requests for this key, up to `MAX_SHOWN_REQUESTS`. If that many are shown, the oldest must be
        // a write, so that the diagram still shows a write after many reads have followed it.
        let mut requests: Vec<RequestId> = Vec::new();
        for result in key_answers.filter_map(Answer::request_result) {
            let is_last_slot = requests.len() + 1 == MAX_SHOWN_REQUESTS;
            if requests.len() < MAX_SHOWN_REQUESTS
                && (!is_last_slot || result.operation != Operation::Get)
            {
                requests.insert(0, result.request);
            }
        }
        let hidden_requests = key.map(|key| self.hidden_requests(key, &requests, now));
        // The example chooses the key, so stop the app from selecting operations and their keys automatically.
        session.selection.stop_following();
        if let Some(key) = key {
            session.selection.key.clone_from(key);
        }
        session.selection.operation = line_answer
            .filter(|answer| answer.at <= now)
            .and_then(Answer::request_result)
            .map(|result| result.request);
        if session.selection.operation.is_none() {
            // Also keep the app from falling back to the latest operation.
            session.dismiss_operation();
        }
        session.guide.show_line(line, Some(requests.into()));
        let is_revealed =
            self.current_step().is_some_and(|step| self.revealed_starts.contains(&step.start));
        session.guide.show_slide(is_revealed.then_some(1));
        session.guide.set_hidden_requests(hidden_requests.unwrap_or_default());
        session.is_view_model_outdated = true;
    }

    /// Lists the requests for `key` that have hidden answers and start no later than the current step. Each is paired
    /// with the last moment before it starts. `shown` lists the requests in the message diagram, oldest first. If the
    /// diagram is full, requests that are older than all of those are left out.
    fn hidden_requests(
        &self,
        key: &str,
        shown: &[RequestId],
        now: Instant,
    ) -> Vec<(Instant, RequestId)> {
        let until = self.current_step().map_or(now, |step| step.start);
        let answers = self.answers.iter().filter(|answer| answer.key == key && answer.at <= until);
        let requests =
            answers.filter_map(|answer| Some((answer.at, answer.request_result()?.request)));
        requests
            .skip_while(|(_, request)| shown.len() == MAX_SHOWN_REQUESTS && *request != shown[0])
            .filter(|(at, _)| self.is_hidden(*at))
            .map(|(at, request)| (Instant::from_us(at.as_us().saturating_sub(1)), request))
            .collect()
    }

    /// Updates the current line after time has moved, for example because the user dragged the timeline.
    pub(super) fn follow_time(&mut self, session: &mut Session) {
        let now = session.lab().now();
        if !session.is_playing() {
            self.stop_at = None;
            self.last_frame_ms = None;
        }
        let latest_started_index =
            self.steps.partition_point(|step| step.start <= now).checked_sub(1);
        let start = latest_started_index.map(|index| self.steps[index].start);
        // There is nothing to update if the run is paused before a hidden question, or if the latest step that has
        // started is already the current step and is not hidden.
        let is_before_hidden_question = self
            .current_step()
            .is_some_and(|step| now == just_before(step) && self.is_hidden(step.start));
        if is_before_hidden_question
            || (start == self.current_step().map(|step| step.start)
                && start.is_none_or(|start| !self.is_hidden(start)))
        {
            return;
        }
        // Time has moved into a new step, so its answer is on screen. Mark it as revealed, in case it is a question.
        self.revealed_starts.extend(start);
        self.current_index = latest_started_index;
        self.update_selection(session, self.current_step().map_or(0, |step| step.line));
    }

    /// Handles the Next button. If the current answer is hidden, this reveals it. If a line is still playing, this
    /// jumps to the end of that line. Otherwise the next line begins.
    pub(super) fn next(&mut self, session: &mut Session) {
        let now = session.lab().now();
        match self.current_step().cloned() {
            Some(step) if self.is_hidden(step.start) => {
                self.revealed_starts.push(step.start);
                self.play_step(session, &step);
            }
            Some(step) if now < step.end => self.move_to(session, step.line),
            current_step => {
                let next_index = self.steps.partition_point(|step| {
                    current_step.as_ref().is_some_and(|current| step.start <= current.start)
                });
                let Some(start) = self.steps.get(next_index).map(|step| step.start) else { return };
                let mut simultaneous_steps =
                    self.steps[next_index..].iter().take_while(|step| step.start == start);
                // Among steps that start together, make a question the current step, or else the first step.
                let index = next_index
                    + simultaneous_steps.position(|step| step.is_question).unwrap_or_default();
                let step = self.steps[index].clone();
                self.current_index = Some(index);
                if self.is_hidden(start) {
                    self.move_to(session, step.line);
                } else {
                    self.play_step(session, &step);
                }
            }
        }
    }

    /// Seeks to the end of the last line, with all answers revealed.
    pub(super) fn go_to_end(&mut self, session: &mut Session) {
        self.revealed_starts = self.steps.iter().map(|step| step.start).collect();
        self.move_to(session, self.steps.last().map_or(0, |step| step.line));
    }

    /// Seeks to the end of the previous line, and hides the answer of the current line again.
    pub(super) fn previous(&mut self, session: &mut Session) {
        let Some(start) = self.current_step().map(|step| step.start) else { return };
        self.revealed_starts.retain(|revealed| *revealed != start);
        let line =
            self.steps.iter().rev().find(|step| step.start < start).map_or(0, |step| step.line);
        self.move_to(session, line);
    }

    fn play_step(&mut self, session: &mut Session, step: &ExampleStep) {
        let is_animated = !session.has_reduced_motion();
        session
            .jump_in_script(if is_animated { step.start } else { step.end }, FollowUp::DoNothing);
        self.update_selection(session, step.line);
        self.stop_at = Some(step.end);
        self.last_frame_ms = None;
        session.set_playing(is_animated);
    }

    /// Advances time for one animation frame. Time runs slowly while a message is in flight, and otherwise jumps to the
    /// next event.
    ///
    /// If a single line is being played (`stop_at` is set), playback stops at the end of that line. Otherwise it stops
    /// before the next hidden question, or at the end of the example.
    pub(super) fn play_frame(&mut self, session: &mut Session, deadline: &Deadline) {
        let now_ms = session.now_ms();
        let elapsed_ms =
            self.last_frame_ms.replace(now_ms).map(|last_ms| (now_ms - last_ms).min(MAX_FRAME_MS));
        let now = session.lab().now();
        // If playback has only just started at a hidden question, treat that like the Next button.
        if elapsed_ms.is_none()
            && self.current_step().is_some_and(|step| self.is_hidden(step.start))
        {
            return self.next(session);
        }
        let next_hidden_step =
            self.steps.iter().find(|step| step.start > now && self.is_hidden(step.start));
        let end = self.steps.last().map_or(self.setup_end, |step| step.end);
        let stop_at = self.stop_at.or(next_hidden_step.map(just_before)).unwrap_or(end);
        let timeline = &mut session.run.timeline;
        // Call the closure until it returns `true`, or until this frame's computing time is used up.
        deadline.repeat_until(&mut || {
            let lab = timeline.lab();
            let has_message_in_flight = lab.in_flight().any(|message| {
                message.held.is_none()
                    && !matches!(message.kind, MessageKind::Gossip | MessageKind::GossipAnswer)
            });
            let next_time = if has_message_in_flight {
                let advance_us = elapsed_ms.unwrap_or_default()
                    * VIRTUAL_US_PER_REAL_MS
                    * session.speed.tempo.factor();
                lab.now() + Duration::from_us(advance_us.ceil() as u64)
            } else {
                let next_step_start =
                    self.steps.iter().map(|step| step.start).find(|start| *start > lab.now());
                lab.cluster().next_due().into_iter().chain(next_step_start).min().unwrap_or(stop_at)
            };
            timeline.advance_to(next_time.min(stop_at).max(timeline.now()));
            has_message_in_flight || timeline.now() >= stop_at
        });
        if timeline.now() >= stop_at {
            session.set_playing(false);
            if let Some(step) = next_hidden_step.filter(|_| self.stop_at.is_none()) {
                self.move_to(session, step.line);
            }
        }
    }

    /// Adds the answers to `frame`, and gives the line's caption to the guide.
    pub(super) fn fill_frame(
        &self,
        session: &Session,
        snapshot: &mut Snapshot,
        frame: &mut ExampleFrame,
    ) {
        let now = session.lab().now();
        for answer in self.answers.iter().filter(|answer| !frame.is_presenting || answer.at <= now)
        {
            let mut line_answer = LineAnswer {
                line: answer.line.unwrap_or_default(),
                text: answer.summary.clone(),
                values: Vec::new(),
                is_warning: false,
            };
            if self.is_hidden(answer.at) {
                text!("hidden").clone_into(&mut line_answer.text);
            } else if frame.is_presenting && answer.ended_at.is_none_or(|ended| ended > now) {
                text!("waiting").clone_into(&mut line_answer.text);
            } else if let Some(result) = answer.request_result() {
                line_answer.values.clone_from(&result.returned_values);
                line_answer.is_warning = result.status != Status::Ok;
                if let Some(expectation) =
                    self.expectations.iter().find(|other| other.line == line_answer.line)
                {
                    // The sign says the same as the colour.
                    let sign = if expectation.is_met { '✓' } else { '✗' };
                    line_answer.text = format!("{sign} {}", answer.summary);
                    line_answer.values.clear();
                    line_answer.is_warning = !expectation.is_met;
                }
            }
            frame.answers.push(line_answer);
        }
        self.add_reports_and_readings(frame, now);
        frame.is_answer_hidden = self.current_step().is_some_and(|step| self.is_hidden(step.start));
        let current_start = self.current_step().map(|step| step.start);
        let has_later_step = self.steps.last().map(|last| last.start) > current_start;
        let is_under_way = self.current_step().is_some_and(|step| now < step.end);
        frame.has_steps = [current_start.is_some(), has_later_step || is_under_way];
        let has_open_questions = self
            .steps
            .iter()
            .take_while(|step| Some(step.start) <= current_start)
            .any(|step| step.is_question && self.has_unrevealed_question(step.start));
        frame.open_questions = match (has_open_questions, self.shows_all_answers) {
            (false, _) => OpenQuestions::None,
            (true, false) => OpenQuestions::AnswersHidden,
            (true, true) => OpenQuestions::AnswersShown,
        };
        // The captions of the other views do not say what a read has returned, or that a request has failed.
        let has_answer_to_tell = self.current_step().is_some_and(|step| {
            let result = self.answer_of(step).and_then(Answer::request_result);
            step.is_question
                || result.is_some_and(|result| {
                    result.operation == Operation::Get || result.status != Status::Ok
                })
        });
        let has_caption = frame.is_answer_hidden
            || has_answer_to_tell
            || (matches!(session.layout.view(), ViewKind::Messages | ViewKind::Ring)
                && !session.layout.shows_ranges());
        let caption = has_caption.then(|| self.caption(snapshot, frame));
        snapshot.line_caption = caption;
        frame.action_lines = self.steps.iter().map(|step| step.line).collect();
        let mut questions = self.steps.iter().filter(|step| step.is_question);
        let awaits_answer = is_under_way && questions.any(|step| Some(step.start) == current_start);
        snapshot.own_words =
            self.narrator.words(&self.steps, self.current_step()).filter(|_| !awaits_answer);
        snapshot.step_row =
            frame.is_presenting.then(|| self.step_row(&session.run.scenario.title, frame));
    }

    fn step_row(&self, title: &str, frame: &ExampleFrame) -> StepRow {
        let groups = || self.steps.chunk_by(|one, next| one.start == next.start);
        let current_start = self.current_step().map(|step| step.start);
        let [_, has_next] = frame.has_steps;
        StepRow {
            title: title.to_owned(),
            number: groups().filter(|group| Some(group[0].start) <= current_start).count(),
            count: groups().count(),
            next: match (frame.is_answer_hidden, has_next) {
                (true, _) => NextStep::Answer,
                (false, true) => NextStep::Step,
                (false, false) => NextStep::End,
            },
            widest: if self.steps.iter().any(|step| step.is_question) {
                NextStep::Answer
            } else {
                NextStep::End
            },
        }
    }

    fn add_reports_and_readings(&self, frame: &mut ExampleFrame, now: Instant) {
        let plain = |line: u32, text: &String| LineAnswer {
            line,
            text: text.clone(),
            values: Vec::new(),
            is_warning: false,
        };
        let has_ended =
            |line: u32| self.steps.iter().any(|step| step.line == line && step.end <= now);
        let reports =
            self.reports.iter().filter(|report| !frame.is_presenting || has_ended(report.line));
        frame.answers.extend(reports.map(|report| plain(report.line, &report.summary)));
        if frame.is_presenting {
            return;
        }
        let answered: SortedSet<u32> = frame.answers.iter().map(|answer| answer.line).collect();
        for (line, reading) in &self.readings {
            if *line == frame.line {
                let reading = client_text(reading);
                frame.notes.push(text!("Line {line} is read as “{reading}”."));
            }
            if !answered.contains(line) {
                frame.answers.push(plain(*line, reading));
            }
        }
    }

    fn caption(&self, snapshot: &Snapshot, frame: &ExampleFrame) -> Caption {
        let now = snapshot.frame.now;
        let Some(step) = self.current_step() else {
            let quorum = snapshot.frame.quorum;
            let headline = text!(
                "A write waits for {w} of {n} replicas, and a read for {r}.",
                n = quorum.n(),
                r = quorum.r(),
                w = quorum.w()
            );
            let detail = if self.steps.is_empty() {
                text!("Type a request, such as: Ann writes x = v1")
            } else {
                ""
            };
            return Caption::new(headline, detail);
        };
        let Some(answer) = self.answer_of(step) else {
            // Requests from earlier lines may end during this line.
            let ended_answers = self.answers.iter().filter(|answer| {
                answer.at < step.start
                    && answer.ended_at.is_some_and(|ended| (step.start..=now).contains(&ended))
            });
            let report =
                self.reports.iter().find(|report| report.line == step.line && step.end <= now);
            let reason = report.map(|report| report.reason.clone());
            let sentences = reason.into_iter().chain(ended_answers.take(2).map(Answer::sentence));
            return Caption::new(step.sentence.clone(), sentences.collect::<Vec<_>>().join(" "));
        };
        // The Ring view has its own caption, which counts the replicas' votes towards the quorum of one request. Reuse
        // that text if it is about this line's request.
        let is_shown_on_ring = snapshot.ring.answer.as_ref().map(|ring_answer| ring_answer.request)
            == answer.request_result().map(|result| result.request);
        let votes_text = if is_shown_on_ring && answer.request_result().is_some() {
            snapshot.ring.caption.detail.as_str()
        } else {
            ""
        };
        if frame.is_answer_hidden {
            Caption::new(guessing_prompt(answer), guessing_detail(answer, frame, step.line))
        } else if answer.ended_at.is_none_or(|ended| ended > now) {
            // The request is still running, so describe it without its result, as in "Ann writes x = v1".
            Caption::new(format!("{}.", capitalised(&answer.describe_request())), votes_text)
        } else {
            Caption::new(
                answer.sentence(),
                if answer.reason.is_empty() { votes_text } else { &answer.reason },
            )
        }
    }
}

fn guessing_prompt(answer: &Answer) -> String {
    let key = format::short_key(&answer.key);
    let Some(result) = answer.request_result() else {
        return text!("What does each node hold of {key}?");
    };
    let who = format::client_name(ClientId::of(result.request));
    if result.operation == Operation::Get {
        text!("{who} reads {key}. What is the answer?")
    } else {
        text!("{request}. Does it succeed?", request = answer.describe_request())
    }
}

/// Asks for a guess. It quotes a presented line that says more than the prompt, such as `from C`, because the answer
/// depends on that, and a phone has the script below the screen.
fn guessing_detail(answer: &Answer, frame: &ExampleFrame, line: u32) -> String {
    let typed = frame.text.lines().nth(line as usize - 1).map(statement_without_answer);
    let typed = typed.as_deref().unwrap_or_default().trim_end_matches(['?', ' ']);
    if frame.is_presenting_script() && !typed.is_empty() && typed != answer.describe_request() {
        text!("“{line}”: guess first.", line = shortened(typed, 60))
    } else {
        text!("Guess first, and then show the answer.").to_owned()
    }
}
