//! The open panel, as the address of a lecture's step has it: `panel=guarantees`, `panel=node~2` or `panel=log~failures~cart`.

use ringside_lab::NodeId;
use ringside_lab::frame::LogFilter;

use super::layout::{SettingsGroup, SidePanel};

/// A panel, with the choice that decides its contents.
#[derive(Clone, Debug, PartialEq, Eq)]
pub enum OpenPanel {
    Node(NodeId),
    Settings(Option<SettingsGroup>),
    Log(LogFilter),
    Other(SidePanel),
}

const OTHER_PANELS: [(&str, SidePanel); 7] = [
    ("request", SidePanel::Request),
    ("why", SidePanel::Why),
    ("guarantees", SidePanel::Guarantees),
    ("overlap", SidePanel::Overlap),
    ("measurements", SidePanel::Measurements),
    ("details", SidePanel::Details),
    ("run", SidePanel::Run),
];

const GROUPS: [(&str, SettingsGroup); 5] = [
    ("cluster", SettingsGroup::Cluster),
    ("network", SettingsGroup::Network),
    ("traffic", SettingsGroup::Traffic),
    ("slos", SettingsGroup::Slos),
    ("mechanisms", SettingsGroup::Mechanisms),
];

impl OpenPanel {
    /// Whether it takes input, and so is nothing to show to a class.
    pub(crate) const fn is_form(&self) -> bool {
        matches!(self, Self::Settings(_) | Self::Other(SidePanel::Request))
    }

    pub(super) fn parse(text: &str) -> Option<Self> {
        let (name, choice) = text.split_once('~').unwrap_or((text, ""));
        Some(match name {
            "node" => Self::Node(NodeId(choice.parse().ok()?)),
            "settings" => Self::Settings(
                GROUPS.iter().find(|(other, _)| *other == choice).map(|(_, group)| *group),
            ),
            "log" => {
                let (lines, key) = choice.split_once('~').unwrap_or((choice, ""));
                Self::Log(LogFilter { key: key.to_owned(), has_only_failures: lines == "failures" })
            }
            _ => Self::Other(OTHER_PANELS.iter().find(|(other, _)| *other == name)?.1),
        })
    }

    /// Returns `None` for the script of an example, which is no part of a step.
    pub(super) fn encode(&self) -> Option<String> {
        Some(match self {
            Self::Node(node) => format!("node~{}", node.0),
            Self::Settings(group) => {
                let named = GROUPS.iter().find(|(_, other)| Some(*other) == *group);
                format!("settings~{}", named.map_or("", |(name, _)| name))
            }
            Self::Log(LogFilter { key, has_only_failures }) => {
                format!("log~{}~{key}", if *has_only_failures { "failures" } else { "all" })
            }
            Self::Other(panel) => {
                OTHER_PANELS.iter().find(|(_, other)| other == panel)?.0.to_owned()
            }
        })
    }
}
