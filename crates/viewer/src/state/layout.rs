//! The open view, panel and dialog, and the display preferences.

use ringside_lab::slo::Timescale;
use ringside_lab::story::{Percentile, Picture};
use ringside_language::text;
use ringside_planning::compare::Survival;

use super::disclosures::{Disclosure, Disclosures};
use super::key_settings::KeySettings;
use super::storage::{Storage, StorageKey};
use super::theme::Theme;
use super::view::ViewKind;

/// The default for `Layout::selected_curve_time_ms`.
pub(crate) const DEFAULT_CURVE_TIME_MS: f64 = 5.0;

/// The parts of the app that are open, and the display preferences.
#[derive(Clone, Copy, Debug)]
pub struct Layout {
    /// The open picture, from which the open view follows.
    picture: Picture,
    /// The picture that the Ring view shows when it is open.
    ring_picture: Picture,
    /// The chart that the Staleness view shows when it is open.
    chart: Picture,
    /// The view that the user last chose. It differs from the open view if another view was opened by a link, or
    /// by a scenario's story (its guided sequence of steps).
    pub(crate) chosen_view: ViewKind,
    /// The open panel, if any.
    pub panel: Option<SidePanel>,
    /// The group of Settings that is unfolded, if any.
    pub settings_group: Option<SettingsGroup>,
    /// What to return to when the panel "Why?" closes, or `None` while that panel is closed.
    pub(crate) before_why: Option<BeforeWhy>,
    /// The open dialog, if any.
    pub dialog: Option<Dialog>,
    /// The collapsible sections that are open.
    pub disclosures: Disclosures,
    /// Whether SLOs are evaluated over their full time windows, or over windows that are short enough to watch in a
    /// lecture.
    pub timescale: Timescale,
    /// The selected time on the staleness curve, in milliseconds after a write. The app shows the curve's exact value
    /// at this time.
    pub selected_curve_time_ms: f64,
    pub(crate) chart_chooser: ChartChooser,
    /// The time that "Over time" covers.
    pub chart_span: ChartSpan,
    /// The percentile of Waiting that the user or a story has chosen. Until then, it follows the caption.
    pub percentile: Option<Percentile>,
    /// Which page of an incident's review Stage shows.
    pub review_page: ReviewPage,
    /// The table of Compare that the user or an address has chosen.
    pub compare_table: Option<CompareTable>,
    /// The ticked columns of the measured table.
    pub survival: Survival,
    /// How the tabs look where there is room for tiles.
    pub tabs: TabStyle,
    /// The colour theme.
    pub theme: Theme,
    /// Which keyboard shortcuts are on.
    pub key_settings: KeySettings,
}

/// The look of the tabs.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum TabStyle {
    /// A column of miniatures.
    Tiles,
    /// A row of names.
    Row,
}

impl Layout {
    /// Returns the open picture.
    pub const fn picture(&self) -> Picture {
        self.picture
    }

    /// Returns the open view.
    pub const fn view(&self) -> ViewKind {
        ViewKind::of(self.picture)
    }

    /// Returns the picture that a view shows, or would show if the user clicked its tab.
    pub fn picture_of(&self, view: ViewKind) -> Picture {
        match view {
            ViewKind::Ring => self.ring_picture,
            ViewKind::Staleness => self.chart,
            _ => view.pictures().next().expect("each view has a picture"),
        }
    }

    /// Returns the chart of Staleness. An incident shows it without opening that view.
    pub const fn chart(&self) -> Picture {
        self.chart
    }

    /// Opens a picture, with its view.
    pub(crate) fn open(&mut self, picture: Picture) {
        self.picture = picture;
        self.choose_for_its_view(picture);
    }

    /// Makes a picture the one that its view shows, without opening that view.
    pub(crate) fn choose_for_its_view(&mut self, picture: Picture) {
        let view = ViewKind::of(picture);
        match view {
            ViewKind::Ring => self.ring_picture = picture,
            ViewKind::Staleness => self.chart = picture,
            _ => {}
        }
        if view == self.view() {
            self.picture = picture;
        }
    }

