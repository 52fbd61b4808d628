//! Value marks. A *mark* is the colour and the shape with which a stored value is drawn in every part of the app. The
//! code calls a colour a [`Hue`], and a shape an [`Outline`].
//!
//! Each value has a default mark that depends only on its text, so that it looks the same in every view and in every
//! run. [`ValueMarks`] picks another mark if two values of a key would have the same shape. Shapes distinguish values
//! for people who cannot tell the colours apart.

use std::rc::Rc;

use ringside_lab::story::opening::PROPOSED_VALUES;

use Hue::{Blue, Green, Orange, Pink, Red, Teal, Violet, Yellow};

/// The number of values whose marks are remembered.
const MAX_MARKS: usize = 128;

/// The colour of a mark.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Hue {
    Blue,
    Red,
    Green,
    Yellow,
    Orange,
    Violet,
    Pink,
    Teal,
}

/// The shape of a mark.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Outline {
    Square,
    Triangle,
    Circle,
    Diamond,
    Hexagon,
    Funnel,
    Cross,
    House,
}

/// The values that name a colour, each with its fixed mark. Every shape appears exactly once, so this table also serves
/// as the list of all shapes.
const NAMED_COLOURS: [(&str, Hue, Outline); 8] = [
    ("blue", Blue, Outline::Circle),
    ("red", Red, Outline::Diamond),
    ("green", Green, Outline::Triangle),
    ("yellow", Yellow, Outline::Square),
    ("orange", Orange, Outline::Hexagon),
    ("violet", Violet, Outline::Funnel),
    ("pink", Pink, Outline::Cross),
    ("teal", Teal, Outline::House),
];

/// Other words for those colours. Such a value gets the colour that it names, but its shape comes from a hash of its
/// text.
const SYNONYMS: [(&str, Hue); 12] = [
    ("azure", Blue),
    ("navy", Blue),
    ("crimson", Red),
    ("scarlet", Red),
    ("lime", Green),
    ("olive", Green),
    ("gold", Yellow),
    ("amber", Orange),
    ("purple", Violet),
    ("magenta", Pink),
    ("cyan", Teal),
    ("turquoise", Teal),
];

/// The colour and the shape with which a value is drawn.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ValueMark {
    /// The colour of the mark.
    pub hue: Hue,
    /// The shape of the mark.
    pub outline: Outline,
}

impl Hue {
    /// All colours, in declaration order.
    pub const ALL: [Self; 8] = [Blue, Red, Green, Yellow, Orange, Violet, Pink, Teal];

    /// Returns the CSS class that sets this colour and a matching text colour.
    pub const fn class(self) -> &'static str {
        match self {
            Blue => "value-blue",
            Red => "value-red",
            Green => "value-green",
            Yellow => "value-yellow",
            Orange => "value-orange",
            Violet => "value-violet",
            Pink => "value-pink",
            Teal => "value-teal",
        }
    }
}

impl Outline {
    /// Returns the shape as an SVG path in a square of 16 units.
    pub const fn path(self) -> &'static str {
        match self {
            Self::Square => "M2.2 2.2h11.6v11.6H2.2z",
            Self::Triangle => "M8 1.4L15 14.2H1z",
            Self::Circle => "M8 1.4a6.6 6.6 0 1 1 0 13.2a6.6 6.6 0 1 1 0-13.2z",
            Self::Diamond => "M8 .8L15.2 8L8 15.2L.8 8z",
            Self::Hexagon => "M4.4 1.9h7.2L15.2 8l-3.6 6.1H4.4L.8 8z",
            Self::Funnel => "M1 1.8h14L8 14.6z",
            Self::Cross => "M5.2 1.2h5.6v4h4v5.6h-4v4H5.2v-4h-4V5.2h4z",
            Self::House => "M8 1L14.8 6.6L12.4 14.6H3.6L1.2 6.6z",
        }
    }
}

impl ValueMark {
    /// Returns the default mark of a value. A colour's name gets that colour, even with a number as in "blue2". Any
    /// other value gets its mark from a hash.
    pub fn default_for(value: &str) -> Self {
        let lowercase_value = value.trim().to_ascii_lowercase();
        let word = trim_trailing_digits(&lowercase_value);
        if let Some((_, hue, outline)) = NAMED_COLOURS.into_iter().find(|(name, ..)| *name == word)
        {
            return Self { hue, outline };
        }
        let hash = hash_text(&lowercase_value);
        // Red signals a warning, so a value is red only if its text names that colour.
        let hues = [Blue, Green, Yellow, Orange, Violet, Pink, Teal];
        let hue = named_hue(word).unwrap_or(hues[hash % hues.len()]);
        // Use higher bits of the hash to pick one of the eight shapes.
        Self { hue, outline: NAMED_COLOURS[hash / 8 % 8].2 }
    }
}

