//! The speed of virtual time: the automatic pace, or a fixed ratio to real time.

use ringside_language::text;

/// A fixed speed, as an index into the notches of the speed slider: 1, 2, 3 and 5 in each decade, from a thousandth of
/// real time to a thousand times real time.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Speed(u8);

/// The fixed speeds as (numerator, denominator), slowest first.
const DETENTS: [(u32, u32); 25] = [
    (1, 1000),
    (1, 500),
    (1, 300),
    (1, 200),
    (1, 100),
    (1, 50),
    (1, 30),
    (1, 20),
    (1, 10),
    (1, 5),
    (1, 3),
    (1, 2),
    (1, 1),
    (2, 1),
    (3, 1),
    (5, 1),
    (10, 1),
    (20, 1),
    (30, 1),
    (50, 1),
    (100, 1),
    (200, 1),
    (300, 1),
    (500, 1),
    (1000, 1),
];

impl Default for Speed {
    fn default() -> Self {
        Self::DEFAULT
    }
}

impl Speed {
    /// The default fixed speed, a thirtieth of real time. A message of ten milliseconds then takes a third of a second,
    /// which is slow enough to follow but not tedious.
    pub const DEFAULT: Self = Self(6);

    /// The index of the fastest speed.
    pub const LAST: u8 = DETENTS.len() as u8 - 1;

    /// Returns the speed at this index, or the fastest speed if the index is too large.
    pub fn detent(number: u8) -> Self {
        Self(number.min(Self::LAST))
    }

    /// Returns the index of the speed.
    pub const fn number(self) -> u8 {
        self.0
    }

    /// Returns the next faster speed, or `self` if it is the fastest.
    #[must_use]
    pub fn faster(self) -> Self {
        Self::detent(self.0 + 1)
    }

    /// Returns the next slower speed, or `self` if it is the slowest.
    #[must_use]
    pub const fn slower(self) -> Self {
        Self(self.0.saturating_sub(1))
    }

    /// The virtual time that passes per unit of real time.
    pub fn ratio(self) -> f64 {
        let (numerator, denominator) = DETENTS[usize::from(self.0)];
        f64::from(numerator) / f64::from(denominator)
    }

    /// Formats the speed for the screen, such as `1/50×` or `20×`.
    pub fn short(self) -> String {
        match DETENTS[usize::from(self.0)] {
            (numerator, 1) => format!("{numerator}×"),
            (numerator, denominator) => format!("{numerator}/{denominator}×"),
        }
    }

    /// Formats the speed for a URL, such as `1-50` or `20`.
    pub fn written(self) -> String {
        match DETENTS[usize::from(self.0)] {
            (numerator, 1) => numerator.to_string(),
            (numerator, denominator) => format!("{numerator}-{denominator}"),
        }
    }

    /// Parses the output of [`Speed::written`]. Returns `None` for any other text.
    pub fn read(text: &str) -> Option<Self> {
        (0..=Self::LAST).map(Self).find(|speed| speed.written() == text)
    }

    /// Formats the speed for a screen reader, such as `1/50 of real time` or `20 times real time`.
    pub fn spoken(self) -> String {
        match DETENTS[usize::from(self.0)] {
            (1, 1) => text!("real time").to_owned(),
            (numerator, 1) => text!("{numerator} times real time"),
            (numerator, denominator) => text!("{numerator}/{denominator} of real time"),
        }
    }
}

/// The factor by which the automatic pace is sped up or slowed down.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Tempo(u8);

/// Each factor as its label, its text in a URL, and its value, slowest first.
const TEMPI: [(&str, &str, f64); 5] = [
    ("1/4×", "1-4", 0.25),
    ("1/2×", "1-2", 0.5),
    ("1×", "1", 1.0),
    ("2×", "2", 2.0),
    ("4×", "4", 4.0),
];

impl Default for Tempo {
    fn default() -> Self {
        Self(2)
    }
}

impl Tempo {
    /// The index of the highest factor.
    pub const LAST: u8 = TEMPI.len() as u8 - 1;

    /// Returns the factor at this index, or the highest factor if the index is too large.
    pub fn detent(number: u8) -> Self {
        Self(number.min(Self::LAST))
    }

    /// Returns the index of the factor.
    pub const fn number(self) -> u8 {
        self.0
    }

    /// Returns the next higher or lower factor, or `self` if there is none.
    #[must_use]
    pub fn beside(self, faster: bool) -> Self {
        Self::detent(if faster { self.0 + 1 } else { self.0.saturating_sub(1) })
    }

    /// Returns the factor by which the automatic pace is sped up.
    pub fn factor(self) -> f64 {
        TEMPI[usize::from(self.0)].2
    }

    /// Formats the factor for the screen, such as `2×`.
    pub fn short(self) -> &'static str {
        TEMPI[usize::from(self.0)].0
    }
}

/// The chosen speed: the automatic pace or a fixed speed. Each keeps its value while the other is chosen.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SpeedChoice {
    /// Whether the automatic pace is chosen.
    pub is_automatic: bool,
    /// The factor of the automatic pace.
    pub tempo: Tempo,
    /// The fixed speed.
    pub fixed: Speed,
}

impl Default for SpeedChoice {
    fn default() -> Self {
        Self { is_automatic: true, tempo: Tempo::default(), fixed: Speed::DEFAULT }
    }
}

