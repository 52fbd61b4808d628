//! Keyboard shortcuts, in one table that both the key handlers and the help read, so that they agree.

use ringside_language::{Label, label, text};
use ringside_viewer::Shortcut;
use ringside_viewer::state::request_form::Verb;
use ringside_viewer::state::view::ViewKind;

/// The action of a key within the focused component.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum ScopedAction {
    /// Moves to the previous item, or to the left.
    Previous,
    /// Moves to the next item, or to the right.
    Next,
    /// Moves to the first item, or to the first of the row if there are several rows.
    First,
    /// Moves to the last item, or to the last of the row if there are several rows.
    Last,
    /// Clears the selection, or leaves the component.
    Leave,
}

/// A component that has its own keys while it has the focus.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum KeyScope {
    /// A row of tabs.
    Tabs,
    /// The lines of the event log.
    Log,
    /// A panel or view that temporarily replaces other content.
    Panel,
}

/// A section of the help, the dialog that lists all shortcuts.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Group {
    /// Moving in time.
    Time,
    /// Choosing the view.
    View,
    /// Acting on the cluster.
    Actions,
    /// Keys in stage mode, the mode for presenting on a projector. Most are the keys that a presenter's remote sends.
    Stage,
    /// Keys that act on the focused component.
    Scoped,
}

impl Group {
    /// All groups, in the order of the help.
    pub(crate) const ALL: [Self; 5] =
        [Self::Time, Self::View, Self::Actions, Self::Stage, Self::Scoped];

    /// Returns the group's heading.
    pub(crate) fn name(self) -> &'static str {
        match self {
            Self::Time => text!("Time"),
            Self::View => text!("Views"),
            Self::Actions => text!("Actions"),
            Self::Stage => text!("In stage mode"),
            Self::Scoped => text!("On the focused control"),
        }
    }
}

/// The key bindings of a table row. Keys are named as in `KeyboardEvent.key`.
#[derive(Clone, Copy, Debug)]
enum Bindings {
    /// Keys that work anywhere in the app. Each entry is the key, whether Shift is held, and the action.
    Global(&'static [(&'static str, bool, Shortcut)]),
    /// Keys that work anywhere in stage mode, where they take precedence over all other keys.
    Stage(&'static [(&'static str, Shortcut)]),
    /// Keys that work only within one component.
    Scoped(KeyScope, &'static [(&'static str, ScopedAction)]),
    /// Keys that are handled elsewhere, usually by the browser, and are listed only for the help.
    HelpOnly,
}

/// A row of the shortcut table, which is also one line of the help.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Row {
    /// The keys, as printed on a keyboard.
    pub(crate) key_labels: &'static [&'static str],
    /// The description of the action in the help.
    pub(crate) description: Label,
    /// The group of the help that lists the row.
    pub(crate) group: Group,
    bindings: Bindings,
}

impl Row {
    /// Whether the row has single-key shortcuts: app-wide keys that need no Ctrl or Alt. The user can switch them off.
    pub(crate) const fn is_single_key(&self) -> bool {
        matches!(self.bindings, Bindings::Global(_) | Bindings::Stage(_))
    }
}

const fn global(
    group: Group,
    key_labels: &'static [&'static str],
    description: Label,
    bindings: &'static [(&'static str, bool, Shortcut)],
) -> Row {
    Row { key_labels, description, group, bindings: Bindings::Global(bindings) }
}

const fn stage(
    key_labels: &'static [&'static str],
    description: Label,
    bindings: &'static [(&'static str, Shortcut)],
) -> Row {
    Row { key_labels, description, group: Group::Stage, bindings: Bindings::Stage(bindings) }
}

const fn scoped(
    scope: KeyScope,
    key_labels: &'static [&'static str],
    description: Label,
    bindings: &'static [(&'static str, ScopedAction)],
) -> Row {
    Row {
        key_labels,
        description,
        group: Group::Scoped,
        bindings: Bindings::Scoped(scope, bindings),
    }
}

/// Creates a row that only appears in the help, for keys that are not looked up in this table.
const fn help_only(key_labels: &'static [&'static str], description: Label) -> Row {
    Row { key_labels, description, group: Group::Scoped, bindings: Bindings::HelpOnly }
}

// Readable names for the boolean in the table that says whether Shift is held.
const SHIFT: bool = true;
const NO_SHIFT: bool = false;

/// The keys that move to the first and the last item.
const HOME_AND_END: &[(&str, ScopedAction)] =
    &[("Home", ScopedAction::First), ("End", ScopedAction::Last)];

