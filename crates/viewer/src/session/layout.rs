//! Opens and closes pictures, panels and dialogs. A `Disclosure` is a collapsible section.

use ringside_lab::story::Picture;

use super::Session;
use crate::message::LayoutMessage;
use crate::state::disclosures::Disclosure;
use crate::state::layout::{ChartChooser, CompareTable, SettingsGroup, SidePanel};
use crate::state::open_panel::OpenPanel;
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
            LayoutMessage::ToggleStage => {
                // The class need not read what the teacher did before.
                self.dismiss_action_notice();
                self.set_stage(!self.stage().is_on());
            }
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
