//! The form for client requests, and the commands that it produces.

use ringside_lab::crdt::DataType;
use ringside_lab::{Command, Duration, NodeId, Operation, Person};
use ringside_language::text;

use super::proposals::{first_proposed, proposed_after, unused_proposal};
use super::view_params::{percent_decode, percent_encode};

/// The operation that the form asks for.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Verb {
    /// Puts the value, adds 1 to a counter, or adds the value to a set.
    Put,
    /// Gets the key.
    Get,
    /// Deletes the key, subtracts 1 from a counter, or removes the value from a set.
    Delete,
}

/// The contents of the form.
#[derive(Clone, Debug, PartialEq)]
pub struct RequestForm {
    /// The key to read or write.
    pub key: String,
    /// The type of the key, or `None` if it holds ordinary values.
    pub data_type: Option<DataType>,
    /// The value to write.
    pub value: String,
    /// The person who makes the request.
    pub person: Person,
    /// The coordinator, or `None` for any node.
    pub through: Option<NodeId>,
    /// The coordinator that the user has chosen. Without a choice, a partition can still determine `through`.
    pub chosen_coordinator: Option<NodeId>,
    /// The time to live of a written value, or `None` for the default in the settings.
    pub ttl: Option<Duration>,
}

impl RequestForm {
    /// Returns the label of an operation's button.
    pub fn label(&self, verb: Verb) -> &'static str {
        match (verb, self.data_type) {
            (Verb::Get, _) => text!("Read" in "button"),
            (Verb::Put, None) => text!("Write" in "button"),
            (Verb::Delete, None) => text!("Delete" in "button"),
            (Verb::Put, Some(DataType::Counter)) => "+1",
            (Verb::Delete, Some(DataType::Counter)) => "\u{2212}1",
            (Verb::Put, Some(DataType::Set)) => text!("Add" in "set"),
            (Verb::Delete, Some(DataType::Set)) => text!("Remove" in "set"),
        }
    }

    /// Returns the command for an operation, or `None` if the key is empty.
    pub fn command(&self, verb: Verb) -> Option<Command> {
        if self.key.is_empty() {
            return None;
        }
        let Self { key, value, person, through, ttl, .. } = self.clone();
        let one = || Some("1".to_owned());
        let (operation, value, ttl) = match (verb, self.data_type) {
            (Verb::Get, _) => (Operation::Get, None, None),
            (Verb::Put, None) => (Operation::Put, Some(value), ttl),
            (Verb::Delete, None) => (Operation::Delete, None, None),
            (Verb::Put, Some(DataType::Counter)) => (Operation::Add, one(), None),
            (Verb::Delete, Some(DataType::Counter)) => (Operation::Subtract, one(), None),
            (Verb::Put, Some(DataType::Set)) => (Operation::Add, Some(value), None),
            (Verb::Delete, Some(DataType::Set)) => (Operation::Remove, Some(value), None),
        };
        Some(Command::Ask { person, operation, key, value, through, ttl })
    }
}

/// The fields of the request form. The key is not among them, because the form uses the selected key.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub(crate) struct Form {
    pub(crate) value: ValueField,
    pub(crate) person: Person,
    /// The coordinator that the user has chosen, if any.
    pub(crate) chosen_coordinator: Option<NodeId>,
    pub(crate) ttl: Option<Duration>,
}

impl Form {
    /// Returns the fields as one word, for the tab's copy.
    pub(crate) fn encode(&self) -> String {
        let fields = [
            percent_encode(&self.value.text),
            self.value.is_typed.to_string(),
            self.value.typed_over.map_or_default(|stamp| stamp.to_string()),
            self.person.side().to_string(),
            self.chosen_coordinator.map_or_default(|node| node.0.to_string()),
            self.ttl.map_or_default(|ttl| ttl.as_us().to_string()),
        ];
        fields.join(",")
    }

    /// Reads what [`Form::encode`] wrote.
    pub(crate) fn parse(word: &str) -> Option<Self> {
        let mut fields = word.split(',');
        Some(Self {
            value: ValueField {
                text: percent_decode(fields.next()?)?,
                is_typed: fields.next()?.parse().ok()?,
                typed_over: fields.next()?.parse().ok(),
            },
            person: Person::on_side(fields.next()?.parse().ok()?),
            chosen_coordinator: fields.next()?.parse().ok().map(NodeId),
            ttl: fields.next()?.parse().ok().map(Duration::from_us),
        })
    }
}

/// The value field. It holds either a proposed value, which changes after each write, or the user's own text, which
/// stays.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct ValueField {
    pub(crate) text: String,
    /// Whether the user has typed the text.
    is_typed: bool,
    /// A stamp of the versions that the selected key had when the text was typed. It is `None` after the next write.
    typed_over: Option<u64>,
}

impl Default for ValueField {
    fn default() -> Self {
        Self { text: first_proposed(), is_typed: false, typed_over: None }
    }
}

impl ValueField {
    /// Creates a field with a text that the user has typed. `stamp` identifies the versions of the selected key.
    pub(crate) const fn typed(text: String, stamp: u64) -> Self {
        Self { text, is_typed: true, typed_over: Some(stamp) }
    }

