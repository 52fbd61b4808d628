//! The speed of virtual time. It is either a fixed ratio to real time, or the *automatic pace*, which shows interesting
//! messages in slow motion and skips the time between them.

/// A fixed speed, as an index into `SPEEDS`. The speeds range from a thousandth of real time to a thousand times real
/// time.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord)]
pub struct Speed(u8);

/// The fixed speeds, slowest first. Each is the ratio of virtual time to real time, as (numerator, denominator).
const SPEEDS: [(u32, u32); 25] = [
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

    /// One second of virtual time in each real second.
    pub const REAL_TIME: Self = Self(12);

    /// Ten times real time.
    pub const TIME_LAPSE: Self = Self(16);

    /// The index of the fastest speed.
    pub const LAST_INDEX: u8 = SPEEDS.len() as u8 - 1;

    /// Returns the speed at this index, or the fastest speed if the index is too large.
    pub fn from_index(index: u8) -> Self {
        Self(index.min(Self::LAST_INDEX))
    }

    /// Returns the next faster speed, or `self` if it is the fastest.
    #[must_use]
    pub fn faster(self) -> Self {
        Self::from_index(self.0 + 1)
    }

    /// Returns the next slower speed, or `self` if it is the slowest.
    #[must_use]
    pub const fn slower(self) -> Self {
        Self(self.0.saturating_sub(1))
    }

    /// The virtual time that passes per unit of real time.
    pub fn ratio(self) -> f64 {
        let (numerator, denominator) = SPEEDS[usize::from(self.0)];
        f64::from(numerator) / f64::from(denominator)
    }

    /// Formats the speed for the screen, such as `1/50×` or `20×`.
    pub fn label(self) -> String {
        match SPEEDS[usize::from(self.0)] {
            (numerator, 1) => format!("{numerator}×"),
            (numerator, denominator) => format!("{numerator}/{denominator}×"),
        }
    }

    /// Formats the speed for a URL, such as `1-50` or `20`.
    pub fn encode(self) -> String {
        match SPEEDS[usize::from(self.0)] {
            (numerator, 1) => numerator.to_string(),
            (numerator, denominator) => format!("{numerator}-{denominator}"),
        }
    }

    /// Parses the output of [`Speed::encode`]. Returns `None` for any other text.
    pub fn parse(text: &str) -> Option<Self> {
        (0..=Self::LAST_INDEX).map(Self).find(|speed| speed.encode() == text)
    }
}

/// The *tempo*: the factor by which the automatic pace is sped up or slowed down, as an index into `TEMPO_FACTORS`.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Tempo(u8);

/// The factors, slowest first, each as (label on the screen, text in a URL, value).
const TEMPO_FACTORS: [(&str, &str, f64); 5] = [
    ("1/4×", "1-4", 0.25),
    ("1/2×", "1-2", 0.5),
    ("1×", "1", 1.0),
    ("2×", "2", 2.0),
    ("4×", "4", 4.0),
];

impl Default for Tempo {
    fn default() -> Self {
        // The index of 1×.
        Self(2)
    }
}

impl Tempo {
    /// The index of the fastest tempo.
    pub const LAST_INDEX: u8 = TEMPO_FACTORS.len() as u8 - 1;

    /// Returns the tempo at this index, or the fastest tempo if the index is too large.
    pub fn from_index(index: u8) -> Self {
        Self(index.min(Self::LAST_INDEX))
    }

    /// Returns the next faster tempo if `faster` is set, and otherwise the next slower tempo. At either end of the
    /// range, it returns `self`.
    #[must_use]
    pub fn neighbour(self, faster: bool) -> Self {
        Self::from_index(if faster { self.0 + 1 } else { self.0.saturating_sub(1) })
    }

    /// Returns the factor by which the automatic pace is sped up.
    pub fn factor(self) -> f64 {
        TEMPO_FACTORS[usize::from(self.0)].2
    }

    /// Formats the factor for the screen, such as `2×`.
    pub fn label(self) -> &'static str {
        TEMPO_FACTORS[usize::from(self.0)].0
    }
}

/// The chosen speed, in one of two modes: the automatic pace or a fixed speed. Both `tempo` and `fixed` are always
/// stored, so switching the mode back restores the earlier value.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct SpeedChoice {
    /// Whether the automatic pace is chosen.
    pub is_automatic: bool,
    /// The tempo of the automatic pace.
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
const AUTOMATIC_NAME: &str = "auto";
const TEMPO_SEPARATOR: char = '~';

