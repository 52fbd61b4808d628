//! The ten-minute tour, and the offers that a presenter's remote takes.

use ringside_lab::Command;
use ringside_viewer::runs::navigation::RunMessage;
use ringside_viewer::state::offer::{GuideKind, Offer};
use ringside_viewer::{Message, Shortcut};

use crate::harness::{Browser, C, Tab, assert_says};

const NEXT: Shortcut = Shortcut::RemoteKey { forward: true };
const BACK: Shortcut = Shortcut::RemoteKey { forward: false };

fn offers(tab: &Tab) -> Vec<Offer> {
    tab.model().snapshot.offers.clone()
}

/// Presses the remote until the tour is over, and returns the caption at the end of each part.
fn last_captions(tab: &mut Tab, waits: bool) -> Vec<String> {
    let mut captions = Vec::new();
    while tab.model().guide.tour_part().is_some() {
        if waits {
            tab.wait_until(|model| model.snapshot.offers != [Offer::SkipAhead]);
        }
        if matches!(offers(tab)[..], [Offer::TourPart(_) | Offer::EndTour]) {
            captions.push(tab.caption());
        }
        tab.send(NEXT);
    }
    captions
}

#[test]
fn the_remote_alone_gives_the_tour_whether_the_teacher_waits_or_not() {
    for waits in [true, false] {
        let mut tab = Browser::with_fixed_speed().open("?scenario=partition");
        tab.send(RunMessage::OpenTour(0));
        let began_ms = tab.real_time_ms();
        let captions = last_captions(&mut tab, waits);
        let ends = [
            "after the quorum",
            "Ben’s write fails",
            "One version replaces the siblings",
            "Read repair has updated C",
            "Hinted handoff has updated C",
            "the fallback D counts as a vote",
            "A had the newer “colour”",
            "of 16 keys. Streaming is complete",
            "Healed: failed requests fell",
            "Healed ",
        ];
        assert_eq!(captions.len(), ends.len());
        for (caption, end) in captions.iter().zip(ends) {
            assert_says(caption, end);
        }
        assert!(
            tab.real_time_ms() - began_ms < 300_000.0,
            "half of the ten minutes is for talking"
        );
    }
}

#[test]
fn the_teacher_can_leave_the_tour_play_on_and_come_back() {
    let mut tab = Browser::default().open("?tour=4");
    assert_eq!(offers(&tab), [Offer::Crash(C)]);
    tab.send(NEXT);
    let writes = tab.cluster().totals.writes.ok;
    tab.click_write();
    assert!(offers(&tab).contains(&Offer::BackTo(GuideKind::Tour)) && !tab.is_up(C));
    tab.wait_until(|model| {
        model.snapshot.offers == [Offer::Restart(C), Offer::BackTo(GuideKind::Tour)]
    });
    tab.take(Offer::BackTo(GuideKind::Tour));
    assert!(
        !tab.is_up(C) && tab.cluster().totals.writes.ok == writes && offers(&tab) == [Offer::Write]
    );
    tab.send(Message::Undo);
    assert_eq!(tab.cluster().totals.writes.ok, writes + 1, "her own write is not lost");
    tab.send(NEXT);
    tab.send(BACK);
    assert!(tab.is_up(C) && offers(&tab) == [Offer::Crash(C)]);
    tab.send(NEXT);
    tab.send(Message::CloseTour);
    assert!(tab.model().guide.tour_part().is_none() && !tab.is_up(C));
}

#[test]
fn the_remote_goes_back_by_a_step_and_then_by_a_part() {
    let mut tab = Browser::default().open("?tour=2");
    tab.send(NEXT);
    assert_eq!(tab.model().snapshot.sides.len(), 2);
    tab.send(BACK);
    assert!(tab.model().snapshot.sides.is_empty() && offers(&tab) == [Offer::Partition]);
    tab.send(BACK);
    assert_eq!(tab.model().guide.tour_part(), Some(0));
}

#[test]
fn outside_the_tour_the_remote_takes_what_the_caption_offers() {
    let mut tab = Tab::first_visit();
    tab.send(Command::Crash(C));
    tab.click_write();
    for offer in [Offer::Restart(C), Offer::ReadFrom(C)] {
        tab.wait_until(|model| model.snapshot.offers.first() == Some(&offer));
        tab.send(NEXT);
    }
    tab.wait_until(|model| model.snapshot.ring.lagging_replicas.is_empty());
    assert_says(tab.caption(), "Read repair has updated C");
}

/// Returns the place in the tour and the run's commands, once the step has had its effects.
fn place_at_rest(tab: &mut Tab) -> (Option<usize>, Option<Offer>, usize) {
    tab.wait_ms(1_000);
    tab.wait_until(|model| model.snapshot.offers != [Offer::SkipAhead]);
    (tab.model().guide.tour_part(), offers(tab).first().copied(), tab.viewer.lab().commands().len())
}

#[test]
fn the_back_key_visits_every_step_of_the_tour_in_reverse() {
    let mut tab = Browser::default().open("?tour=1");
    let mut places = Vec::new();
    while tab.model().guide.tour_part().is_some() {
        places.push(place_at_rest(&mut tab));
        tab.send(NEXT);
    }
    for expected in places.into_iter().rev() {
        tab.send(BACK);
        assert_eq!(place_at_rest(&mut tab), expected);
    }
    assert!(!tab.model().steps.has(false));
}

#[test]
fn the_back_key_works_in_a_link_to_a_step_of_the_tour() {
    let mut tab = Browser::default().open("?tour=2");
    tab.send(NEXT);
    let after_partition = place_at_rest(&mut tab);
    tab.send(NEXT);
    place_at_rest(&mut tab);
    tab.pause();
    tab.wait_ms(1_000);
    let mut other = Browser::default().open(&tab.fragment());
    other.send(BACK);
    assert_eq!(place_at_rest(&mut other), after_partition);
}