/// The marks of the values of a key. Its first eight values keep their marks. A later value, or one of the traffic, gets
/// another shape if it is shown beside a value of the same shape.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct ValueMarks {
    /// The values with their marks, in the order of their first appearance.
    assigned_marks: Vec<(String, ValueMark)>,
    /// The number of marks at the start of that list that never change.
    fixed_count: usize,
}

impl ValueMarks {
    /// Gives a key's first values their marks, in the order in which they are written. These marks depend on nothing
    /// else, so they are the same after Undo, in a link and after a reload.
    pub(crate) fn fix_first<'value>(
        marks: &mut Rc<Self>,
        written: impl Iterator<Item = &'value str>,
    ) {
        let mut first: Vec<&str> = Vec::new();
        for value in written {
            if first.len() == NAMED_COLOURS.len() {
                break;
            } else if !first.contains(&value) {
                first.push(value);
            }
        }
        let fixed =
            marks.assigned_marks[..marks.fixed_count].iter().map(|(value, _)| value.as_str());
        if !fixed.eq(first.iter().copied()) {
            let mut new_marks = Self::default();
            new_marks.assign(&first);
            *marks = Rc::new(Self { fixed_count: first.len(), ..new_marks });
        }
    }

    fn is_fixed(&self, value: &str) -> bool {
        self.assigned_marks[..self.fixed_count].iter().any(|(other, _)| other == value)
    }

    /// Returns the mark that was assigned to a value, or its default mark if none was assigned.
    pub fn mark_of(&self, value: &str) -> ValueMark {
        self.find(value).cloned().unwrap_or_else(|| ValueMark::default_for(value))
    }

    fn find(&self, value: &str) -> Option<&ValueMark> {
        self.assigned_marks
            .iter()
            .find(|(marked_value, _)| marked_value == value)
            .map(|(_, mark)| mark)
    }

    /// Does as [`Self::assign`], and clones the marks only if they change.
    pub(crate) fn assign_shared(marks: &mut Rc<Self>, shown_values: &[&str]) {
        if marks.next_to_assign(shown_values).is_some() {
            Rc::make_mut(marks).assign(shown_values);
        }
    }

    /// Returns a shown value that has no mark, or that shares its shape although another shape is free.
    fn next_to_assign<'value>(&self, shown_values: &[&'value str]) -> Option<&'value str> {
        let mut taken: Vec<(&str, Outline)> = Vec::new();
        let mut clashing = None;
        for &value in shown_values.iter().take(MAX_MARKS / 2) {
            let Some(mark) = self.find(value) else { return Some(value) };
            match taken.iter().find(|(_, outline)| *outline == mark.outline) {
                Some((other, _)) if *other != value => {
                    clashing = Some(if self.is_fixed(value) { *other } else { value });
                }
                Some(_) => {}
                None => taken.push((value, mark.outline)),
            }
        }
        clashing.filter(|_| taken.len() < NAMED_COLOURS.len())
    }

    /// Gives each of `shown_values` a mark, with a shape of its own while there are enough shapes.
    pub(crate) fn assign(&mut self, shown_values: &[&str]) {
        let shown_values = &shown_values[..shown_values.len().min(MAX_MARKS / 2)];
        while let Some(value) = self.next_to_assign(shown_values) {
            let marks = &mut self.assigned_marks;
            marks.retain(|(other, _)| other != value);
            if marks.len() == MAX_MARKS
                && let Some(oldest) = marks[self.fixed_count..]
                    .iter()
                    .position(|(other, _)| !shown_values.contains(&other.as_str()))
            {
                marks.remove(self.fixed_count + oldest);
            }
            let mark = self.unused_mark_for(value, shown_values);
            self.assigned_marks.push((value.to_owned(), mark));
        }
    }

    /// Returns the default mark of a value, but with another shape or colour if an assigned mark already uses that
    /// shape or colour. A value that names a colour always keeps that colour.
    fn unused_mark_for(&self, value: &str, shown_values: &[&str]) -> ValueMark {
        let mut mark = ValueMark::default_for(value);
        let has_unused_shape = self.assigned_marks.len() < NAMED_COLOURS.len();
        let rivals = self
            .assigned_marks
            .iter()
            .filter(|(other, _)| has_unused_shape || shown_values.contains(&other.as_str()));
        let marks = || rivals.clone().map(|(_, mark)| mark);
        let lowercase_value = value.trim().to_ascii_lowercase();
        let is_colour_name = NAMED_COLOURS.iter().any(|(name, ..)| *name == lowercase_value);
        // The request form first proposes "blue", "yellow" and "green". The user may write one of them at any
        // time, and that value should then get its usual shape. So these three shapes are reserved: a value that is not
        // a colour's name gets a reserved shape only if no other shape is free.
        let is_reserved = |outline| {
            !is_colour_name
                && PROPOSED_VALUES[..3]
                    .iter()
                    .any(|value| ValueMark::default_for(value).outline == outline)
        };
        let outlines =
            std::iter::once(mark.outline).chain(NAMED_COLOURS.map(|(.., outline)| outline));
        let free_outlines =
            outlines.filter(|outline| marks().all(|other| other.outline != *outline));
        mark.outline =
            free_outlines.min_by_key(|outline| is_reserved(*outline)).unwrap_or(mark.outline);
        if named_hue(trim_trailing_digits(&lowercase_value)).is_none() {
            let hues = [mark.hue, Violet, Orange, Teal, Pink];
            let free_hue = hues.into_iter().find(|hue| marks().all(|other| other.hue != *hue));
            mark.hue = free_hue.unwrap_or(mark.hue);
        }
        mark
    }
}

