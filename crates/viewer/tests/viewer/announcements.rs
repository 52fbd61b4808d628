//! What a screen reader hears under traffic.

use ringside_viewer::state::view::ViewKind;
use ringside_viewer::{Announcer, Message};

use crate::harness::{Tab, assert_says};

/// Returns what is announced within twelve seconds.
fn listen(tab: &mut Tab, announcer: &mut Announcer) -> Vec<String> {
    let mut heard = Vec::new();
    for _ in 0..60 {
        heard.extend(announcer.update(&tab.model(), tab.viewer.lab(), tab.real_time_ms()));
        tab.wait_ms(200);
    }
    heard
}

#[test]
fn an_action_and_its_settled_result_are_announced_once() {
    let mut tab = Tab::first_visit();
    let mut announcer = Announcer::default();
    tab.set_quorum(3, 1, 1);
    tab.look(ViewKind::Staleness);
    assert!(listen(&mut tab, &mut announcer).is_empty(), "without traffic, the caption speaks");
    let mut assert_hears = |tab: &mut Tab, expected: &[&str]| {
        let heard = listen(tab, &mut announcer);
        assert_eq!(heard.len(), expected.len(), "{heard:?}");
        heard.iter().zip(expected).for_each(|(text, part)| assert_says(text, part));
    };
    tab.send(Message::SwitchTraffic(true));
    assert_hears(&mut tab, &["Traffic is on", "of the reads are stale"]);
    tab.click_partition();
    assert_hears(&mut tab, &["A partition: Ann reaches", "Stale reads rose"]);
    assert_hears(&mut tab, &[]);
    tab.click_read();
    assert_hears(&mut tab, &["Ann reads.", "The read gets"]);
    tab.look(ViewKind::Ring);
    assert_hears(&mut tab, &["The answer came from"]);
    tab.click_write();
    assert_hears(&mut tab, &["Ann writes", "write succeeds"]);
    tab.set_quorum(3, 2, 1);
    assert_hears(&mut tab, &["and a read for 2", "A read can miss"]);
}
