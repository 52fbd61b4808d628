//! Keyboard shortcuts, in one table that both the key handlers and the help read, so that they always agree.

use ringside_language::{Label, label, text};
use ringside_viewer::Shortcut;
use ringside_viewer::state::request_form::Verb;
use ringside_viewer::state::view::ViewKind;

/// The action of a key within the focused component.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Navigation {
    /// Moves to the previous item, or to the left.
    Previous,
    /// Moves to the next item, or to the right.
    Next,
    /// Moves to the item above.
    Up,
    /// Moves to the item below.
    Down,
    /// Moves to the first item, or to the first of the row if there are several rows.
    First,
    /// Moves to the last item, or to the last of the row if there are several rows.
    Last,
    /// Chooses the focused item, or selects its operation.
    Select,
    /// Asks for an explanation of the operation.
    Why,
    /// Moves the window to earlier times.
    Earlier,
    /// Moves the window to later times.
    Later,
    /// Widens the window.
    Wider,
    /// Narrows the window.
    Narrower,
    /// Lets the window follow the current time.
    Now,
    /// Fits the window to the selected operation.
    Fit,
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
    /// The space-time diagram.
    Diagram,
    /// A panel or view that temporarily replaces other content.
    Panel,
}

/// A group of keys in the help.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(crate) enum Group {
    /// Moving in time.
    Time,
    /// Choosing the view.
    View,
    /// Acting on the cluster.
    Acting,
    /// Keys in stage mode. Most are the keys that a presenter's remote sends.
    Stage,
    /// Keys that act on the focused component.
    Inside,
}

impl Group {
    /// All groups, in the order of the help.
    pub(crate) const ALL: [Self; 5] =
        [Self::Time, Self::View, Self::Acting, Self::Stage, Self::Inside];

    /// Returns the group's heading.
    pub(crate) fn name(self) -> &'static str {
        match self {
            Self::Time => text!("Time"),
            Self::View => text!("Views"),
            Self::Acting => text!("Actions"),
            Self::Stage => text!("In stage mode"),
            Self::Inside => text!("On the focused control"),
        }
    }
}

/// The key bindings of a table row. Keys are named as in `KeyboardEvent.key`.
#[derive(Clone, Copy, Debug)]
enum Presses {
    /// Keys that work anywhere in the app. The flag says whether Shift is held.
    Page(&'static [(&'static str, bool, Shortcut)]),
    /// Keys that work anywhere in stage mode, where they take precedence over all other keys.
    Stage(&'static [(&'static str, Shortcut)]),
    /// Keys that work only within one component.
    Inside(KeyScope, &'static [(&'static str, Navigation)]),
    /// Keys that are handled elsewhere, usually by the browser, and are listed only for the help.
    Browser,
}

/// A row of the shortcut table, which is also one line of the help.
#[derive(Clone, Copy, Debug)]
pub(crate) struct Row {
    /// The keys, as printed on a keyboard.
    pub(crate) shown: &'static [&'static str],
    /// The description of the action in the help.
    pub(crate) does: Label,
    /// The group of the help that lists the row.
    pub(crate) group: Group,
    presses: Presses,
}

impl Row {
    /// Whether the row has single-key shortcuts, which the user can switch off.
    pub(crate) const fn is_single(&self) -> bool {
        matches!(self.presses, Presses::Page(_) | Presses::Stage(_))
    }
}

const fn page(
    group: Group,
    shown: &'static [&'static str],
    does: Label,
    presses: &'static [(&'static str, bool, Shortcut)],
) -> Row {
    Row { shown, does, group, presses: Presses::Page(presses) }
}

const fn stage(
    shown: &'static [&'static str],
    does: Label,
    presses: &'static [(&'static str, Shortcut)],
) -> Row {
    Row { shown, does, group: Group::Stage, presses: Presses::Stage(presses) }
}

const fn inside(
    scope: KeyScope,
    shown: &'static [&'static str],
    does: Label,
    presses: &'static [(&'static str, Navigation)],
) -> Row {
    Row { shown, does, group: Group::Inside, presses: Presses::Inside(scope, presses) }
}

const fn browser(shown: &'static [&'static str], does: Label) -> Row {
    Row { shown, does, group: Group::Inside, presses: Presses::Browser }
}

