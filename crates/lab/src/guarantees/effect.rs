//! The effect of a choice of N, R and W on staleness and latency, in words.

use ringside_language::text;
use ringside_store::Quorum;

use super::{ReadGuarantee, Strength};

impl ReadGuarantee {
    /// Describes how a choice of N, R and W affects staleness and latency, as a clause:
    /// `a read set always meets the last write; reads wait for 2 of 3, writes wait for 2 of 3`. This guarantee must
    /// have been computed for `quorum`.
    pub fn effect(&self, quorum: Quorum) -> String {
        let n = quorum.n();
        let r = quorum.r();
        let w = quorum.w();
        let staleness = match (self.strength(), quorum.overlap()) {
            (Strength::Broken, _) if self.has_levels => {
                text!("a read can miss the last write now, although the consistency levels overlap")
            }
            (Strength::Broken, _) => {
                text!("a read can miss the last write now, although R + W > N")
            }
            (Strength::Kept, _) if w == n => {
                text!("every replica has the write before it succeeds")
            }
            (Strength::Kept, _) => text!("a read quorum always includes the last write"),
            (Strength::Absent, 0) => text!("exactly one choice of replicas misses the last write"),
            (Strength::Absent, _) => text!("many choices of replicas miss the last write"),
        };
        let reads = match r {
            all if all == n => text!("reads wait for the slowest replica").to_owned(),
            1 => text!("reads wait for the fastest replica").to_owned(),
            _ => text!("reads wait for {r} of {n}"),
        };
        let writes = match w {
            all if all == n => text!("writes wait for the slowest replica").to_owned(),
            1 => text!("writes wait for the fastest replica").to_owned(),
            _ => text!("writes wait for {w} of {n}"),
        };
        format!("{staleness}; {reads}, {writes}")
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::guarantees::Exception;

    fn effect((n, r, w): (u16, u16, u16), exceptions: Vec<Exception>) -> String {
        let quorum = Quorum::new(n, r, w).expect("possible sizes");

        ReadGuarantee {
            overlap: quorum.overlap(),
            exceptions,
            are_ranges_moving: false,
            has_levels: false,
            is_sloppy: false,
        }
        .effect(quorum)
    }

    #[test]
    fn each_choice_has_its_effect_on_staleness_and_latency() {
        assert_eq!(
            effect((3, 1, 3), Vec::new()),
            "every replica has the write before it succeeds; reads wait for the fastest replica, \
             writes wait for the slowest replica"
        );
        assert!(
            effect((3, 2, 1), Vec::new())
                .starts_with("exactly one choice of replicas misses the last write")
        );
        assert!(
            effect((5, 1, 1), Vec::new())
                .contains("many choices of replicas miss the last write; reads wait for the")
        );
        assert!(effect((5, 3, 3), Vec::new()).contains("reads wait for 3 of 5"));
    }

    #[test]
    fn a_broken_guarantee_is_not_repeated() {
        let effect = effect((3, 2, 2), vec![Exception::Fallbacks(Vec::new())]);
        assert!(effect.starts_with("a read can miss the last write now"), "{effect}");
    }
}
