//! Opens and closes views, panels and dialogs, and loads the code that they need.
//!
//! A `Chunk` is a piece of the app's code that is downloaded on demand. A `Disclosure` is a collapsible section. A
//! *family* is a group of network messages, such as gossip. *Stage* is the display mode for projectors.

use ringside_lab::story::Picture;
use ringside_lab::views::ring::ranges::last_member_change;

use super::Session;
use crate::chunk::Chunk;
use crate::message::LayoutMessage;
use crate::state::disclosures::Disclosure;
use crate::state::embedding::Embedding;
use crate::state::layout::{ChartChooser, CompareTable, SettingsGroup, SidePanel};
use crate::state::open_panel::OpenPanel;
use crate::state::place::Step;
use crate::state::storage::StorageKey;
use crate::state::view::ViewKind;

impl Session {
    pub(super) fn handle_layout(&mut self, message: LayoutMessage) {
        if matches!(message, LayoutMessage::ShowView(_) | LayoutMessage::ShowPicture(_)) {
            self.dismiss_result();
        }
        match message {
            LayoutMessage::ShowView(view) => self.show_picture(self.layout.picture_of(view)),
            LayoutMessage::ShowPicture(picture) => self.choose_picture(picture),
            // The script gives the plot away, so the class sees it only among all controls.
            LayoutMessage::ShowPanel(Some(SidePanel::Script)) => {
                self.open_all_controls();
                self.show_panel(Some(SidePanel::Script));
            }
            // The worst case on the ring has no button that closes it.
            LayoutMessage::ShowPanel(Some(SidePanel::Overlap)) if self.is_overlap_on_ring() => {
                self.show_panel(None);
            }
            LayoutMessage::ShowPanel(panel) => self.show_panel(panel),
            LayoutMessage::ShowSettings(group) => self.show_settings(group),
            LayoutMessage::ShowMechanism(group) => {
                self.layout.disclosures = self.layout.disclosures.with_only(group);
                self.show_settings(Some(SettingsGroup::Mechanisms));
            }
            LayoutMessage::ShowDialog(dialog) => self.layout.dialog = dialog,
            LayoutMessage::ShowTable(table) => {
                self.layout.compare_table = Some(table);
                self.layout.panel.take_if(|panel| *panel == SidePanel::Details);
            }
            LayoutMessage::Survive(fault, is_ticked) => {
                self.layout.survival = self.layout.survival.with(fault, is_ticked);
            }
            LayoutMessage::ToggleDisclosure(disclosure) => self.toggle_disclosure(disclosure),
            LayoutMessage::SetTabs(style) => self.layout.tabs = style,
            LayoutMessage::ToggleStage => self.set_stage(!self.stage().is_on()),
            LayoutMessage::ShowAllControls(true) => self.open_all_controls(),
            LayoutMessage::ShowAllControls(false) => self.close_all_controls(),
            LayoutMessage::SetTheme(theme) => {
                self.layout.theme = theme;
                self.save_in_browser(StorageKey::Theme, theme.name());
            }
            LayoutMessage::SetKeySettings(key_settings) => {
                self.layout.key_settings = key_settings;
                self.save_in_browser(StorageKey::KeySettings, key_settings.encode());
            }
            LayoutMessage::SetTimescale(timescale) => self.layout.timescale = timescale,
            LayoutMessage::SetCurveTime(time_ms) => self.layout.selected_curve_time_ms = time_ms,
            LayoutMessage::ShowReviewPage(page) => self.layout.review_page = page,
            LayoutMessage::SetChartSpan(span) => self.layout.chart_span = span,
            LayoutMessage::SetPercentile(percentile) => self.layout.percentile = Some(percentile),
        }
    }

    fn choose_picture(&mut self, picture: Picture) {
        if ViewKind::of(picture) == ViewKind::Staleness {
            self.layout.choose_chart(picture, ChartChooser::User);
        }
        if !self.guide.is_in_incident() {
            self.show_picture(picture);
        }
    }

    /// Like [`Self::show_picture`], with the view's usual picture.
    pub(crate) fn show_view(&mut self, view: ViewKind) {
        self.show_picture(self.usual_picture(view));
    }

    /// Opens a picture that the user has chosen, and stores the choice for the next visit. If the guide is in control,
    /// it waits.
    pub(super) fn show_picture(&mut self, picture: Picture) {
        if picture != self.layout.picture() && self.guide.is_in_control() {
            if self.guide.pauses_in_other_views() {
                self.interrupt_guide();
            } else {
                self.suspend_guide();
            }
        }
        self.set_picture(picture);
        let view = ViewKind::of(picture);
        self.layout.chosen_view = view;
        // The next visit has no traffic, on which "All keys" and the choice of a chart depend.
        let name = if picture == Picture::Ranges { picture.name() } else { view.name() };
        self.save_in_browser(StorageKey::View, name);
    }

