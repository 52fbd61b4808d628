//! The views of the run that the middle of the app can show.

use ringside_lab::story::Picture;
use ringside_lab::timeline::DrawnMessages;
use ringside_language::Label;

/// The policy of a view, which its `spec.rs` states.
///
/// The session needs it before the view's code has loaded, so it is only data. A function pointer would pull the view
/// into the first download.
pub(crate) struct ViewSpec {
    /// The English name, for saved pictures and for storage.
    pub(crate) name: &'static str,
    pub(crate) title: Label,
    pub(crate) tooltip: Label,
    /// In upper case.
    pub(crate) shortcut_key: char,
    pub(crate) tab_id: &'static str,
    pub(crate) pace: ViewPace,
    pub(crate) stops: StepStops,
    /// Whether an action's outcome stays in the caption until the next action, and not only for a few seconds.
    pub(crate) keeps_outcome: bool,
    /// Whether the view loads the detailed measurements and the predictions of staleness.
    pub(crate) needs_predictions: bool,
}

/// The events at which Step stops while a view is open. It passes over all others.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum StepStops {
    /// The changes of the selected key, and these messages.
    OneKey(DrawnMessages),
    /// The changes of the cluster, and these messages.
    Cluster(DrawnMessages),
    /// Those of one key with its requests' messages if the open picture is about one key, and else those of the cluster.
    ByPicture,
}

/// What the automatic pace does while a view is open.
#[derive(Clone, Copy, PartialEq, Eq)]
pub(crate) enum ViewPace {
    /// It slows down for the selected key, and skips idle time.
    Key,
    /// It slows down for the exchanges of anti-entropy.
    Exchanges,
    /// It slows down while the news of a join spreads. Otherwise it is real time, in which suspicion is seen to grow.
    JoinNews,
    /// It is real time, in which charts are easiest to read.
    RealTime,
    /// It follows one operation after the other, and skips no idle time.
    Operations,
}

/// One of the app's views of a run.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum ViewKind {
    /// The replicas of the selected key, and the messages between them.
    #[default]
    Ring,
    /// The messages of an operation in space and time.
    Messages,
    /// The versions of the selected key and their ancestry.
    Versions,
    /// Anti-entropy: two Merkle trees compared.
    Merkle,
    /// Gossip: which nodes each node knows and suspects.
    Gossip,
    /// Two runs side by side.
    Twins,
    /// The staleness curve, the charts and the SLOs.
    Staleness,
    /// The table of N, R and W.
    Compare,
}

impl ViewKind {
    /// All views, in the order in which they are listed.
    pub const ALL: [Self; 8] = [
        Self::Ring,
        Self::Messages,
        Self::Versions,
        Self::Merkle,
        Self::Staleness,
        Self::Compare,
        Self::Gossip,
        Self::Twins,
    ];

    /// The number of views at the start of the list that always have a tab. The other views are under "More".
    pub const TAB_COUNT: usize = 6;

    pub(crate) const fn spec(self) -> &'static ViewSpec {
        match self {
            Self::Ring => &crate::views::ring::spec::SPEC,
            Self::Messages => &crate::views::messages::spec::SPEC,
            Self::Versions => &crate::views::versions::spec::SPEC,
            Self::Merkle => &crate::views::merkle::spec::SPEC,
            Self::Gossip => &crate::views::gossip::spec::SPEC,
            Self::Twins => &crate::views::twins::spec::SPEC,
            Self::Staleness => &crate::views::staleness::spec::SPEC,
            Self::Compare => &crate::views::compare::spec::SPEC,
        }
    }

    /// Returns the view's English name, for saved pictures and for storage.
    pub const fn name(self) -> &'static str {
        self.spec().name
    }

    /// Returns the name on the view's tab.
    pub fn title(self) -> &'static str {
        self.spec().title.text()
    }

    pub fn tooltip(self) -> &'static str {
        self.spec().tooltip.text()
    }

    pub const fn shortcut_key(self) -> char {
        self.spec().shortcut_key
    }

    /// Returns the element id of the view's tab.
    pub const fn tab_id(self) -> &'static str {
        self.spec().tab_id
    }

    /// Finds the view that a keyboard key opens, in upper or lower case.
    pub fn from_shortcut_key(key: &str) -> Option<Self> {
        let mut letters = key.chars();
        let (letter, None) = (letters.next()?, letters.next()) else { return None };
        Self::ALL.into_iter().find(|view| view.shortcut_key() == letter.to_ascii_uppercase())
    }

    /// Returns the next or the previous view. The list wraps around.
    #[must_use]
    pub fn neighbour(self, forward: bool) -> Self {
        let index = Self::ALL.iter().position(|view| *view == self).unwrap_or_default();
        let step = if forward { 1 } else { Self::ALL.len() - 1 };
        Self::ALL[(index + step) % Self::ALL.len()]
    }

    /// Returns the view whose tab has a picture.
    pub const fn of(picture: Picture) -> Self {
        match picture {
            Picture::OneKey | Picture::AllKeys | Picture::Ranges => Self::Ring,
            Picture::Messages => Self::Messages,
            Picture::Versions => Self::Versions,
            Picture::Merkle => Self::Merkle,
            Picture::OneWrite
            | Picture::AfterWrite
            | Picture::OverTime
            | Picture::Slos
            | Picture::Nodes => Self::Staleness,
            Picture::Compare => Self::Compare,
            Picture::Gossip => Self::Gossip,
            Picture::Twins => Self::Twins,
        }
    }

    /// Lists the view's pictures, in the order of their buttons.
    pub fn pictures(self) -> impl Iterator<Item = Picture> {
        Picture::ALL.into_iter().filter(move |picture| Self::of(*picture) == self)
    }
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    #[test]
    fn each_view_is_found_by_its_own_key() {
        for view in ViewKind::ALL {
            assert_eq!(ViewKind::from_shortcut_key(&view.shortcut_key().to_string()), Some(view));
            assert_eq!(
                ViewKind::from_shortcut_key(&view.shortcut_key().to_ascii_lowercase().to_string()),
                Some(view)
            );
        }
        assert_eq!(ViewKind::from_shortcut_key("Shift"), None);
        assert_eq!(ViewKind::from_shortcut_key(""), None);
        assert_eq!(ViewKind::from_shortcut_key("é"), None);
        let names: BTreeSet<_> = ViewKind::ALL.into_iter().map(ViewKind::name).collect();
        assert_eq!(names.len(), ViewKind::ALL.len());
    }

    #[test]
    fn a_stored_view_opens_one_of_its_pictures() {
        for view in ViewKind::ALL {
            assert_eq!(Picture::find(view.name(), Picture::OverTime).map(ViewKind::of), Some(view));
        }
    }

    #[test]
    fn the_list_of_views_wraps_around() {
        let mut view = ViewKind::default();
        for _ in ViewKind::ALL {
            assert_eq!(view.neighbour(true).neighbour(false), view);
            view = view.neighbour(true);
        }
        assert_eq!(view, ViewKind::default());
    }
}
