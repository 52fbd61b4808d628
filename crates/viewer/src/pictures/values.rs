//! Marks of values: a colour and a shape for each text, the same in every part of the page.
//!
//! A mark is a function of the text alone, so that a value looks the same on every node, in every view and in every
//! run. Shapes and letters carry the difference where colours can't.

use ringside_lab::story::opening::VALUES;

use Hue::{Blue, Green, Orange, Pink, Red, Teal, Violet, Yellow};

/// The colour of a mark.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[expect(missing_docs, reason = "each variant is the name of a colour")]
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

/// The outline of a mark.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
#[expect(missing_docs, reason = "each variant is the name of a shape")]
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

/// The names of colours, each with its mark. No two begin with the same letter.
const NAMED: [(&str, Hue, Outline); 8] = [
    ("blue", Blue, Outline::Circle),
    ("red", Red, Outline::Diamond),
    ("green", Green, Outline::Triangle),
    ("yellow", Yellow, Outline::Square),
    ("orange", Orange, Outline::Hexagon),
    ("violet", Violet, Outline::Funnel),
    ("pink", Pink, Outline::Cross),
    ("teal", Teal, Outline::House),
];

/// Other words for these colours. Their outlines are those of any other text.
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

/// The way in which a value is drawn.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct ValueMark {
    /// Its colour.
    pub hue: Hue,
    /// Its shape.
    pub outline: Outline,
    /// The letters that stand for the text where there is no room for it: the first one, and the last digit of a
    /// number at the end.
    pub letters: String,
}

impl Hue {
    /// All values, in the order of their declaration.
    pub const ALL: [Self; 8] = [Blue, Red, Green, Yellow, Orange, Violet, Pink, Teal];

    /// Returns the class whose custom properties are the colour and the ink on it.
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
    /// Returns the outline as an SVG path in a square of 16 units.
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
    /// Returns the mark of a value.
    pub fn of(value: &str) -> Self {
        let lower = value.trim().to_lowercase();
        let (word, number) = split_number(&lower);
        let letters = value.trim().chars().find(|letter| letter.is_alphanumeric()).into_iter();
        let digit =
            if word.is_empty() { None } else { number.and_then(|digits| digits.chars().last()) };
        let letters = letters.chain(digit).collect();
        if let Some((_, hue, outline)) = NAMED.into_iter().find(|named| named.0 == word) {
            return Self { hue, outline, letters };
        }
        let mixed = mix(&lower);
        // Red warns, so only the word gets it.
        let hues = [Blue, Green, Yellow, Orange, Violet, Pink, Teal];
        let hue = hues[mixed % hues.len()];
        let outline = NAMED[mixed / 8 % 8].2;
        let hue =
            SYNONYMS.into_iter().find(|synonym| synonym.0 == word).map_or(hue, |synonym| synonym.1);
        Self { hue, outline, letters }
    }
}

/// Returns the value that is proposed after another one.
pub fn proposed_after(value: &str) -> String {
    let next = VALUES.iter().position(|other| *other == value).map_or(0, |place| place + 1);
    VALUES[next % VALUES.len()].to_owned()
}

/// Returns the value that is proposed first.
pub fn first_proposed() -> String {
    VALUES[0].to_owned()
}

/// Splits a text into its beginning, without spaces at its end, and the number that ends it.
fn split_number(text: &str) -> (&str, Option<&str>) {
    let word = text.trim_end_matches(|it: char| it.is_ascii_digit());
    let number = &text[word.len()..];
    (word.trim_end(), Some(number).filter(|digits| !digits.is_empty()))
}

/// Returns a number that depends on every byte of a text (FNV-1a, with its high bits folded into the low ones).
fn mix(text: &str) -> usize {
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
    fn the_three_values_are_proposed_in_turn() {
        assert_eq!(VALUES.map(proposed_after), ["yellow", "green", "blue"]);
        assert_eq!(proposed_after("milk"), first_proposed());
    }

    #[test]
    fn proposed_values_differ_in_colour_in_outline_and_in_letter() {
        for (place, (one, ..)) in NAMED.into_iter().enumerate() {
            for (other, ..) in NAMED.into_iter().skip(place + 1) {
                let one = ValueMark::of(one);
                let other = ValueMark::of(other);
                assert!(one.hue != other.hue && one.outline != other.outline);
                assert_ne!(one.letters, other.letters);
            }
        }
        assert_eq!(ValueMark::of("blue 2").letters, "b2");
        assert_eq!(ValueMark::of("blue 2").hue, Blue);
    }

    #[test]
    fn known_colours_have_their_colour_and_other_texts_are_spread() {
        assert_eq!(
            ValueMark::of(" Blue "),
            ValueMark { letters: "B".to_owned(), ..ValueMark::of("blue") }
        );
        assert_eq!(ValueMark::of("purple").hue, Violet);
        let looks = |texts: &mut dyn Iterator<Item = String>| {
            let looks = texts
                .map(|text| ValueMark::of(&text))
                .map(|mark| (mark.hue as u8, mark.outline as u8));
            looks.collect::<BTreeSet<_>>().len()
        };
        assert!((0..100).all(|number| ValueMark::of(&format!("v{number}")).hue != Red));
        // Values of the load are numbered.
        assert!(looks(&mut (100..200).map(|number| format!("v{number}"))) > 40);
        for odd in ["", "   ", "\u{1f511}", "42", "a\u{301}1", "\u{5d0}\u{5d1}7"] {
            assert!(ValueMark::of(odd).letters.chars().count() <= 2, "{odd:?}");
        }
        assert_eq!(ValueMark::of("42").letters, "4");
    }
}
