//! The entries of the tab's history. Each entry shows one run.

use ringside_lab::BuiltIn;

/// Where a run came from.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Origin {
    /// The built-in scenario of this name.
    BuiltIn(&'static str),
    /// A link.
    Link,
    /// A scenario that the user wrote or opened.
    Own,
}

/// The mark of an entry of the tab's history. The browser keeps it over a reload, but a copied URL does not contain
/// it.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct HistoryEntry {
    /// The number of the run that the entry shows. It is unique within the tab.
    pub(crate) run_id: u64,
    pub(crate) origin: Origin,
}

const LINK: &str = "link";
const OWN: &str = "own";

impl HistoryEntry {
    /// Reads what [`HistoryEntry::written`] wrote, or returns `None` for any other text.
    pub fn read(text: &str) -> Option<Self> {
        let (run, origin) = text.split_once(' ')?;
        let origin = match origin {
            LINK => Origin::Link,
            OWN => Origin::Own,
            name => Origin::BuiltIn(BuiltIn::find(name)?.name),
        };
        Some(Self { run_id: run.parse().ok()?, origin })
    }

    /// Returns the text that the browser keeps with the entry.
    pub fn written(self) -> String {
        let origin = match self.origin {
            Origin::Link => LINK,
            Origin::Own => OWN,
            Origin::BuiltIn(name) => name,
        };
        format!("{} {origin}", self.run_id)
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_entry_names_its_run_and_the_origin() {
        let read = HistoryEntry::read;
        assert_eq!(read("17 link"), Some(HistoryEntry { run_id: 17, origin: Origin::Link }));
        let partition = Origin::BuiltIn("partition");
        assert_eq!(read("18 partition"), Some(HistoryEntry { run_id: 18, origin: partition }));
        for odd in ["", "17", "x link", "17 no-such-scenario", "-1 own"] {
            assert_eq!(read(odd), None, "{odd}");
        }
    }
}
