//! The picture of a question that arithmetic answers. It is derived from the conditions of the question's choices.

use super::{Condition, Question};
use crate::clocks::Clocks;

/// The most replicas that a picture has room for.
const MAX_REPLICAS: u16 = 16;

/// What is drawn in place of the run.
#[derive(Clone, Debug, PartialEq)]
pub enum Illustration {
    /// A row of replicas, with the quorums as sets.
    Quorums {
        /// The number of replicas.
        n: u16,
        /// The size of the read quorum, if it is known.
        r: Option<u16>,
        /// The size of the write quorum, if it is known.
        w: Option<u16>,
        /// Whether the answer is shown.
        is_answered: bool,
    },
    /// Pairs of clocks.
    Clocks {
        /// Each pair that a choice compares.
        pairs: Vec<Clocks>,
        /// Whether the answer is shown.
        is_answered: bool,
    },
}

impl Question {
    /// Returns the picture that replaces the run, or `None` if the run is shown or the choices have nothing in common
    /// to draw. Before the answer, it has only what all choices share.
    /// `shown` is the ID of the choice to draw, once the question is answered.
    pub fn illustration(&self, shown: Option<&str>) -> Option<Illustration> {
        let is_answered = shown.is_some();
        if self.has_picture() {
            return None;
        }
        let mut claims = Vec::new();
        let mut pairs = Vec::new();
        for choice in &self.choices {
            let mut leaves = Vec::new();
            choice.when.collect_leaves(&mut leaves);
            match leaves.first()? {
                Condition::Quorum(claim) => {
                    claims.push((claim, choice.id == shown.unwrap_or(&self.explained_choice_id)));
                }
                Condition::Clocks { first, second, .. } => {
                    let pair = Clocks::parse(first, second).ok()?;
                    if !pairs.contains(&pair) {
                        pairs.push(pair);
                    }
                }
                _ => return None,
            }
        }
        if claims.is_empty() {
            return Some(Illustration::Clocks { pairs, is_answered });
        }
        let (drawn, _) = claims.iter().find(|(_, is_drawn)| *is_drawn)?;
        let all = || claims.iter().map(|(claim, _)| claim);
        let has_one_n = all().all(|claim| claim.n == drawn.n);
        (pairs.is_empty() && has_one_n && drawn.n <= MAX_REPLICAS).then(|| Illustration::Quorums {
            n: drawn.n,
            r: (is_answered || all().all(|claim| claim.r == drawn.r)).then_some(drawn.r),
            w: (is_answered || all().all(|claim| claim.w == drawn.w)).then_some(drawn.w),
            is_answered,
        })
    }
}
