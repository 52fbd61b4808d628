//! A second window for the projector, which shows the run of the first window without any controls.
//!
//! Whenever a command changes the run, the first window sends the whole run as a link. Between commands it sends only
//! its position in the run, because the same commands give the same run in both windows. It also sends the view and
//! the text to show.
//!
//! Each message between the windows is a list of strings, the first of which names its kind. The second window sends
//! `hello` and `bye`. The first window sends `run`, `time` (its position), `view` and `slide`. A *slide* is the text
//! that the second window shows: a caption, or a lesson's question.

pub use crate::message::WindowMessage;

use ringside_lab::{Command, Instant, Lab};
use ringside_language::text;

use super::{Feature, Snapshot};
use crate::effect::Effect;
use crate::environment::Deadline;
use crate::guide::{ShownCaption, Slide};
use crate::session::{Arrival, Change, Goal, Replay, Run, Session};
use crate::state::embedding::Embedding;
use crate::state::history::Origin;
use crate::state::view_params::{Position, ViewParams};

/// The feature that keeps two windows in step.
#[derive(Debug, Default)]
pub struct SecondWindow {
    /// The data that was last sent to the second window, or `None` if this window has no second window.
    sent: Option<Sent>,
}

/// The data that was last sent, so that only changes are sent again. A field is `None` if it still has to be sent.
#[derive(Debug, Default)]
struct Sent {
    /// A cheap fingerprint of the run: the number of its commands, and the last command with its time. The inner
    /// `Option` is `None` if the run has no commands.
    run_fingerprint: Option<(usize, Option<(Instant, Command)>)>,
    position: Option<Position>,
    view_and_slide: Option<(ViewParams, Slide)>,
}

impl SecondWindow {
    /// Handles a message from the other window.
    fn receive(&mut self, session: &mut Session, texts: &[String]) {
        let Some((kind, texts)) = texts.split_first() else { return };
        let is_second_window = session.embedding() == Some(Embedding::SecondWindow);
        match (kind.as_str(), texts) {
            ("hello", _) if !is_second_window => self.sent = Some(Sent::default()),
            ("bye", _) if !is_second_window => self.sent = None,
            _ if !is_second_window => {}
            ("run", [link]) => {
                if let Ok((lab, until)) = Lab::open_link(link) {
                    let replay = Replay { until, position: None, then_play: false };
                    session.replace_run(Run::new(lab, Origin::Link), Some(replay));
                }
            }
            ("time", [at_us, entry_count]) => {
                if let (Ok(at_us), Ok(entry_count)) = (at_us.parse(), entry_count.parse()) {
                    go_to(session, Position { at: Instant::from_us(at_us), entry_count });
                }
            }
            ("view", [params]) => session.apply_view_params(ViewParams::parse(params)),
            ("slide", _) => session.guide.mirror(Slide::read(texts)),
            _ => {}
        }
    }

    /// Sends the run if a command has changed it, and the position if it has changed.
    fn send_run(&mut self, session: &mut Session) {
        let Some(sent) = &mut self.sent else { return };
        let commands = session.lab().commands();
        let run_fingerprint = Some((commands.len(), commands.last().cloned()));
        if sent.run_fingerprint != run_fingerprint {
            // `whole_link` encodes the run with all its commands, including those after the current moment.
            let Ok(link) = session.run.timeline.whole_link() else { return };
            post_to_window(session, "run", vec![link]);
            *sent = Sent { run_fingerprint, position: None, view_and_slide: None };
        }
        let position = session.run.position();
        if sent.position.replace(position) != Some(position) {
            post_to_window(
                session,
                "time",
                vec![position.at.as_us().to_string(), position.entry_count.to_string()],
            );
        }
    }
}

impl Feature for SecondWindow {
    type Message = WindowMessage;

    fn handle(&mut self, session: &mut Session, message: WindowMessage) {
        match message {
            WindowMessage::Open => {
                let url = format!(
                    "{}{}",
                    session.environment.app_url,
                    Embedding::SecondWindow.url_parameters()
                );
                session.emit(Effect::OpenSecondWindow(url));
                self.sent = Some(Sent::default());
            }
            WindowMessage::Blocked => {
                self.sent = None;
                session.refuse(text!("The browser has blocked the second window."));
            }
            WindowMessage::RequestRun => post_to_window(session, "hello", Vec::new()),
            WindowMessage::Closing => post_to_window(session, "bye", Vec::new()),
            WindowMessage::Received(texts) => self.receive(session, &texts),
        }
    }

    fn on_change(&mut self, _session: &mut Session, change: Change) {
        if let Some(sent) = &mut self.sent
            && change != Change::Seek
        {
            sent.run_fingerprint = None;
        }
    }

    fn work(&mut self, session: &mut Session, _deadline: &Deadline) {
        self.send_run(session);
    }

    fn show(&mut self, session: &mut Session, snapshot: &mut Snapshot) {
        self.send_run(session);
        snapshot.has_second_window = self.sent.is_some();
        session.has_second_window = snapshot.has_second_window;
    }

    fn on_caption(&mut self, session: &mut Session, caption: &ShownCaption) {
        let Some(sent) = &mut self.sent else { return };
        let view_and_slide = (session.view_params(), Slide::of(caption));
        if sent.view_and_slide.as_ref() != Some(&view_and_slide) {
            post_to_window(session, "view", vec![view_and_slide.0.append_to("")]);
            post_to_window(session, "slide", view_and_slide.1.to_texts());
            sent.view_and_slide = Some(view_and_slide);
        }
    }
}

/// Sends a message of this kind to the other window.
fn post_to_window(session: &mut Session, kind: &str, mut texts: Vec<String>) {
    texts.insert(0, kind.to_owned());
    session.emit(Effect::PostToWindow(texts));
}

/// Moves the run of the second window to a position that the first window has sent.
fn go_to(session: &mut Session, position: Position) {
    if position.at < session.run.timeline.now() {
        session.seek(Goal::Moment(position.at), Arrival::DoNothing);
    }
    // Finish the seek, and pause.
    session.pause_for_user();
    let timeline = &mut session.run.timeline;
    timeline.advance_to(position.at);
    // Several events can happen at the same instant, and `advance_to` runs all of them. If the first window stopped
    // between two of them, go to that exact journal entry.
    if timeline.lab().entries_written() != position.entry_count {
        timeline.restore(position.at, position.entry_count);
    }
}
