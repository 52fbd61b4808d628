//! The laws of the swarm, on seeds beyond the first few thousand that it always runs.
#![cfg(not(target_arch = "wasm32"))]

use proptest::prelude::*;
use ringside_test_size::size;
use ringside_tests::swarm;

proptest! {
    // A smaller seed is no simpler run.
    #![proptest_config(ProptestConfig { cases: size(3, 16), max_shrink_iters: 0, ..ProptestConfig::default() })]

    #[test]
    fn a_random_cluster_obeys_the_laws_of_counters_and_checkers(seed: u32) {
        prop_assert_eq!(swarm::run(seed.into(), true, &mut |_| {}).failure, None);
    }
}

/// Each seed has one of the rarest cases, which about one run in a thousand reaches.
#[test]
#[ignore = "a long run: `cargo xtask test --all` includes it"]
fn the_laws_hold_for_failed_writes_dropped_tombstones_and_keys_that_move() {
    for seed in [1_389, 3_874, 4_564, 5_787, 7_014, 9_403, 9_549, 15_013] {
        assert_eq!(swarm::run(seed, true, &mut |_| {}).failure, None, "seed {seed}");
    }
}
