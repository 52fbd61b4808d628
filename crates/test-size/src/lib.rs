//! The sizes of tests. A slow test is small by default, and has its full size with `cargo xtask test --all`.

/// The environment variable that gives every test its full size.
pub const THOROUGH_VARIABLE: &str = "RINGSIDE_THOROUGH";

/// Chooses between the size in the quick suite and the full size. Tests that rewrite their files have the full size too.
pub fn size<T>(quick: T, full: T) -> T {
    let is_set = |name| std::env::var_os(name).is_some();
    if is_set(THOROUGH_VARIABLE) || is_set("RINGSIDE_BLESS") { full } else { quick }
}

/// Takes one of every `step` cases in the quick suite, and all cases otherwise.
pub fn one_in<T>(step: usize, cases: impl IntoIterator<Item = T>) -> impl Iterator<Item = T> {
    cases.into_iter().step_by(size(step, 1))
}
