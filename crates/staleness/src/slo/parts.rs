//! The steps by which a sliding window moves.

use super::{Lasting, Slo};

/// The maximum number of parts into which a window is divided.
const PARTS: u64 = 60;

/// The parts into which the window of an SLO is divided. The window slides by one part at a time, and the rules are
/// evaluated at the end of each part.
#[derive(Clone, Copy, Debug, PartialEq)]
pub struct WindowParts {
    /// The length of a part in seconds, after compression.
    pub part_s: u64,
    /// The number of parts: 60 at most.
    pub count: u64,
    /// The number by which all durations of the SLO are divided: 1 or more.
    pub compression: f64,
}

impl Slo {
    /// Returns the parts of the window, with all durations divided by `compression`.
    ///
    /// A part is a whole number of seconds. So a window shorter than a minute has fewer parts, and one of an uneven
    /// length is rounded up.
    pub fn parts(&self, compression: f64) -> WindowParts {
        let compression = if compression > 1.0 { compression } else { 1.0 };
        let window_s = (self.window_ms / compression / 1_000.0).ceil().min(1e9) as u64;
        let window_s = window_s.max(1);
        let part_s = window_s.div_ceil(PARTS);
        WindowParts { part_s, count: window_s.div_ceil(part_s), compression }
    }
}

impl WindowParts {
    /// Returns the length of this number of parts in milliseconds, after compression.
    pub(super) fn ms(&self, parts: u64) -> f64 {
        // Multiplied, not divided: whole milliseconds stay whole.
        parts as f64 * (self.part_s as f64 * 1_000.0)
    }

    /// Whether an indicator that was above its limit in this number of parts breaks the rule: parts in total for
    /// [`Lasting::Within`], and without a pause for [`Lasting::Running`]. [`Lasting::AtOnce`] does not depend on it.
    pub fn are_enough(&self, parts: u64, lasting: Lasting) -> bool {
        let lasted_ms = self.ms(parts) * self.compression;
        match lasting {
            Lasting::AtOnce => false,
            Lasting::Within { ms } => lasted_ms >= ms,
            Lasting::Running { ms } => lasted_ms > ms,
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_window_has_at_most_sixty_parts_of_whole_seconds() {
        let parts = |window_ms: f64, compression: f64| {
            let slo = Slo { window_ms, ..Slo::default() };
            let WindowParts { part_s, count, .. } = slo.parts(compression);
            (part_s, count)
        };
        assert_eq!([parts(3.6e6, 1.0), parts(3.6e6, 60.0)], [(60, 60), (1, 60)]);
        assert_eq!([parts(6e5, 60.0), parts(5.4e6, 60.0)], [(1, 10), (2, 45)]);
        assert_eq!([parts(61_000.0, 1.0), parts(60_000.0, 60.0)], [(2, 31), (1, 1)]);
    }

    #[test]
    fn a_total_includes_its_last_part_and_a_run_needs_one_more() {
        for compression in [1.0, 60.0] {
            let parts = Slo::default().parts(compression);
            let first = |lasting| (0..99).find(|number| parts.are_enough(*number, lasting));
            assert_eq!(first(Lasting::Within { ms: 300_000.0 }), Some(5));
            assert_eq!(first(Lasting::Running { ms: 600_000.0 }), Some(11));
            assert_eq!(first(Lasting::AtOnce), None);
        }
    }
}
