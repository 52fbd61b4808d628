//! The sizes of tests. A slow test is small by default, larger with `cargo xtask test --ci`, and has its full size with
//! `cargo xtask swarm`.

/// The environment variable that gives tests their full sizes. The value `ci` leaves out the largest.
pub const THOROUGH_VARIABLE: &str = "RINGSIDE_THOROUGH";

/// How large the tests are.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum Sizes {
    /// `cargo test` and `cargo xtask test`.
    Quick,
    /// `cargo xtask test --ci` and `--all`.
    Ci,
    /// `cargo xtask swarm`, and tests that rewrite their files.
    Large,
}

impl Sizes {
    /// Returns the value of [`THOROUGH_VARIABLE`] that selects these sizes.
    pub const fn variable_value(self) -> Option<&'static str> {
        match self {
            Self::Quick => None,
            Self::Ci => Some("ci"),
            Self::Large => Some("1"),
        }
    }

    fn current() -> Self {
        match std::env::var(THOROUGH_VARIABLE).ok().as_deref() {
            _ if std::env::var_os("RINGSIDE_BLESS").is_some() => Self::Large,
            None => Self::Quick,
            value if value == Self::Ci.variable_value() => Self::Ci,
            Some(_) => Self::Large,
        }
    }
}

/// Chooses between the size in the quick suite and the full size.
pub fn size<T>(quick: T, full: T) -> T {
    if Sizes::current() == Sizes::Quick { quick } else { full }
}

/// Chooses the size of a test whose full size takes too long for every commit.
pub fn large_size<T>(quick: T, ci: T, full: T) -> T {
    match Sizes::current() {
        Sizes::Quick => quick,
        Sizes::Ci => ci,
        Sizes::Large => full,
    }
}

/// Takes one of every `step` cases in the quick suite, and all cases otherwise.
pub fn one_in<T>(step: usize, cases: impl IntoIterator<Item = T>) -> impl Iterator<Item = T> {
    cases.into_iter().step_by(size(step, 1))
}