    pub(crate) const fn is_typed(&self) -> bool {
        self.is_typed
    }

    /// Returns the text if the user has typed it over these versions, and has written nothing since.
    pub(crate) fn merge_of(&self, stamp: u64) -> Option<&str> {
        (self.typed_over == Some(stamp) && !self.text.is_empty()).then_some(&self.text)
    }

    /// Notes that the user writes something, after which the text no longer counts as a typed merge.
    pub(crate) const fn forget_merge(&mut self) {
        self.typed_over = None;
    }

    /// Shows the value that an offer has written in place of a typed text.
    pub(crate) fn show_substitute(&mut self, value: &str) {
        if self.is_typed {
            value.clone_into(&mut self.text);
        }
    }

    /// Proposes the next value if `value`, which was just written, is the current proposal.
    pub(crate) fn on_written(&mut self, value: &str) {
        if !self.is_typed && self.text == value {
            self.text = proposed_after(value);
        }
    }

    /// Moves the proposal on until no replica holds it, so that a write always changes something.
    pub(crate) fn skip_held_values(&mut self, is_held: &dyn Fn(&str) -> bool) {
        if !self.is_typed {
            self.text = unused_proposal(std::mem::take(&mut self.text), is_held);
        }
    }

    /// Resets the proposal for another run, to the value after the user's last write in that run. A typed text stays.
    pub(crate) fn reset(&mut self, last_put: Option<&str>) {
        if !self.is_typed {
            self.text = last_put.map_or_else(first_proposed, proposed_after);
        }
    }
}

/// Limits an edited text to `max_chars` characters by dropping the end of the inserted part. Returns the new text, the
/// cursor position after the inserted part, and the number of characters that were dropped.
pub fn limit_length(old_text: &str, new_text: &str, max_chars: usize) -> (String, usize, usize) {
    let old_chars: Vec<char> = old_text.chars().collect();
    let mut new_chars: Vec<char> = new_text.chars().collect();
    let surplus = new_chars.len().saturating_sub(max_chars);
    let common_length = |pairs: &mut dyn Iterator<Item = (&char, &char)>| {
        pairs.take_while(|(one, other)| one == other).count()
    };
    let suffix_length = common_length(&mut old_chars.iter().rev().zip(new_chars.iter().rev()));
    // The common prefix must not overlap the common suffix in either text.
    let prefix_length = common_length(&mut old_chars.iter().zip(&new_chars))
        .min(old_chars.len().min(new_chars.len()) - suffix_length);
    let inserted_end = new_chars.len() - suffix_length;
    let kept_end = inserted_end.saturating_sub(surplus).max(prefix_length);
    new_chars.drain(kept_end..inserted_end);
    // A text that was already too long, such as a text from a link, is cut off at the end.
    new_chars.truncate(max_chars);
    (new_chars.iter().collect(), kept_end.min(max_chars), surplus)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_insertion_is_shortened_and_what_stood_there_stays() {
        let fit = |before: &str, after: &str| limit_length(before, after, 6);
        assert_eq!(fit("abc", "abcd"), ("abcd".to_owned(), 4, 0));
        assert_eq!(fit("abcdef", "abXcdef"), ("abcdef".to_owned(), 2, 1));
        assert_eq!(fit("abcd", "abWXYZcd"), ("abWXcd".to_owned(), 4, 2));
        assert_eq!(fit("", "0123456789"), ("012345".to_owned(), 6, 4));
        assert_eq!(fit("aaaaaa", "aaaaaaaa"), ("aaaaaa".to_owned(), 0, 2));
        assert_eq!(fit("0123456789", "0123456789x"), ("012345".to_owned(), 6, 5));
        assert_eq!(fit("🔑", "🔑".repeat(9).as_str()).0.chars().count(), 6);
    }

    #[test]
    fn the_next_value_is_proposed_until_the_user_types_one() {
        let mut value = ValueField::default();
        value.on_written("blue");
        assert_eq!(value.text, "yellow");
        value.on_written("something else");
        assert_eq!(value.text, "yellow");
        value.reset(Some("yellow"));
        assert_eq!(value.text, "green");
        value.reset(None);
        assert_eq!(value.text, "blue");

        let mut own = ValueField::typed("blue".to_owned(), 0);
        own.on_written("blue");
        own.reset(Some("red"));
        assert_eq!(own.text, "blue");
    }

    #[test]
    fn a_form_without_a_key_asks_for_nothing() {
        let mut form = RequestForm {
            key: String::new(),
            data_type: None,
            value: String::new(),
            person: Person::SECOND,
            through: None,
            chosen_coordinator: None,
            ttl: None,
        };
        assert_eq!(form.command(Verb::Put), None);
        form.key = "k".to_owned();
        let get = form.command(Verb::Get).expect("a key is enough");
        let asked = get.request().expect("a get");
        assert_eq!((asked.client, asked.key, asked.value), (Person::SECOND.client(), "k", None));
    }
}