    /// Chooses the chart of Staleness, without opening that view.
    pub(crate) fn choose_chart(&mut self, chart: Picture, chooser: ChartChooser) {
        self.chart_chooser = chooser;
        self.choose_for_its_view(chart);
        let has_details = self.has_chart_details();
        self.panel.take_if(|panel| *panel == SidePanel::Measurements && !has_details);
    }

    pub const fn has_chart_details(&self) -> bool {
        !matches!(self.chart, Picture::OneWrite | Picture::Nodes)
    }

    pub(crate) fn shows_charts(&self) -> bool {
        self.view() == ViewKind::Staleness
    }

    pub(crate) const fn shows_one_write(&self) -> bool {
        matches!(self.picture, Picture::OneWrite)
    }

    /// Whether the ring is open, in any of its pictures.
    pub(crate) fn shows_ring(&self) -> bool {
        self.view() == ViewKind::Ring
    }

    pub(crate) const fn shows_one_key(&self) -> bool {
        matches!(self.picture, Picture::OneKey)
    }

    pub const fn shows_ranges(&self) -> bool {
        matches!(self.picture, Picture::Ranges)
    }

    pub const fn shows_all_keys(&self) -> bool {
        matches!(self.picture, Picture::AllKeys)
    }

    /// Whether the outcome of an action leads the caption until the next action, and not only for a few seconds.
    pub(crate) fn keeps_outcome(&self) -> bool {
        self.view().spec().keeps_outcome && !self.shows_all_keys() && !self.shows_ranges()
    }

    /// Turns "All keys" into "One key", because one key has become the subject. "Ranges" stays.
    pub(crate) fn leave_all_keys(&mut self) {
        if self.ring_picture == Picture::AllKeys {
            self.choose_for_its_view(Picture::OneKey);
        }
    }

    /// Whether Settings is open, and shows the mechanisms.
    pub fn shows_mechanisms(&self) -> bool {
        self.panel == Some(SidePanel::Settings)
            && self.settings_group == Some(SettingsGroup::Mechanisms)
    }

    /// Creates the layout from the preferences of earlier visits. Without a stored theme, the system's theme is used.
    pub(crate) fn new(storage: &Storage, prefers_dark: bool) -> Self {
        let stored_name = storage.get(StorageKey::View).unwrap_or_default();
        let picture = Picture::find(stored_name, Picture::OverTime).unwrap_or_default();
        let disclosures = storage.get(StorageKey::Disclosures).map_or_default(Disclosures::read);
        let shows_mechanisms = disclosures.is_open(Disclosure::Mechanisms);
        let system_theme = if prefers_dark { Theme::Dark } else { Theme::Light };
        Self {
            picture,
            ring_picture: if picture == Picture::Ranges { picture } else { Picture::OneKey },
            chart: Picture::OverTime,
            chosen_view: ViewKind::of(picture),
            panel: shows_mechanisms.then_some(SidePanel::Settings),
            settings_group: Some(if shows_mechanisms {
                SettingsGroup::Mechanisms
            } else {
                SettingsGroup::Cluster
            }),
            before_why: None,
            dialog: None,
            disclosures,
            timescale: Timescale::default(),
            selected_curve_time_ms: DEFAULT_CURVE_TIME_MS,
            chart_chooser: ChartChooser::Traffic,
            chart_span: ChartSpan::LastMinute,
            percentile: None,
            review_page: ReviewPage::Evidence,
            compare_table: None,
            survival: Survival::default(),
            tabs: TabStyle::Tiles,
            theme: storage.get(StorageKey::Theme).and_then(Theme::find).unwrap_or(system_theme),
            key_settings: storage.get(StorageKey::KeySettings).map_or_default(KeySettings::read),
        }
    }
}

/// What the user was looking at before clicking "Why?".
#[derive(Clone, Copy, Debug)]
pub(crate) struct BeforeWhy {
    pub(crate) picture: Picture,
    /// Whether the app was selecting the run's latest operations automatically.
    pub(crate) was_following: bool,
}