/// All shortcuts, except for the key that opens each view, which `ViewKind` defines.
///
/// Each letter is also listed in upper case with `NO_SHIFT`, so that the shortcut works with Caps Lock. A symbol may be
/// listed both with and without Shift, because keyboard layouts differ.
const TABLE: &[Row] = &[
    global(
        Group::Time,
        &["Space"],
        label!("play or pause, even if a button has the focus"),
        &[(" ", NO_SHIFT, Shortcut::PlayOrPause)],
    ),
    global(
        Group::Time,
        &["←", "→"],
        label!("previous or next event"),
        &[
            ("ArrowLeft", NO_SHIFT, Shortcut::Step { forward: false }),
            ("ArrowRight", NO_SHIFT, Shortcut::Step { forward: true }),
        ],
    ),
    global(
        Group::Time,
        &["."],
        label!("next event"),
        &[(".", NO_SHIFT, Shortcut::Step { forward: true })],
    ),
    global(
        Group::Time,
        &["PgUp", "PgDn"],
        label!(
            "previous or next step of a story or the tour, or the offered action (works with a \
             presenter’s remote)"
        ),
        &[
            // `RemoteKey` stands for the "previous" and "next" buttons of a presenter's remote. It differs from
            // `Shortcut::Step`, which always moves by a single event.
            ("PageUp", NO_SHIFT, Shortcut::RemoteKey { forward: false }),
            ("PageDown", NO_SHIFT, Shortcut::RemoteKey { forward: true }),
        ],
    ),
    global(
        Group::Time,
        &["Shift ←", "Shift →"],
        label!("previous or next mark on the timeline"),
        &[
            ("ArrowLeft", SHIFT, Shortcut::ToMark { forward: false }),
            ("ArrowRight", SHIFT, Shortcut::ToMark { forward: true }),
        ],
    ),
    global(
        Group::Time,
        &["Home", "End"],
        label!("go to the start or the end of the run"),
        &[("Home", NO_SHIFT, Shortcut::ToStart), ("End", NO_SHIFT, Shortcut::ToEnd)],
    ),
    global(
        Group::Time,
        &["\u{2212}", "+"],
        label!("slower, faster"),
        &[
            ("-", NO_SHIFT, Shortcut::Slower),
            ("+", NO_SHIFT, Shortcut::Faster),
            ("+", SHIFT, Shortcut::Faster),
            ("=", NO_SHIFT, Shortcut::Faster),
            ("=", SHIFT, Shortcut::Faster),
        ],
    ),
    global(
        Group::View,
        &["?"],
        label!("show this list of shortcuts"),
        &[("?", SHIFT, Shortcut::Help), ("?", NO_SHIFT, Shortcut::Help)],
    ),
    global(
        Group::View,
        &["K", "Z"],
        label!("show or hide the ranges of the ring"),
        &[
            ("k", NO_SHIFT, Shortcut::ToggleRanges),
            ("K", NO_SHIFT, Shortcut::ToggleRanges),
            ("K", SHIFT, Shortcut::ToggleRanges),
            ("z", NO_SHIFT, Shortcut::ToggleRanges),
            ("Z", NO_SHIFT, Shortcut::ToggleRanges),
        ],
    ),
    global(
        Group::View,
        &["L"],
        label!("turn stage mode on or off (large text for a projector)"),
        &[
            ("l", NO_SHIFT, Shortcut::ToggleStage),
            ("L", NO_SHIFT, Shortcut::ToggleStage),
            ("L", SHIFT, Shortcut::ToggleStage),
        ],
    ),
    global(
        Group::Actions,
        &["P", "E"],
        label!("write, read"),
        &[
            ("p", NO_SHIFT, Shortcut::SendRequest(Verb::Put)),
            ("P", NO_SHIFT, Shortcut::SendRequest(Verb::Put)),
            ("e", NO_SHIFT, Shortcut::SendRequest(Verb::Get)),
            ("E", NO_SHIFT, Shortcut::SendRequest(Verb::Get)),
        ],
    ),
    global(
        Group::Actions,
        &["X", "Shift X"],
        label!("partition or heal the network"),
        &[
            ("x", NO_SHIFT, Shortcut::Partition),
            ("X", NO_SHIFT, Shortcut::Partition),
            ("X", SHIFT, Shortcut::Heal),
        ],
    ),
    // These rows are only for the help. `shortcuts.rs` handles the keys itself, because the table cannot express Ctrl.
    Row { group: Group::Actions, ..help_only(&["Ctrl Z"], label!("undo the last action")) },
    Row { group: Group::Actions, ..help_only(&["Ctrl Shift Z", "Ctrl Y"], label!("redo it")) },
    global(
        Group::Actions,
        &["M"],
        label!("show or hide the mechanisms in Settings"),
        &[
            ("m", NO_SHIFT, Shortcut::ToggleMechanisms),
            ("M", NO_SHIFT, Shortcut::ToggleMechanisms),
            ("M", SHIFT, Shortcut::ToggleMechanisms),
        ],
    ),
    global(
        Group::Actions,
        &["A"],
        label!("add a step to the lecture whose outline is open"),
        &[
            ("a", NO_SHIFT, Shortcut::AddStep),
            ("A", NO_SHIFT, Shortcut::AddStep),
            ("A", SHIFT, Shortcut::AddStep),
        ],
    ),
    global(
        Group::Actions,
        &["Esc"],
        label!("deselect all nodes, or return from a lecture to its outline"),
        &[("Escape", NO_SHIFT, Shortcut::DeselectNodes)],
    ),
    stage(
        &["←", "↑", "→", "↓"],
        label!("previous or next step, for remotes that send arrow keys"),
        &[
            ("ArrowLeft", Shortcut::RemoteKey { forward: false }),
            ("ArrowUp", Shortcut::RemoteKey { forward: false }),
            ("ArrowRight", Shortcut::RemoteKey { forward: true }),
            ("ArrowDown", Shortcut::RemoteKey { forward: true }),
        ],
    ),
    stage(
        &["B", "."],
        label!("play or pause (the black-screen button of a remote)"),
        &[("b", Shortcut::PlayOrPause), ("B", Shortcut::PlayOrPause), (".", Shortcut::PlayOrPause)],
    ),
    stage(
        &["F5"],
        label!("present the open lecture, or restart the story (the start button of a remote)"),
        &[("F5", Shortcut::TellStory)],
    ),
    help_only(&["Tab", "Shift Tab"], label!("next or previous control")),
    help_only(&["Enter"], label!("click the focused button or node")),
    help_only(&["Space"], label!("open or toggle the focused list, switch or node")),
    help_only(&["Enter"], label!("write the typed value, or apply the typed seed")),
    help_only(&["← ↑ → ↓"], label!("change the focused slider, list or number")),
    scoped(
        KeyScope::Tabs,
        &["←", "→"],
        label!("in tabs: previous or next tab"),
        &[("ArrowLeft", ScopedAction::Previous), ("ArrowRight", ScopedAction::Next)],
    ),
    scoped(KeyScope::Tabs, &["Home", "End"], label!("in tabs: first or last tab"), HOME_AND_END),
    scoped(
        KeyScope::Log,
        &["↑", "↓"],
        label!("in the event log: previous or next line"),
        &[("ArrowUp", ScopedAction::Previous), ("ArrowDown", ScopedAction::Next)],
    ),
    scoped(
        KeyScope::Log,
        &["Home", "End"],
        label!("in the event log: first or last line"),
        HOME_AND_END,
    ),
    scoped(
        KeyScope::Panel,
        &["Esc"],
        label!("close the panel, or return from a view to the ring"),
        &[("Escape", ScopedAction::Leave)],
    ),
    help_only(&["Esc"], label!("close the dialog")),
];