const BACK: bool = false;
const ON: bool = true;
const SHIFT: bool = true;
const PLAIN: bool = false;

/// The four arrow keys.
const ARROWS: &[(&str, Navigation)] = &[
    ("ArrowLeft", Navigation::Previous),
    ("ArrowRight", Navigation::Next),
    ("ArrowUp", Navigation::Up),
    ("ArrowDown", Navigation::Down),
];
/// The keys that move to the first and the last item.
const ENDS: &[(&str, Navigation)] = &[("Home", Navigation::First), ("End", Navigation::Last)];

/// All shortcuts, except for the keys that open views. Each view defines its own key.
const TABLE: &[Row] = &[
    page(
        Group::Time,
        &["Space"],
        label!("play or pause, even if a button has the focus"),
        &[(" ", PLAIN, Shortcut::PlayOrPause)],
    ),
    page(
        Group::Time,
        &["\u{2190}", "\u{2192}"],
        label!("previous or next event"),
        &[
            ("ArrowLeft", PLAIN, Shortcut::Step { forward: BACK }),
            ("ArrowRight", PLAIN, Shortcut::Step { forward: ON }),
        ],
    ),
    page(
        Group::Time,
        &["."],
        label!("next event"),
        &[(".", PLAIN, Shortcut::Step { forward: ON })],
    ),
    page(
        Group::Time,
        &["PgUp", "PgDn"],
        label!(
            "previous or next step of a story or the tour, or the offered action (works with a \
             presenter\u{2019}s remote)"
        ),
        &[
            ("PageUp", PLAIN, Shortcut::Stride { forward: BACK }),
            ("PageDown", PLAIN, Shortcut::Stride { forward: ON }),
        ],
    ),
    page(
        Group::Time,
        &["Shift \u{2190}", "Shift \u{2192}"],
        label!("previous or next mark on the timeline"),
        &[
            ("ArrowLeft", SHIFT, Shortcut::Mark { forward: BACK }),
            ("ArrowRight", SHIFT, Shortcut::Mark { forward: ON }),
        ],
    ),
    page(
        Group::Time,
        &["Home", "End"],
        label!("go to the start or the end of the run"),
        &[("Home", PLAIN, Shortcut::ToStart), ("End", PLAIN, Shortcut::ToEnd)],
    ),
    page(
        Group::Time,
        &["\u{2212}", "+"],
        label!("slower, faster"),
        &[
            ("-", PLAIN, Shortcut::Slower),
            ("+", PLAIN, Shortcut::Faster),
            ("+", SHIFT, Shortcut::Faster),
            ("=", PLAIN, Shortcut::Faster),
            ("=", SHIFT, Shortcut::Faster),
        ],
    ),
    page(
        Group::View,
        &["?"],
        label!("show this list of shortcuts"),
        &[("?", SHIFT, Shortcut::Help), ("?", PLAIN, Shortcut::Help)],
    ),
    page(
        Group::View,
        &["Z"],
        label!("open the Hash ring view, like K"),
        &[
            ("z", PLAIN, Shortcut::ShowView(ViewKind::HashRing)),
            ("Z", PLAIN, Shortcut::ShowView(ViewKind::HashRing)),
        ],
    ),
    page(
        Group::View,
        &["L"],
        label!("turn stage mode on or off (large text for a projector)"),
        &[
            ("l", PLAIN, Shortcut::Stage),
            ("L", PLAIN, Shortcut::Stage),
            ("L", SHIFT, Shortcut::Stage),
        ],
    ),
    page(
        Group::Acting,
        &["P", "E"],
        label!("write, read"),
        &[
            ("p", PLAIN, Shortcut::Ask(Verb::Put)),
            ("P", PLAIN, Shortcut::Ask(Verb::Put)),
            ("e", PLAIN, Shortcut::Ask(Verb::Get)),
            ("E", PLAIN, Shortcut::Ask(Verb::Get)),
        ],
    ),
    page(
        Group::Acting,
        &["X", "Shift X"],
        label!("partition or heal the network"),
        &[
            ("x", PLAIN, Shortcut::Partition),
            ("X", PLAIN, Shortcut::Partition),
            ("X", SHIFT, Shortcut::Heal),
        ],
    ),
    // `shortcuts.rs` handles this key, because the table has no keys with Ctrl.
    Row { group: Group::Acting, ..browser(&["Ctrl Z"], label!("undo the last action")) },
    page(
        Group::Acting,
        &["M"],
        label!("show or hide the Mechanisms panel"),
        &[
            ("m", PLAIN, Shortcut::Mechanisms),
            ("M", PLAIN, Shortcut::Mechanisms),
            ("M", SHIFT, Shortcut::Mechanisms),
        ],
    ),
    page(
        Group::Acting,
        &["Esc"],
        label!("deselect all nodes"),
        &[("Escape", PLAIN, Shortcut::DeselectNodes)],
    ),
    stage(
        &["\u{2190}", "\u{2191}", "\u{2192}", "\u{2193}"],
        label!("previous or next step, for remotes that send arrow keys"),
        &[
            ("ArrowLeft", Shortcut::Stride { forward: BACK }),
            ("ArrowUp", Shortcut::Stride { forward: BACK }),
            ("ArrowRight", Shortcut::Stride { forward: ON }),
            ("ArrowDown", Shortcut::Stride { forward: ON }),
        ],
    ),
    stage(
        &["B", "."],
        label!("play or pause (the black-screen button of a remote)"),
        &[("b", Shortcut::PlayOrPause), ("B", Shortcut::PlayOrPause), (".", Shortcut::PlayOrPause)],
    ),
    stage(
        &["F5"],
        label!("restart the story (the start button of a remote)"),
        &[("F5", Shortcut::TellStory)],
    ),
    browser(&["Tab", "Shift Tab"], label!("next or previous control")),
    browser(&["Enter"], label!("click the focused button or node")),
    browser(&["Space"], label!("open or toggle the focused list, switch or node")),
    browser(&["Enter"], label!("write the typed value, or apply the typed seed")),
    browser(
        &["\u{2190} \u{2191} \u{2192} \u{2193}"],
        label!("change the focused slider, list or number"),
    ),
    inside(
        KeyScope::Tabs,
        &["\u{2190}", "\u{2192}"],
        label!("in tabs: previous or next tab"),
        &[("ArrowLeft", Navigation::Previous), ("ArrowRight", Navigation::Next)],
    ),
    inside(KeyScope::Tabs, &["Home", "End"], label!("in tabs: first or last tab"), ENDS),
    inside(
        KeyScope::Log,
        &["\u{2191}", "\u{2193}"],
        label!("in the event log: previous or next line"),
        &[("ArrowUp", Navigation::Previous), ("ArrowDown", Navigation::Next)],
    ),
    inside(KeyScope::Log, &["Home", "End"], label!("in the event log: first or last line"), ENDS),
    inside(
        KeyScope::Panel,
        &["Esc"],
        label!("close the panel, or return from a view to the ring"),
        &[("Escape", Navigation::Leave)],
    ),
    browser(&["Esc"], label!("close the dialog")),
    inside(
        KeyScope::Diagram,
        &["\u{2190}", "\u{2192}", "\u{2191}", "\u{2193}"],
        label!("in the diagram: move along a lane, along a message, or to the next lane"),
        ARROWS,
    ),
    inside(
        KeyScope::Diagram,
        &["Enter", "W", "Esc"],
        label!("in the diagram: select the operation, explain it, or deselect it"),
        &[
            ("Enter", Navigation::Select),
            ("w", Navigation::Why),
            ("W", Navigation::Why),
            ("Escape", Navigation::Leave),
        ],
    ),
    inside(
        KeyScope::Diagram,
        &["[", "]", "\u{2212}", "+"],
        label!("in the diagram: scroll back or forward, and zoom in or out"),
        &[
            ("[", Navigation::Earlier),
            ("]", Navigation::Later),
            ("-", Navigation::Narrower),
            ("+", Navigation::Wider),
            ("=", Navigation::Wider),
        ],
    ),
    inside(
        KeyScope::Diagram,
        &["N", "F"],
        label!("in the diagram: follow the current time, or show the whole operation"),
        &[
            ("n", Navigation::Now),
            ("N", Navigation::Now),
            ("f", Navigation::Fit),
            ("F", Navigation::Fit),
        ],
    ),
];