/// Returns the colour that a lower-case word names, or `None` if the word is not a colour.
fn named_hue(word: &str) -> Option<Hue> {
    let named = NAMED_COLOURS.into_iter().map(|(name, hue, _)| (name, hue));
    named.chain(SYNONYMS).find(|(name, _)| *name == word).map(|(_, hue)| hue)
}

/// Removes the trailing digits from a text.
fn trim_trailing_digits(text: &str) -> &str {
    text.trim_end_matches(|character: char| character.is_ascii_digit()).trim_end()
}

/// Hashes a text with FNV-1a, and folds the high bits into the low 16 bits.
fn hash_text(text: &str) -> usize {
    let hash = text
        .bytes()
        .fold(0x811c_9dc5_u32, |hash, byte| (hash ^ u32::from(byte)).wrapping_mul(0x0100_0193));
    ((hash >> 16) ^ hash) as usize & 0xffff
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    #[test]
    fn proposed_values_differ_in_colour_in_outline_and_in_letter() {
        for (index, (one, ..)) in NAMED_COLOURS.into_iter().enumerate() {
            for (other, ..) in NAMED_COLOURS.into_iter().skip(index + 1) {
                let one = ValueMark::default_for(one);
                let other = ValueMark::default_for(other);
                assert!(one.hue != other.hue && one.outline != other.outline);
            }
        }
        assert_eq!(ValueMark::default_for("blue 2").hue, Blue);
    }

    #[test]
    fn the_values_of_one_key_have_distinct_shapes_and_keep_them() {
        assert_eq!(
            ValueMark::default_for("milk").outline,
            ValueMark::default_for("milk, right").outline
        );
        let mut marks = ValueMarks::default();
        let mut values = vec!["milk".to_owned(), "milk, right".to_owned(), "green".to_owned()];
        values.extend((0..40).map(|number| format!("v{number}")));
        for shown in values.windows(4) {
            let shown: Vec<&str> = shown.iter().map(String::as_str).collect();
            let before = marks.clone();
            marks.assign(&shown);
            let outlines: BTreeSet<u8> =
                shown.iter().map(|value| marks.mark_of(value).outline as u8).collect();
            assert_eq!(outlines.len(), shown.len(), "{shown:?}");
            for value in shown {
                assert!(before.find(value).is_none_or(|mark| *mark == marks.mark_of(value)));
            }
            assert_eq!(marks.mark_of("green"), ValueMark::default_for("green"));
        }
    }

    #[test]
    fn known_colours_have_their_colour_and_other_texts_are_spread() {
        assert_eq!(ValueMark::default_for(" Blue "), ValueMark::default_for("blue"));
        assert_eq!(ValueMark::default_for("purple").hue, Violet);
        let looks = |texts: &mut dyn Iterator<Item = String>| {
            let looks = texts
                .map(|text| ValueMark::default_for(&text))
                .map(|mark| (mark.hue as u8, mark.outline as u8));
            looks.collect::<BTreeSet<_>>().len()
        };
        assert!((0..100).all(|number| ValueMark::default_for(&format!("v{number}")).hue != Red));
        // Values of the load are numbered.
        assert!(looks(&mut (100..200).map(|number| format!("v{number}"))) > 40);
    }
}