/// Lists the table's rows in a group.
pub(crate) fn rows(group: Group) -> impl Iterator<Item = &'static Row> {
    TABLE.iter().filter(move |row| row.group == group)
}

/// Finds the global shortcut for a key, in the table or among the keys that open views. Returns `None` if there is
/// none.
pub(crate) fn global_shortcut(key: &str, shift: bool) -> Option<Shortcut> {
    let binding = TABLE.iter().find_map(|row| match row.bindings {
        Bindings::Global(bindings) => {
            bindings.iter().find(|binding| (binding.0, binding.1) == (key, shift))
        }
        _ => None,
    });
    binding
        .map(|binding| binding.2)
        .or_else(|| ViewKind::from_shortcut_key(key).map(Shortcut::ShowView))
}

/// Returns the letter for a physical key code: `KeyA` gives `a`. This is needed while Alt is held, because some systems
/// then report a different character in `KeyboardEvent.key`.
pub(crate) fn letter_of_code(code: &str) -> Option<String> {
    code.strip_prefix("Key").map(str::to_ascii_lowercase)
}

/// Finds the shortcut of a key that a presenter's remote can send.
pub(crate) fn remote_shortcut(key: &str) -> Option<Shortcut> {
    let of_remote = |shortcut: &Shortcut| {
        matches!(shortcut, Shortcut::RemoteKey { .. } | Shortcut::PlayOrPause)
    };
    stage_shortcut(key).or_else(|| global_shortcut(key, false).filter(of_remote))
}

/// Finds the special action that a key has in stage mode, or returns `None` if it has none.
pub(crate) fn stage_shortcut(key: &str) -> Option<Shortcut> {
    TABLE.iter().find_map(|row| match row.bindings {
        Bindings::Stage(bindings) => {
            bindings.iter().find(|binding| binding.0 == key).map(|binding| binding.1)
        }
        _ => None,
    })
}

