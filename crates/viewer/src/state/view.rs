//! The views of the run that the middle of the app can show.

use ringside_language::text;

/// The name in URLs and in storage of the Ring view with "Ranges" switched on.
pub(crate) const RANGES_NAME: &str = "Ranges";

/// Whether a name in a URL or in storage stands for the ring with its ranges, which was once the view "Hash ring".
pub(crate) fn names_ranges(name: &str) -> bool {
    [RANGES_NAME, "hash-ring"].iter().any(|known| known.eq_ignore_ascii_case(name))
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

    /// Returns the view's name in URLs and in storage.
    pub const fn name(self) -> &'static str {
        match self {
            Self::Ring => "Ring",
            Self::Messages => "Diagram",
            Self::Versions => "Versions",
            Self::Merkle => "Merkle",
            Self::Gossip => "Gossip",
            Self::Twins => "Twins",
            Self::Staleness => "Staleness",
            Self::Compare => "Compare",
        }
    }

    /// Returns the name on the view's tab.
    pub fn title(self) -> &'static str {
        match self {
            Self::Ring => text!("Ring"),
            Self::Messages => text!("Messages"),
            Self::Versions => text!("Versions"),
            Self::Merkle => text!("Merkle trees"),
            Self::Gossip => text!("Gossip"),
            Self::Twins => text!("Twins"),
            Self::Staleness => text!("Staleness"),
            Self::Compare => text!("Compare"),
        }
    }

    /// Returns the tooltip of the view's tab.
    pub fn tooltip(self) -> &'static str {
        match self {
            Self::Ring => text!("Nodes, messages and the selected key"),
            Self::Messages => text!("The messages of one operation, in space and time"),
            Self::Versions => text!("The versions of the selected key, with their vector clocks"),
            Self::Merkle => text!("Anti-entropy: two replicas compare their Merkle trees"),
            Self::Gossip => {
                text!("Failure detection: which nodes each node suspects")
            }
            Self::Twins => text!("Two runs side by side that differ in one setting"),
            Self::Staleness => text!("The staleness curve, charts and alerts"),
            Self::Compare => text!("The benefits and costs of each choice of R and W"),
        }
    }

    /// Returns the keyboard shortcut that opens the view.
    pub const fn shortcut_key(self) -> char {
        match self {
            Self::Ring => 'R',
            Self::Messages => 'D',
            Self::Versions => 'V',
            Self::Merkle => 'H',
            Self::Gossip => 'G',
            Self::Twins => 'T',
            Self::Staleness => 'S',
            Self::Compare => 'C',
        }
    }

    /// Returns the element id of the view's tab.
    pub const fn tab_id(self) -> &'static str {
        match self {
            Self::Ring => "tab-ring",
            Self::Messages => "tab-messages",
            Self::Versions => "tab-versions",
            Self::Merkle => "tab-merkle",
            Self::Gossip => "tab-gossip",
            Self::Twins => "tab-twins",
            Self::Staleness => "tab-staleness",
            Self::Compare => "tab-compare",
        }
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

    /// Finds the view that a URL names, by its stored name or by its English title with hyphens.
    pub(crate) fn from_url_name(name: &str) -> Option<Self> {
        let aliases = [("messages", Self::Messages), ("merkle-trees", Self::Merkle)];
        let mut names = Self::ALL.map(|view| (view.name(), view)).into_iter().chain(aliases);
        names.find(|(candidate, _)| candidate.eq_ignore_ascii_case(name)).map(|(_, view)| view)
    }

    /// Finds a view by its stored name.
    pub fn find(name: &str) -> Option<Self> {
        Self::ALL.into_iter().find(|view| view.name() == name)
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
    fn the_list_of_views_wraps_around() {
        let mut view = ViewKind::default();
        for _ in ViewKind::ALL {
            assert_eq!(view.neighbour(true).neighbour(false), view);
            view = view.neighbour(true);
        }
        assert_eq!(view, ViewKind::default());
    }
}