/// What has chosen the chart of Staleness.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum ChartChooser {
    /// Nobody, so it is "Over time" with traffic, and "One write" without.
    Traffic,
    /// A story, a lesson, an offer, or an address that names only the view. Where their "Over time" has only the user's
    /// reads, it gives way to "One write".
    Name,
    /// The user, or an address that names the chart.
    User,
}

/// A page of an incident's review on Stage, which has room for only one at a time.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ReviewPage {
    /// The nodes at the takeover, with the figure that gives the cause away.
    Evidence,
    /// The harm of the student's run, beside that of other fixes.
    Charts,
    /// What happened, what is still open, and what would have prevented it.
    Lesson,
}

impl ReviewPage {
    /// All pages, in the order of a debrief.
    pub const ALL: [Self; 3] = [Self::Evidence, Self::Charts, Self::Lesson];

    /// Returns its name.
    pub fn title(self) -> &'static str {
        match self {
            Self::Evidence => text!("The evidence"),
            Self::Charts => text!("The charts"),
            Self::Lesson => text!("The lesson"),
        }
    }

    /// Returns the next or the previous page. The last and the first stay.
    pub(crate) const fn neighbour(self, forward: bool) -> Self {
        match (self, forward) {
            (Self::Evidence, true) | (Self::Lesson, false) => Self::Charts,
            (_, true) => Self::Lesson,
            (_, false) => Self::Evidence,
        }
    }
}

/// One of the tables of the Compare view.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum CompareTable {
    /// Runs of the store, checked against the SLOs.
    Measured,
    /// The predictions of PBS.
    Predicted,
}

/// The time that a chart covers.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum ChartSpan {
    /// The last minute, which scrolls.
    LastMinute,
    /// The whole run.
    WholeRun,
}

/// A modal dialog.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Dialog {
    /// The list of lessons and scenarios.
    Runs,
    /// The dialog that searches for a run with a given outcome.
    Find,
    /// The list of keyboard shortcuts.
    Help,
    /// The scenario as text.
    Editor,
    /// The files that can be saved of the run.
    Export,
}

/// The contents of the panel beside the open view.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SidePanel {
    /// The person, the coordinator and the time to live of the next request.
    Request,
    /// The explanation of the selected operation's outcome.
    Why,
    /// The consistency guarantees, and whether the run has kept them.
    Guarantees,
    /// The overlap of R and W, with its verdict.
    Overlap,
    /// The details of the open chart of the Staleness view.
    Measurements,
    /// Further details of the open view.
    Details,
    /// The event log.
    Log,
    /// The contents and the actions of one node.
    Node,
    /// The cluster, the network, the traffic, the SLOs and the mechanisms.
    Settings,
    /// The description of the scenario, its schedule and its seed.
    Run,
    /// The lines of a presented example.
    Script,
}

impl SidePanel {
    /// The name of the panel, and of the button that opens it.
    pub fn title(self) -> &'static str {
        match self {
            Self::Request => text!("Request options"),
            Self::Why => text!("Why?"),
            Self::Guarantees => text!("Guarantees"),
            Self::Overlap => text!("Overlap of R and W"),
            Self::Measurements | Self::Details => text!("Details"),
            Self::Log => text!("Log"),
            Self::Node => text!("Node"),
            Self::Settings => text!("Settings"),
            Self::Run => text!("This run"),
            Self::Script => text!("The script"),
        }
    }
}

/// A group of the panel Settings.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum SettingsGroup {
    /// The settings that need a new run.
    Cluster,
    /// The delays and the faults of the network.
    Network,
    /// The workload that the Traffic switch runs.
    Traffic,
    /// The limits of the SLOs.
    Slos,
    /// The mechanisms of the store.
    Mechanisms,
}

impl SettingsGroup {
    /// The name of the group.
    pub fn title(self) -> &'static str {
        match self {
            Self::Cluster => text!("Cluster"),
            Self::Network => text!("Network"),
            Self::Traffic => text!("Traffic"),
            Self::Slos => text!("SLOs"),
            Self::Mechanisms => text!("Mechanisms"),
        }
    }
}