/// Lists the table's rows in a group.
pub(crate) fn rows(group: Group) -> impl Iterator<Item = &'static Row> {
    TABLE.iter().filter(move |row| row.group == group)
}

/// Finds the global shortcut for a key, or returns `None` if there is none.
pub(crate) fn shortcut(key: &str, shift: bool) -> Option<Shortcut> {
    let table = TABLE.iter().find_map(|row| match row.presses {
        Presses::Page(presses) => presses.iter().find(|press| (press.0, press.1) == (key, shift)),
        _ => None,
    });
    table.map(|press| press.2).or_else(|| ViewKind::from_shortcut_key(key).map(Shortcut::ShowView))
}

/// Returns the letter for a physical key code such as `KeyA`. This is needed while Alt is held, because some systems
/// then report a different character as the key.
pub(crate) fn letter_of(code: &str) -> Option<String> {
    code.strip_prefix("Key").map(str::to_ascii_lowercase)
}

/// Finds the action that a key has in stage mode only, or returns `None` if it has none.
pub(crate) fn on_stage(key: &str) -> Option<Shortcut> {
    TABLE.iter().find_map(|row| match row.presses {
        Presses::Stage(presses) => presses.iter().find(|press| press.0 == key).map(|press| press.1),
        _ => None,
    })
}