/// Finds the action of a key within a component, or returns `None` if it has none.
pub(crate) fn scoped_action(scope: KeyScope, key: &str) -> Option<ScopedAction> {
    TABLE.iter().find_map(|row| match row.bindings {
        Bindings::Scoped(row_scope, bindings) if row_scope == scope => {
            bindings.iter().find(|binding| binding.0 == key).map(|binding| binding.1)
        }
        _ => None,
    })
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    /// Returns a key as printed on a keyboard, without Shift.
    fn printed(key: &str) -> String {
        let printed = match key {
            " " => "Space",
            "ArrowLeft" => "←",
            "ArrowRight" => "→",
            "ArrowUp" => "↑",
            "ArrowDown" => "↓",
            "PageUp" => "PgUp",
            "PageDown" => "PgDn",
            "Escape" => "Esc",
            "-" => "\u{2212}",
            "=" => "+",
            letter if letter.chars().all(char::is_lowercase) => return letter.to_uppercase(),
            other => other,
        };
        printed.to_owned()
    }

    #[test]
    fn the_help_shows_the_keys_that_work() {
        for row in TABLE {
            let key_labels: BTreeSet<String> =
                row.key_labels.iter().map(|key_labels| key_labels.replace("Shift ", "")).collect();
            let handled: BTreeSet<String> = match row.bindings {
                Bindings::Global(bindings) => {
                    bindings.iter().map(|binding| printed(binding.0)).collect()
                }
                Bindings::Scoped(_, bindings) => {
                    bindings.iter().map(|binding| printed(binding.0)).collect()
                }
                Bindings::Stage(bindings) => {
                    bindings.iter().map(|binding| printed(binding.0)).collect()
                }
                Bindings::HelpOnly => continue,
            };
            assert_eq!(key_labels, handled, "{}", row.description.english());
        }
    }

    #[test]
    fn the_manual_has_every_shortcut() {
        let mut lines = vec![
            "# Keyboard shortcuts\n\nIn the app, `?` shows this list. Letters also work with Alt."
                .to_owned(),
        ];
        for group in Group::ALL {
            lines.push(format!("\n## {}\n\n| Keys | Action |\n|---|---|", group.name()));
            for row in rows(group) {
                lines.push(format!(
                    "| `{}` | {} |",
                    row.key_labels.join("`, `"),
                    row.description.english()
                ));
            }
            if group == Group::View {
                lines.extend(ViewKind::ALL.map(|view| {
                    format!("| `{}` | open the {} view |", view.shortcut_key(), view.title())
                }));
            }
        }
        let page = format!("<!-- Generated by a test in web/src. -->\n\n{}\n", lines.join("\n"));
        let path = concat!(env!("CARGO_MANIFEST_DIR"), "/../docs/shortcuts.md");
        ringside_test_files::assert_current(path, &page);
    }

    #[test]
    fn no_key_has_two_actions() {
        let mut seen = BTreeSet::new();
        for row in TABLE {
            if let Bindings::Global(bindings) = row.bindings {
                for (key, shift, shortcut) in bindings {
                    assert!(seen.insert((*key, *shift)), "{key} has two actions");
                    assert_eq!(global_shortcut(key, *shift), Some(*shortcut));
                    assert!(
                        ViewKind::from_shortcut_key(key).is_none(),
                        "{key} leads to a lens as well"
                    );
                }
            }
            if let Bindings::Stage(bindings) = row.bindings {
                for (key, shortcut) in bindings {
                    assert_eq!(stage_shortcut(key), Some(*shortcut));
                }
            }
            if let Bindings::Scoped(scope, bindings) = row.bindings {
                for (key, description) in bindings {
                    assert_eq!(scoped_action(scope, key), Some(*description));
                }
            }
        }
        for view in ViewKind::ALL {
            let key = view.shortcut_key().to_string();
            assert_eq!(global_shortcut(&key, true), Some(Shortcut::ShowView(view)));
            assert_eq!(
                global_shortcut(&key.to_ascii_lowercase(), false),
                Some(Shortcut::ShowView(view))
            );
        }
        assert_eq!(global_shortcut("F5", false), None);
        assert_eq!(scoped_action(KeyScope::Panel, "Home"), None);
    }

    #[test]
    fn every_group_has_rows_and_every_row_a_group() {
        for group in Group::ALL {
            assert!(rows(group).next().is_some(), "{group:?}");
        }
        let listed: usize = Group::ALL.into_iter().map(|group| rows(group).count()).sum();
        assert_eq!(listed, TABLE.len());
    }
}
