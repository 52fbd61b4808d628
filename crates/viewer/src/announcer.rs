//! What a screen reader hears under traffic: each action, and once its settled result.

use ringside_lab::Lab;
use ringside_lab::story::Picture;

use crate::model::{ViewFrame, ViewModel};

/// The real time that a change gets to take effect, in milliseconds.
const SETTLE_MS: f64 = 5_000.0;

/// Chooses the announcements while [the caption is busy](ViewModel::is_caption_busy).
#[derive(Debug, Default)]
pub struct Announcer {
    command_count: Option<usize>,
    picture: Option<Picture>,
    awaited: Option<Awaited>,
}

/// The result that has not been announced yet.
#[derive(Clone, Copy, Debug)]
enum Awaited {
    Answer,
    Finding { from_ms: f64 },
}

impl Announcer {
    /// Takes each view model with the real time, and returns what there is to announce.
    pub fn update(&mut self, model: &ViewModel, lab: &Lab, now_ms: f64) -> Option<String> {
        let count = lab.commands().len();
        let known = self.command_count.replace(count).unwrap_or(count);
        let picture = model.layout.picture();
        let is_new_picture = self.picture.replace(picture) != Some(picture);
        if !model.is_caption_busy() {
            self.awaited = None;
            return None;
        }
        if count > known {
            let mut commands = lab.commands()[known..].iter();
            self.awaited = Some(if commands.any(|(_, command)| command.request().is_some()) {
                Awaited::Answer
            } else {
                Awaited::Finding { from_ms: now_ms + SETTLE_MS }
            });
            let snapshot = &model.snapshot;
            let is_of_store = model.layout.shows_all_keys();
            let caption = if is_of_store { &snapshot.caption } else { &snapshot.ring.caption };
            return Some(caption.headline.clone());
        }
        if is_new_picture {
            self.awaited.get_or_insert(Awaited::Finding { from_ms: now_ms + SETTLE_MS / 5.0 });
        }
        self.awaited.take_if(|awaited| awaited.is_settled(model, now_ms))?;
        Some(model.caption.to_string())
    }
}

impl Awaited {
    fn is_settled(self, model: &ViewModel, now_ms: f64) -> bool {
        let snapshot = &model.snapshot;
        match self {
            Self::Answer => snapshot.ring.answer.as_ref().is_none_or(|answer| !answer.is_waiting),
            Self::Finding { from_ms } => {
                let phase = match &snapshot.view_frame {
                    ViewFrame::Strips(chart) => chart.compared_phases()[0],
                    _ => None,
                };
                now_ms >= from_ms
                    && phase.is_none_or(|phase| phase.is_measured() && !phase.is_brief())
            }
        }
    }
}
