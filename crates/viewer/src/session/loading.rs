//! Requests the code that the screen needs. A `Chunk` is a piece of the app's code that is downloaded on demand.

use ringside_lab::views::ring::ranges::last_member_change;

use super::Session;
use crate::chunk::{Chunk, Loading};
use crate::effect::Effect;
use crate::state::embedding::Embedding;
use crate::state::layout::SidePanel;
use crate::state::place::Step;

impl Session {
    /// Requests the code of a chunk, unless it is already installed or requested.
    pub(crate) fn load_chunk(&mut self, chunk: Chunk) {
        let state = self.chunks.state(chunk);
        // A failed download marked the URL as saved (see `handle_browser`). Undo that before retrying.
        if chunk == Chunk::Url && state == Some(Loading::Failed) {
            self.url_state.mark_outdated();
        }
        if matches!(state, None | Some(Loading::Failed)) {
            self.chunks.set(chunk, Loading::Requested);
            self.emit(Effect::LoadChunk(chunk));
        }
    }

    /// Requests each required chunk that has never been requested. A failed download is retried only when the user asks
    /// for a retry.
    pub(crate) fn load_required_chunks(&mut self) {
        for required_chunk in self.required_chunks() {
            for chunk in required_chunk.dependencies().iter().chain([&required_chunk]) {
                if self.chunks.state(*chunk).is_none() {
                    self.load_chunk(*chunk);
                }
            }
        }
    }

    /// Lists the chunks that the open view, panel and dialog need, and the chunks to preload.
    fn required_chunks(&self) -> Vec<Chunk> {
        if self.embedding() == Some(Embedding::SecondWindow) {
            return vec![Chunk::SecondWindow];
        }
        let mut chunks = Vec::from_iter(self.lecture.as_ref().map(|_| Chunk::Lecture));
        chunks.extend(self.stage().is_projected.then_some(Chunk::Stage));
        if self.guide.is_in_incident() {
            chunks.extend([Chunk::Incident, Chunk::Url, Chunk::Overlays]);
            return chunks;
        }
        let layout = &self.layout;
        let cover = if self.guide.teach_page().is_some() { Chunk::Teach } else { Chunk::Puzzles };
        chunks.extend(self.guide.is_in_puzzle().then_some(cover));
        chunks.extend(
            matches!(self.guide.awaited_step(), Some(Step::Example(_))).then_some(Chunk::Example),
        );
        if !layout.shows_ring() {
            chunks.push(Chunk::View(layout.view()));
        }
        let has_notes = !self.selection.emphasis.notes.is_empty();
        chunks.extend(has_notes.then_some(Chunk::RingMotion));
        chunks.extend(layout.shows_ranges().then_some(Chunk::Ranges));
        chunks.extend(layout.shows_all_keys().then_some(Chunk::AllKeys));
        chunks.extend(self.selection.menu.map(|_| Chunk::Inspector));
        chunks.extend(self.selection.inspected.map(|_| Chunk::Panel(SidePanel::Node)));
        chunks.extend(last_member_change(self.lab()).map(|_| Chunk::RingMotion));
        // An embedded app shows no other panel.
        if self.embedding().is_some() {
            chunks.push(Chunk::Host);
            return chunks;
        }
        let cluster = self.lab().cluster();
        if cluster.placement().is_some() || cluster.channels().regions.is_some() {
            chunks.push(Chunk::GroupPickers);
        }
        // Once the user has moved the pointer or pressed a key, preload the chunks that are likely to be needed soon.
        if self.has_user_interacted {
            chunks.extend([Chunk::Url, Chunk::Overlays, Chunk::RingMotion]);
        }
        chunks.extend(self.guide.is_in_challenge().then_some(Chunk::ModelCheckingResults));
        if self.guide.lesson().is_some() {
            chunks.extend([
                Chunk::Lessons,
                Chunk::LessonCaption,
                Chunk::Illustration,
                Chunk::RingMotion,
            ]);
        }
        chunks.extend(layout.panel.map(Chunk::Panel));
        chunks.extend(layout.dialog.map(Chunk::Dialog));
        chunks
    }
}