/// The name of the automatic pace in URLs and in storage.
const AUTOMATIC: &str = "auto";
const FACTOR: char = '~';

impl SpeedChoice {
    /// Returns the next faster or slower speed of the same kind, or `self` if there is none.
    #[must_use]
    pub fn beside(self, faster: bool) -> Self {
        if self.is_automatic {
            Self { tempo: self.tempo.beside(faster), ..self }
        } else {
            let fixed = if faster { self.fixed.faster() } else { self.fixed.slower() };
            Self { fixed, ..self }
        }
    }

    /// Returns the same choice, switched to the automatic pace or to the fixed speed.
    #[must_use]
    pub const fn automatic(self, is_automatic: bool) -> Self {
        Self { is_automatic, ..self }
    }

    /// Returns the speed of the same kind at this index.
    #[must_use]
    pub fn at(self, number: u8) -> Self {
        if self.is_automatic {
            Self { tempo: Tempo::detent(number), ..self }
        } else {
            Self { fixed: Speed::detent(number), ..self }
        }
    }

    /// Formats the speed for the screen, such as `2×` or `1/30×`.
    pub fn short(self) -> String {
        if self.is_automatic { self.tempo.short().to_owned() } else { self.fixed.short() }
    }

    /// Formats the speed for a screen reader.
    pub fn spoken(self) -> String {
        if self.is_automatic {
            text!("{factor} the automatic speed", factor = self.tempo.short())
        } else {
            self.fixed.spoken()
        }
    }

    /// Returns the fixed speed, or `None` if the automatic pace is chosen.
    pub fn ratio(self) -> Option<Speed> {
        (!self.is_automatic).then_some(self.fixed)
    }

    /// Formats the choice for a URL and for storage, such as `auto`, `auto~2` or `1-30`.
    pub fn written(self) -> String {
        match (self.is_automatic, TEMPI[usize::from(self.tempo.0)].1) {
            (false, _) => self.fixed.written(),
            (true, "1") => AUTOMATIC.to_owned(),
            (true, factor) => format!("{AUTOMATIC}{FACTOR}{factor}"),
        }
    }

    /// Parses the output of [`SpeedChoice::written`]. Returns `None` for any other text.
    pub fn read(text: &str) -> Option<Self> {
        let choice = Self::default();
        let Some(factor) = text.strip_prefix(AUTOMATIC) else {
            return Speed::read(text).map(|fixed| Self { is_automatic: false, fixed, ..choice });
        };
        if factor.is_empty() {
            return Some(choice);
        }
        let factor = factor.strip_prefix(FACTOR)?;
        let number = TEMPI.iter().position(|(_, written, _)| *written == factor)?;
        Some(Self { tempo: Tempo(number as u8), ..choice })
    }

    /// Switches to the speed that `other` has chosen, and keeps the value of `self` for the kind that is not chosen.
    #[must_use]
    pub const fn adopt(self, other: Self) -> Self {
        if other.is_automatic {
            Self { is_automatic: true, tempo: other.tempo, ..self }
        } else {
            Self { is_automatic: false, fixed: other.fixed, ..self }
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn tempi_end_at_both_sides() {
        let one = Tempo::default();
        assert_eq!((one.factor(), one.short()), (1.0, "1×"));
        assert_eq!(one.beside(true).beside(true).beside(true).short(), "4×");
        assert_eq!(one.beside(false).beside(false).beside(false).short(), "1/4×");
    }

    #[test]
    fn a_choice_is_read_back_and_keeps_what_is_not_chosen() {
        let automatic = SpeedChoice::default();
        assert_eq!(automatic.written(), "auto");
        assert_eq!(automatic.beside(true).written(), "auto~2");
        assert_eq!(automatic.automatic(false).written(), "1-30");
        for choice in [automatic, automatic.beside(false), automatic.automatic(false).beside(true)]
        {
            assert_eq!(SpeedChoice::read(&choice.written()), Some(choice));
        }
        for odd in ["", "auto~", "auto~3", "automatic", "1-31"] {
            assert_eq!(SpeedChoice::read(odd), None, "{odd}");
        }
        let own = SpeedChoice { fixed: Speed::detent(3), ..automatic };
        assert_eq!(own.adopt(automatic.beside(true)).fixed, Speed::detent(3));
        assert_eq!(own.adopt(automatic.automatic(false)).ratio(), Some(Speed::DEFAULT));
    }

    #[test]
    fn detents_span_a_thousandth_to_a_thousand_times() {
        let slowest = Speed::detent(0);
        let fastest = Speed::detent(u8::MAX);
        assert_eq!((slowest.short(), fastest.short()), ("1/1000×".into(), "1000×".into()));
        assert_eq!((slowest.slower(), fastest.faster()), (slowest, fastest));
        assert_eq!((slowest.written(), fastest.written()), ("1-1000".into(), "1000".into()));
        for number in 1..=Speed::LAST {
            let speed = Speed::detent(number);
            assert_eq!(Speed::read(&speed.written()), Some(speed));
            let ratio = speed.ratio() / Speed::detent(number - 1).ratio();
            assert!((1.4..2.1).contains(&ratio), "detent {number} is {ratio} times the one before");
        }
    }
}
