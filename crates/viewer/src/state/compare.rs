//! The rows of the table of N, R and W.

use ringside_lab::{Level, Quorum};

/// Returns the consistency levels that stores have names for, with their sizes among `n` replicas.
const fn levels(n: u16) -> [(Level, u16); 3] {
    [(Level::One, 1), (Level::Quorum, n / 2 + 1), (Level::All, n)]
}

/// Lists the rows for the N in force: each pair of levels, and the R and W in force.
pub fn quorums_to_compare(in_force: Quorum) -> Vec<Quorum> {
    let n = in_force.n();
    let pairs = (1..=n).flat_map(|r| (1..=n).filter_map(move |w| Quorum::new(n, r, w).ok()));
    pairs.filter(|row| *row == in_force || level_names(*row).is_some()).collect()
}

/// Names the levels of reads and writes, such as `ONE / QUORUM`, or returns `None` if R or W is no level.
pub fn level_names(quorum: Quorum) -> Option<String> {
    let name = |size| {
        levels(quorum.n()).into_iter().find(|level| level.1 == size).map(|level| level.0.name())
    };
    Some(format!("{} / {}", name(quorum.r())?, name(quorum.w())?))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_rows_follow_n_and_include_the_one_in_force() {
        for (n, r, w, count) in [(1, 1, 1, 1), (3, 1, 2, 9), (5, 3, 3, 9), (100, 2, 7, 10)] {
            let in_force = Quorum::new(n, r, w).expect("it is possible");
            let rows = quorums_to_compare(in_force);
            assert_eq!(rows.len(), count);
            assert!(rows.contains(&in_force) && rows.iter().all(|row| row.n() == n));
        }
    }
}
