//! The row of offers under the caption. The guide and the views propose offers, and only this file limits them.

use std::cmp::Reverse;

use ringside_lab::NodeId;

use crate::state::offer::Offer;

const MAX_LINKS: usize = 2;

/// At most one filled button, and at most two links after it.
pub(super) struct OfferRow {
    pub(super) button: Option<Offer>,
    pub(super) links: Vec<Offer>,
}

impl OfferRow {
    /// Chooses among the proposed offers, the likeliest first. `restartable` is the node that the side panel offers to
    /// restart, and `does_course_lead` says that nothing is left to show before the course.
    pub(super) fn new(
        proposed: &[Offer],
        restartable: Option<NodeId>,
        does_course_lead: bool,
    ) -> Self {
        let button = proposed
            .first()
            .copied()
            .filter(|first| !is_aside(*first) && (does_course_lead || !first.opens_course()));
        let mut links = Vec::new();
        for offer in &proposed[usize::from(button.is_some())..] {
            let is_repeated = button.iter().chain(&links).any(|shown| are_alike(*shown, *offer));
            if !is_repeated && !is_in_side_panel(*offer, restartable) {
                links.push(*offer);
            }
        }
        while links.len() > MAX_LINKS {
            let spare = (0..links.len()).min_by_key(|index| (need(links[*index]), Reverse(*index)));
            links.remove(spare.expect("there are links"));
        }
        Self { button, links }
    }
}

/// Whether an offer is never the next thing to do.
const fn is_aside(offer: Offer) -> bool {
    matches!(
        offer,
        Offer::SkipAhead
            | Offer::SkipToSuspicion
            | Offer::Measure
            | Offer::WatchAgain
            | Offer::Explain(_)
            | Offer::ShowAlert
            | Offer::ShowRanges
            | Offer::BackTo(_)
    )
}

fn are_alike(one: Offer, other: Offer) -> bool {
    one == other
        || matches!(
            (one, other),
            (Offer::Show(_), Offer::Show(_)) | (Offer::Explain(_), Offer::Explain(_))
        )
}

fn is_in_side_panel(offer: Offer, restartable: Option<NodeId>) -> bool {
    match offer {
        Offer::Restart(node) => restartable == Some(node),
        Offer::Write
        | Offer::WriteAsBen
        | Offer::Read
        | Offer::Partition
        | Offer::Heal
        | Offer::AddNode => true,
        _ => false,
    }
}

/// How much a link is needed. Of equal links, the last one goes first.
#[derive(PartialEq, Eq, PartialOrd, Ord)]
enum Need {
    /// Details has it too.
    InDetails,
    /// A tab or the choice of the chart opens the same picture.
    OtherPicture,
    Usual,
    /// No other control does the same.
    OnlyWay,
    /// It leads back to a guide.
    WayBack,
}

const fn need(offer: Offer) -> Need {
    match offer {
        Offer::Measure | Offer::Merge => Need::InDetails,
        Offer::ShowNodes
        | Offer::ShowRanges
        | Offer::ShowTrees
        | Offer::ShowOverTime
        | Offer::ShowWindows
        | Offer::ShowAlert => Need::OtherPicture,
        Offer::ShareKeys | Offer::WatchAgain => Need::OnlyWay,
        Offer::BackTo(_) | Offer::BackToLecture { .. } => Need::WayBack,
        _ => Need::Usual,
    }
}

#[cfg(test)]
mod tests {
    use ringside_lab::timeline::CaseKind::{FailedRequest, StaleRead};

    use super::*;
    use Offer::{FirstLesson, Heal, Measure, ShareKeys, Show, ShowAlert, SkipAhead, UseMajorities};

    fn row(proposed: &[Offer]) -> (Option<Offer>, Vec<Offer>) {
        let row = OfferRow::new(proposed, None, false);
        (row.button, row.links)
    }

    #[test]
    fn one_button_and_two_links_remain() {
        let many = [
            UseMajorities(2),
            Heal,
            Measure,
            Show(StaleRead),
            Show(FailedRequest),
            ShowAlert,
            ShareKeys,
        ];
        assert_eq!(row(&many), (Some(UseMajorities(2)), vec![Show(StaleRead), ShareKeys]));
        assert_eq!(row(&[Heal, Measure]), (Some(Heal), vec![Measure]));
    }

    #[test]
    fn an_aside_is_never_the_button() {
        assert_eq!(row(&[SkipAhead, FirstLesson]), (None, vec![SkipAhead, FirstLesson]));
        assert_eq!(row(&[FirstLesson]), (None, vec![FirstLesson]));
        assert_eq!(OfferRow::new(&[FirstLesson], None, true).button, Some(FirstLesson));
    }
}
