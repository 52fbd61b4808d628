//! The cooperation of an embedded app with its *host*, the web page or slide around it: the run plays only while it can be
//! seen, and the keys of a remote step through it until it has no further step.

pub use crate::message::HostMessage;

use crate::message::Message;
use crate::model::Feature;
use crate::session::Session;
use crate::state::offer::GuideKind;

/// The feature that follows the host.
#[derive(Debug, Default)]
pub struct Host {
    is_hidden: bool,
    /// Whether the run was paused because it was hidden.
    should_resume: bool,
    has_slide_started: bool,
}

impl Feature for Host {
    type Message = HostMessage;

    fn handle(&mut self, session: &mut Session, message: HostMessage) {
        self.is_hidden = matches!(message, HostMessage::Visible(false));
        if !self.is_hidden && std::mem::take(&mut self.should_resume) {
            session.set_playing(true);
        }
        // A slide that waits to fade in counts as visible for the browser, so its story may have played unseen.
        if matches!(message, HostMessage::SlideStarted)
            && !std::mem::replace(&mut self.has_slide_started, true)
        {
            let timeline = &session.run.timeline;
            if matches!(
                session.guide.leading_mode(timeline),
                Some(GuideKind::Story | GuideKind::Opening)
            ) {
                session.post(session.guide.replay_message(timeline));
                session.post(Message::DismissNotice);
            }
        }
    }

    fn update(&mut self, session: &mut Session) {
        if self.is_hidden && session.is_playing() {
            session.set_playing(false);
            self.should_resume = true;
        }
    }
}
