//! A run that is saved as a link is restored completely, including its position.

use ringside_lab::timeline::Timeline;
use ringside_lab::{BuiltIn, Command, Lab, LinkError};
use ringside_store::{Duration, Instant, NodeId};

fn open() -> Timeline {
    let built_in = BuiltIn::find("healthy").expect("it is built in");
    let mut scenario = built_in.scenario().expect("it can be read");
    (scenario.workload.on, scenario.workload.rate) = (true, 200.0);
    Timeline::new(Lab::open(scenario).expect("it can be opened"))
}

fn ms(ms: u64) -> Instant {
    Instant::ZERO + Duration::from_ms(ms)
}

fn put(value: &str) -> Command {
    Command::Put { key: "colour".into(), value: value.into(), through: None, ttl: None }
}

/// Replays a saved run as the app does.
fn reopen(link: &str) -> Timeline {
    let (lab, moment) = Lab::open_link(link).expect("our own link");
    let mut timeline = Timeline::new(lab);
    timeline.advance_to(moment);
    timeline
}

#[test]
fn a_run_kept_in_its_past_comes_back_with_its_future() {
    let mut timeline = open();
    timeline.advance_to(ms(1_000));
    timeline.command(put("blue")).expect("possible");
    timeline.advance_to(ms(2_000));
    timeline.command(Command::Crash(NodeId(1))).expect("possible");
    timeline.advance_to(ms(3_000));
    let last = timeline.lab().digest();
    timeline.seek(ms(1_500));
    let at = timeline.now();
    let written = timeline.lab().entries_written();
    let digest = timeline.lab().digest();
    let link = timeline.whole_link().expect("it is short");
    assert_eq!(timeline.lab().digest(), digest, "to keep a run does not move it");

    let mut again = reopen(&link);
    assert_eq!((again.now(), again.lab().digest()), (ms(3_000), last));
    again.restore(at, written);
    assert_eq!((again.now(), again.furthest()), (ms(1_500), ms(3_000)));
    assert_eq!((again.lab().digest(), again.lab().commands().len()), (digest, 1));
}

#[test]
fn every_step_comes_back_also_where_several_share_an_instant() {
    let mut timeline = open();
    let mut shared = 0;
    let mut before = None;
    for _ in 0..600 {
        assert!(timeline.step(), "the load goes on");
        shared += u32::from(before == Some(timeline.now()));
        before = Some(timeline.now());
        let at = timeline.now();
        let written = timeline.lab().entries_written();
        if written.is_multiple_of(7) || written < 40 {
            let mut again = reopen(&timeline.whole_link().expect("it is short"));
            again.restore(at, written);
            assert_eq!(again.lab().digest(), timeline.lab().digest(), "at entry {written}");
        }
    }
    assert!(shared > 0, "no two steps were at one instant");

    let mut start = reopen(&open().whole_link().expect("it is short"));
    start.restore(Instant::ZERO, 0);
    assert_eq!(start.lab().digest(), open().lab().digest());
}

#[test]
fn a_run_that_no_link_can_hold_is_refused_by_that_name() {
    let mut timeline = open();
    // Values that do not get shorter by packing.
    let mut state = 1_u64;
    for _ in 0..80 {
        let value: String = (0..4_000)
            .map(|_| {
                state = state.wrapping_mul(6_364_136_223_846_793_005).wrapping_add(1);
                char::from(b'!' + (state >> 33) as u8 % 90)
            })
            .collect();
        timeline.command(put(&value)).expect("possible");
    }
    let refused = LinkError::TooLong { most: 200_000 };
    assert_eq!(timeline.whole_link(), Err(refused.clone()));
    assert_eq!(timeline.link(), Err(refused.clone()));
    assert!(refused.to_string().starts_with("the run is too long for a link"), "{refused}");
}
