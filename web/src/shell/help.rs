//! The help: a dialog that lists the keys, and names the version.

use ringside_lab::formats;
use ringside_language::text;
use ringside_planning::sweep;
use ringside_teaching::{example, lecture, lesson};
use ringside_viewer::LayoutMessage;
use ringside_viewer::state::key_settings::KeySettings;
use ringside_viewer::state::view::ViewKind;
use yew::prelude::*;

use crate::browser::build::version;
use crate::keys::{Group, Row, rows};
use crate::lazy::file_url;
use crate::runtime::use_runtime;
use crate::widgets::{Modal, read_more};

/// The shortcut preferences.
#[derive(PartialEq, Properties)]
pub(crate) struct HelpProps {
    /// The shortcuts in force.
    pub(crate) keys: KeySettings,
    pub(crate) is_open: bool,
}

/// The file with the notices of libraries.
const LICENCES: &str = "licences.txt";

/// The dialog: the keys in groups, and the switch that WCAG 2.1.4 requires to turn single keys off.
#[component]
pub(crate) fn Help(props: &HelpProps) -> Html {
    let runtime = use_runtime();
    let on_close = runtime.send_callback(LayoutMessage::ShowDialog(None));
    let KeySettings { on, remote } = props.keys;
    let set =
        |shortcuts: KeySettings| runtime.send_callback(LayoutMessage::SetKeySettings(shortcuts));
    // The keys of a focused control are the usual ones, so only the manual lists them.
    let groups = Group::ALL.into_iter().filter(|key_group| *key_group != Group::Scoped);
    let aside = read_more("shortcuts.html").unwrap_or_default();
    html! {
            <Modal name="help" title={text!("Shortcuts" in "keyboard")} {aside} is_open={props.is_open} {on_close}>
                <div class="help-groups">
                    { for groups.map(|key_group| group(key_group, on)) }
                </div>
                <div class="help-switches">
                    <label class="check">
                        <input type="checkbox" checked={on} onchange={set(KeySettings { on: !on, remote })} />
                        { text!("Use single keys as shortcuts") }
                    </label>
                    <p class="empty">
                        { text!("If this is off, Space clicks the focused button, as on other sites. \
                             Alt with a letter always works, even with a screen reader.") }
                    </p>
                    <label class="check">
                        <input type="checkbox" checked={remote} disabled={!on}
                            onchange={set(KeySettings { on, remote: !remote })} />
                        { text!("PgUp and PgDn step instead of scrolling") }
                    </label>
                    <a class="manual-link" target="_blank"
                        href={file_url(LICENCES).unwrap_or_else(|| LICENCES.to_owned())}>
                        { text!("Licences of the libraries in this app") }
                    </a>
                </div>
                <p class="empty">{ format!("Ringside {}. {}", version(), formats(lesson::FORMAT, sweep::SHARD_FORMAT, example::FORMAT, lecture::FORMAT)) }</p>
            </Modal>
    }
}

fn group(group: Group, on: bool) -> Html {
    let name = group.name();
    html! {
        <section key={name} aria-label={name}>
            <h3>{ name }</h3>
            <dl>
                { for rows(group).map(|row| row_of(row, on)) }
                if group == Group::View {
                    { for ViewKind::ALL.into_iter().map(|view| view_row(view, on)) }
                }
            </dl>
        </section>
    }
}

fn row_of(row: &Row, on: bool) -> Html {
    let off = row.is_single_key() && !on;
    line(
        row.key_labels.iter().map(|key| (*key).to_owned()).collect(),
        row.description.text().to_owned(),
        off,
    )
}

fn view_row(view: ViewKind, on: bool) -> Html {
    line(vec![view.shortcut_key().to_string()], view.title().to_owned(), !on)
}

fn line(keys: Vec<String>, does: String, off: bool) -> Html {
    html! {
        <div class={classes!(off.then_some("is-off"))}>
            <dt>{ for keys.into_iter().map(|key| html! { <><kbd>{ key }</kbd>{ " " }</> }) }</dt>
            <dd>
                { does }
                if off {
                    { text!(" (switched off)") }
                }
            </dd>
        </div>
    }
}