impl SpeedChoice {
    /// Returns the next faster or slower speed in the current mode, or `self` if there is none.
    #[must_use]
    pub fn neighbour(self, faster: bool) -> Self {
        if self.is_automatic {
            Self { tempo: self.tempo.neighbour(faster), ..self }
        } else {
            let fixed = if faster { self.fixed.faster() } else { self.fixed.slower() };
            Self { fixed, ..self }
        }
    }

    /// Returns the same choice, switched to the automatic pace or to the fixed speed.
    #[must_use]
    pub const fn with_automatic(self, is_automatic: bool) -> Self {
        Self { is_automatic, ..self }
    }

    /// Formats the speed for the screen, such as `2×` or `1/30×`.
    pub fn label(self) -> String {
        if self.is_automatic { self.tempo.label().to_owned() } else { self.fixed.label() }
    }

    /// Returns the fixed speed, or `None` if the automatic pace is chosen.
    pub fn fixed_speed(self) -> Option<Speed> {
        (!self.is_automatic).then_some(self.fixed)
    }

    /// Formats the choice for a URL and for storage, such as `auto`, `auto~2` or `1-30`.
    pub fn encode(self) -> String {
        match (self.is_automatic, TEMPO_FACTORS[usize::from(self.tempo.0)].1) {
            (false, _) => self.fixed.encode(),
            (true, "1") => AUTOMATIC_NAME.to_owned(),
            (true, factor) => format!("{AUTOMATIC_NAME}{TEMPO_SEPARATOR}{factor}"),
        }
    }

    /// Parses the output of [`SpeedChoice::encode`]. Returns `None` for any other text.
    pub fn parse(text: &str) -> Option<Self> {
        let default_choice = Self::default();
        let Some(suffix) = text.strip_prefix(AUTOMATIC_NAME) else {
            return Speed::parse(text).map(|fixed| Self {
                is_automatic: false,
                fixed,
                ..default_choice
            });
        };
        if suffix.is_empty() {
            return Some(default_choice);
        }
        let factor_text = suffix.strip_prefix(TEMPO_SEPARATOR)?;
        let index = TEMPO_FACTORS.iter().position(|(_, encoded, _)| *encoded == factor_text)?;
        Some(Self { tempo: Tempo(index as u8), ..default_choice })
    }

    /// Returns `self` with the mode of `other`, and with `other`'s speed for that mode. The speed of the unused mode is
    /// kept. For example, adopting `auto~2` sets `tempo` to 2× and leaves `fixed` unchanged.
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
        assert_eq!((one.factor(), one.label()), (1.0, "1×"));
        assert_eq!(one.neighbour(true).neighbour(true).neighbour(true).label(), "4×");
        assert_eq!(one.neighbour(false).neighbour(false).neighbour(false).label(), "1/4×");
    }

    #[test]
    fn a_choice_is_read_back_and_keeps_what_is_not_chosen() {
        let automatic = SpeedChoice::default();
        assert_eq!(automatic.encode(), "auto");
        assert_eq!(automatic.neighbour(true).encode(), "auto~2");
        assert_eq!(automatic.with_automatic(false).encode(), "1-30");
        for choice in
            [automatic, automatic.neighbour(false), automatic.with_automatic(false).neighbour(true)]
        {
            assert_eq!(SpeedChoice::parse(&choice.encode()), Some(choice));
        }
        for odd in ["", "auto~", "auto~3", "automatic", "1-31"] {
            assert_eq!(SpeedChoice::parse(odd), None, "{odd}");
        }
        let own = SpeedChoice { fixed: Speed::from_index(3), ..automatic };
        assert_eq!(own.adopt(automatic.neighbour(true)).fixed, Speed::from_index(3));
        assert_eq!(own.adopt(automatic.with_automatic(false)).fixed_speed(), Some(Speed::DEFAULT));
    }

    #[test]
    fn detents_span_a_thousandth_to_a_thousand_times() {
        let slowest = Speed::from_index(0);
        let fastest = Speed::from_index(u8::MAX);
        assert_eq!((slowest.label(), fastest.label()), ("1/1000×".into(), "1000×".into()));
        assert_eq!([Speed::REAL_TIME, Speed::TIME_LAPSE].map(Speed::label), ["1×", "10×"]);
        assert_eq!((slowest.slower(), fastest.faster()), (slowest, fastest));
        assert_eq!((slowest.encode(), fastest.encode()), ("1-1000".into(), "1000".into()));
        for index in 1..=Speed::LAST_INDEX {
            let speed = Speed::from_index(index);
            assert_eq!(Speed::parse(&speed.encode()), Some(speed));
            let ratio = speed.ratio() / Speed::from_index(index - 1).ratio();
            assert!((1.4..2.1).contains(&ratio), "detent {index} is {ratio} times the one before");
        }
    }
}