/// Finds the action of a key within a component, or returns `None` if it has none.
pub(crate) fn within(scope: KeyScope, key: &str) -> Option<Navigation> {
    TABLE.iter().find_map(|row| match row.presses {
        Presses::Inside(of, presses) if of == scope => {
            presses.iter().find(|press| press.0 == key).map(|press| press.1)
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
            "ArrowLeft" => "\u{2190}",
            "ArrowRight" => "\u{2192}",
            "ArrowUp" => "\u{2191}",
            "ArrowDown" => "\u{2193}",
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
            let shown: BTreeSet<String> =
                row.shown.iter().map(|shown| shown.replace("Shift ", "")).collect();
            let handled: BTreeSet<String> = match row.presses {
                Presses::Page(presses) => presses.iter().map(|press| printed(press.0)).collect(),
                Presses::Inside(_, presses) => {
                    presses.iter().map(|binding| printed(binding.0)).collect()
                }
                Presses::Stage(presses) => {
                    presses.iter().map(|binding| printed(binding.0)).collect()
                }
                Presses::Browser => continue,
            };
            assert_eq!(shown, handled, "{}", row.does.english());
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
                lines.push(format!("| `{}` | {} |", row.shown.join("`, `"), row.does.english()));
            }
            if group == Group::View {
                lines.extend(ViewKind::ALL.map(|view| {
                    format!("| `{}` | open the {} view |", view.shortcut_key(), view.title())
                }));
            }
        }
        crate::manual::assert_current("shortcuts.md", &(lines.join("\n") + "\n"));
    }

    #[test]
    fn no_key_has_two_actions() {
        let mut seen = BTreeSet::new();
        for row in TABLE {
            if let Presses::Page(presses) = row.presses {
                for (key, shift, shortcut) in presses {
                    assert!(seen.insert((*key, *shift)), "{key} has two actions");
                    assert_eq!(super::shortcut(key, *shift), Some(*shortcut));
                    assert!(
                        ViewKind::from_shortcut_key(key).is_none(),
                        "{key} leads to a lens as well"
                    );
                }
            }
            if let Presses::Stage(presses) = row.presses {
                for (key, shortcut) in presses {
                    assert_eq!(on_stage(key), Some(*shortcut));
                }
            }
            if let Presses::Inside(scope, presses) = row.presses {
                for (key, does) in presses {
                    assert_eq!(within(scope, key), Some(*does));
                }
            }
        }
        for view in ViewKind::ALL {
            let key = view.shortcut_key().to_string();
            assert_eq!(shortcut(&key, true), Some(Shortcut::ShowView(view)));
            assert_eq!(shortcut(&key.to_ascii_lowercase(), false), Some(Shortcut::ShowView(view)));
        }
        assert_eq!(shortcut("F5", false), None);
        assert_eq!(within(KeyScope::Panel, "Home"), None);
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