    /// Returns the picture in which the app opens a view by itself: the ring shows one key, and Staleness its last chart.
    pub(crate) fn usual_picture(&self, view: ViewKind) -> Picture {
        if view == ViewKind::Ring { Picture::OneKey } else { self.layout.picture_of(view) }
    }

    /// Opens a picture without storing it as the user's choice. Closes any panel that belongs to the previous picture.
    pub(crate) fn set_picture(&mut self, picture: Picture) {
        if let Some(before_why) = &mut self.layout.before_why {
            before_why.picture = picture;
        }
        let is_other_view = ViewKind::of(picture) != self.layout.view();
        // The charts share their panel.
        if is_other_view || (picture != self.layout.picture() && !self.layout.shows_charts()) {
            if matches!(
                self.layout.panel,
                Some(SidePanel::Details | SidePanel::Measurements | SidePanel::Why)
            ) {
                self.show_panel(None);
            }
            self.selection.is_key_marked = false;
        }
        self.selection.menu.take_if(|_| is_other_view);
        self.layout.open(picture);
    }

    /// Whether the details of the open view are shown.
    pub(crate) fn shows_details(&self) -> bool {
        self.layout.panel == Some(SidePanel::Details)
    }

    /// Opens `panel` in place of the open panel, or closes the open panel if `panel` is `None`.
    pub(crate) fn show_panel(&mut self, panel: Option<SidePanel>) {
        if panel != Some(SidePanel::Why)
            && let Some(before_why) = self.layout.before_why.take()
        {
            self.selection.is_following = before_why.was_following;
            // The Details panel belongs to the Messages view, so that view stays open for it.
            if panel != Some(SidePanel::Details) {
                self.layout.open(before_why.picture);
            }
        }
        self.layout.panel = panel;
        // The app saves the open disclosures for the next visit, but not the open panel. So save the state of the
        // mechanisms as a disclosure, which makes them reopen at the next visit.
        let shows_mechanisms = self.layout.shows_mechanisms();
        if self.layout.disclosures.is_open(Disclosure::Mechanisms) != shows_mechanisms {
            self.toggle_disclosure(Disclosure::Mechanisms);
        }
        self.selection.menu = None;
        self.selection.inspected = None;
    }

    /// Returns the open panel, with the choice that decides its contents.
    pub(crate) fn shown_panel(&self) -> Option<OpenPanel> {
        Some(match self.layout.panel? {
            SidePanel::Node => OpenPanel::Node(self.selection.inspected?),
            SidePanel::Settings => OpenPanel::Settings(self.layout.settings_group),
            SidePanel::Log => OpenPanel::Log(self.selection.log_filter.clone()),
            other => OpenPanel::Other(other),
        })
    }

    /// Opens a panel that an address names.
    pub(crate) fn open_panel(&mut self, panel: &OpenPanel) {
        match panel {
            OpenPanel::Node(node) => {
                self.show_panel(Some(SidePanel::Node));
                self.selection.inspected = Some(*node);
            }
            OpenPanel::Settings(group) => self.show_settings(*group),
            OpenPanel::Log(filter) => {
                self.show_panel(Some(SidePanel::Log));
                self.selection.log_filter = filter.clone();
            }
            OpenPanel::Other(panel) => self.show_panel(Some(*panel)),
        }
    }

    pub(crate) fn show_settings(&mut self, group: Option<SettingsGroup>) {
        self.layout.settings_group = group;
        self.show_panel(Some(SidePanel::Settings));
    }

    fn toggle_disclosure(&mut self, disclosure: Disclosure) {
        self.layout.disclosures = self.layout.disclosures.toggled(disclosure);
        self.save_in_browser(StorageKey::Disclosures, &self.layout.disclosures.encode());
    }

    /// Closes the card "Why?" if it is open, and returns to the view from which it was opened.
    pub(crate) fn close_why_card(&mut self) {
        if self.layout.panel == Some(SidePanel::Why) {
            self.show_panel(None);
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

    /// Whether Compare is open, and shows its measured table.
    pub(crate) fn shows_measured_table(&self) -> bool {
        self.layout.view() == ViewKind::Compare
            && self.guide.compare_table(self.layout.compare_table) == CompareTable::Measured
    }

    /// Whether the open view or panel shows the detailed measurements of staleness.
    pub(crate) fn shows_measurements(&self) -> bool {
        match (self.layout.picture(), self.layout.panel) {
            (Picture::Compare, _) => !self.shows_measured_table(),
            (Picture::AfterWrite, _) | (_, Some(SidePanel::Measurements)) => true,
            _ => false,
        }
    }
}
