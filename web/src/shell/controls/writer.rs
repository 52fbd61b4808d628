//! The effect of the next put on the versions of the selected key.

use ringside_lab::Settings;
use ringside_lab::format::list;
use ringside_lab::frame::{ClientReads, VersionFrame};
use ringside_lab::settings::Order;
use ringside_language::text;
use yew::prelude::*;

use crate::widgets::Explained;
use crate::widgets::glossary::Term;
use ringside_viewer::format;

/// The person who asks.
#[derive(PartialEq, Properties)]
pub(super) struct WriterProps {
    /// The client that writes, with what it knows, or `None` if no key is selected.
    pub(super) client_reads: Option<ClientReads>,
    pub(super) settings: Settings,
}

/// A sentence that says what the next put replaces, and what it becomes a sibling of.
#[component]
pub(super) fn Writer(props: &WriterProps) -> Html {
    let sentence =
        props.client_reads.as_ref().map_or_default(|reads| describe_write(reads, &props.settings));
    html! {
        <p class="writer"><Explained of={Term::Through}>{ sentence }</Explained></p>
    }
}

/// The number of versions that are named one by one.
const NAMED: usize = 2;

fn describe_write(client_reads: &ClientReads, settings: &Settings) -> String {
    let effect = match (client_reads.read.as_slice(), client_reads.unread.as_slice()) {
        ([], []) => text!("A write creates the first version.").to_owned(),
        (read, unread) if settings.order() == Order::LastWriteWins => {
            let read = names(&[read, unread].concat());
            return if settings.quorum.register {
                text!("A write replaces {read}.")
            } else {
                text!("A write replaces {read}, if its timestamp is later.")
            };
        }
        (read, []) => text!("A write replaces {read}.", read = names(read)),
        ([], unread) => text!("A write becomes a sibling of {unread}.", unread = names(unread)),
        (read, unread) => text!(
            "A write replaces {read}, and becomes a sibling of {unread}.",
            read = names(read),
            unread = names(unread)
        ),
    };
    if client_reads.is_writing {
        return format!(
            "{effect} {}",
            text!("The last write is still on its way, and can’t be replaced yet.")
        );
    }
    effect
}

fn names(versions: &[VersionFrame]) -> String {
    let name = |version: &VersionFrame| {
        let value = match &version.value {
            Some(value) => format::client_text(value),
            None => text!("the delete").to_owned(),
        };
        format!("{value} ({})", version.dot)
    };
    if versions.len() > NAMED {
        return text!("{number} versions", number = versions.len());
    }
    list(&versions.iter().map(name).collect::<Vec<_>>())
}

#[cfg(test)]
mod tests {
    use ringside_lab::ClientId;

    use super::*;

    fn versions(values: &[&str]) -> Vec<VersionFrame> {
        let version = |value: &&str| VersionFrame {
            dot: "A1".to_owned(),
            past: "[]".to_owned(),
            has_past: false,
            value: Some((*value).to_owned()),
        };
        values.iter().map(version).collect()
    }

    #[test]
    fn the_sentence_says_what_a_put_replaces() {
        let said = |read: &[&str], unread: &[&str], is_writing| {
            let read = versions(read);
            let unread = versions(unread);
            describe_write(
                &ClientReads { client: ClientId::USER, read, unread, is_writing },
                &Settings::default(),
            )
        };
        assert_eq!(said(&[], &[], false), "A write creates the first version.");
        assert_eq!(said(&["blue"], &[], false), "A write replaces blue (A1).");
        assert_eq!(said(&[], &["red"], false), "A write becomes a sibling of red (A1).");
        assert!(said(&["a"], &["b", "c", "d"], false).ends_with("a sibling of 3 versions."));
        assert!(said(&["a"], &[], true).contains("still on its way"));
        let reads = ClientReads {
            client: ClientId::USER,
            read: Vec::new(),
            unread: versions(&["teal"]),
            is_writing: false,
        };
        let mut settings = Settings::default();
        settings.versions.order = Order::LastWriteWins;
        assert_eq!(
            describe_write(&reads, &settings),
            "A write replaces teal (A1), if its timestamp is later."
        );
    }
}
