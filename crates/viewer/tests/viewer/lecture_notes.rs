//! Show in every picture, and the teacher's notes on highlighted things.

use ringside_lab::Command;
use ringside_lab::story::{Detail, Picture};
use ringside_viewer::drawing::scene::{Highlight, Rect, Scene, Shape, Size};
use ringside_viewer::modes::lecture::{LectureChange, LectureMessage};
use ringside_viewer::pictures::scene_of;
use ringside_viewer::views::staleness::picture::{Chart, Ink, Trace};
use ringside_viewer::views::versions::VersionsMessage;
use ringside_viewer::{LayoutMessage, Message, ViewFrame};

use crate::harness::{Browser, C, Tab, assert_says};

pub(crate) const STAGE: Size = Size { width: 1026.0, height: 433.0 };
const PHONE: Size = Size { width: 440.0, height: 560.0 };
const NOTE: &str = "Here the write and the read have to meet";

/// Records a step in which a picture has all its details.
fn step_in(picture: Picture) -> Tab {
    let mut tab = Tab::with_new_lecture();
    if matches!(picture, Picture::AllKeys | Picture::OverTime) {
        tab.set_quorum(3, 1, 1);
        tab.send(Message::SwitchTraffic(true));
        tab.click_partition();
        tab.play_for_ms(6_000);
    } else if picture == Picture::Versions {
        tab.send(VersionsMessage::MakeConflict);
    } else {
        tab.send(Command::Crash(C));
        tab.click_write();
        tab.outcome();
        tab.send(Command::Restart(C));
        tab.click_read();
        tab.outcome();
        tab.set_quorum(3, 3, 2);
        tab.click_read();
    }
    tab.send(LayoutMessage::ShowPicture(picture));
    tab.add_step("");
    tab.change(LectureChange::ShowDetail(Detail::OtherKeys, true));
    tab
}

fn scene(tab: &Tab, size: Size, highlight: &Highlight) -> Scene {
    let ViewFrame::Strips(strips) = &tab.model().snapshot.view_frame else {
        return scene_of(&tab.viewer, size).expect("a scene");
    };
    Chart::directed(size, highlight, |size| Chart::of_strips(strips, size)).scene
}

#[test]
fn each_entry_of_show_removes_something_from_its_picture() {
    for (picture, count) in [
        (Picture::OneKey, 11),
        (Picture::AllKeys, 4),
        (Picture::Versions, 5),
        (Picture::OverTime, 5),
    ] {
        let mut tab = step_in(picture);
        let shown =
            |tab: &Tab| (scene(tab, STAGE, &Highlight::default()).groups, tab.model().state_line());
        let whole = shown(&tab);
        let details: Vec<Detail> = tab.model().details().collect();
        assert_eq!(details.len(), count, "{details:?}");
        for detail in details {
            tab.change(LectureChange::ShowDetail(detail, false));
            assert!(shown(&tab) != whole, "{picture:?} has not lost {detail:?}");
            assert_eq!(tab.model().details().count(), count, "it can be shown again");
            tab.change(LectureChange::ShowDetail(detail, true));
        }
    }
    assert_eq!(Vec::from_iter(step_in(Picture::Gossip).model().details()), [Detail::StateLine]);
}

#[test]
fn a_note_on_any_thing_is_whole_and_covers_nothing() {
    for picture in [
        Picture::OneKey,
        Picture::AllKeys,
        Picture::Ranges,
        Picture::Messages,
        Picture::Versions,
        Picture::Gossip,
        Picture::OverTime,
    ] {
        let mut tab = step_in(picture);
        tab.send(LectureMessage::Pick(true));
        let mut names: Vec<String> = scene(&tab, STAGE, &tab.model().selection.highlight())
            .picks
            .into_iter()
            .map(|pick| pick.name)
            .collect();
        names.sort();
        names.dedup();
        assert!(!names.is_empty(), "{picture:?}");
        tab.send(LectureMessage::Pick(false));
        for name in names {
            tab.change(LectureChange::ToggleHighlight(name.clone()));
            tab.change(LectureChange::SetNote { name: name.clone(), note: NOTE.to_owned() });
            for size in [STAGE, PHONE] {
                check_note(
                    &scene(&tab, size, &tab.model().selection.highlight()),
                    &format!("{name} in {picture:?} at {size:?}"),
                );
            }
            tab.change(LectureChange::ToggleHighlight(name));
        }
    }
}

#[test]
fn a_note_on_a_plot_stands_in_its_row_and_covers_no_trace() {
    let mut tab = step_in(Picture::OverTime);
    let name = Detail::StaleReads.name().to_owned();
    tab.change(LectureChange::ToggleHighlight(name.clone()));
    tab.change(LectureChange::SetNote { name: name.clone(), note: "too many".to_owned() });
    tab.change(LectureChange::ShowDetail(Detail::Latency, false));
    tab.change(LectureChange::ShowDetail(Detail::StaleReplicas, false));
    let ViewFrame::Strips(strips) = &tab.model().snapshot.view_frame else { panic!("no plots") };
    let highlight = Highlight { is_picking: true, ..tab.model().selection.highlight() };
    let chart = Chart::directed(STAGE, &highlight, |size| Chart::of_strips(strips, size));
    let (_, note) = chart.scene.texts().last().expect("the note");
    let rows = &chart.scene.picks;
    assert!(
        rows.iter().all(|row| row.area.overlaps(note) == (row.name == name)),
        "{note:?} in {rows:?}"
    );
    let traces = chart.traces.iter().filter(|trace| trace.ink != Ink::Card);
    assert!(traces.flat_map(Trace::areas).all(|area| !area.overlaps(note)));
}

fn check_note(scene: &Scene, case: &str) {
    let (note, others) = scene.groups.split_last().expect("a scene has a group");
    let count = note.shapes.iter().filter(|shape| matches!(shape, Shape::Text(_))).count();
    let texts: Vec<_> = scene.texts().collect();
    let (other_texts, lines) = texts.split_at(texts.len() - count);
    assert_eq!(
        lines.iter().map(|(line, _)| line.content.as_str()).collect::<Vec<_>>().join(" "),
        NOTE,
        "{case}"
    );
    assert!(
        !note.is_dimmed(0) && lines.iter().all(|(_, area)| area.is_within(scene.size)),
        "{case}"
    );
    let mut areas: Vec<_> = other_texts.iter().map(|(_, area)| *area).collect();
    for group in others.iter().filter(|group| !group.is_passing) {
        for shape in &group.shapes {
            if let Shape::Box(_, area, _) | Shape::Value(_, area) = *shape {
                areas.push(Rect {
                    centre: area.centre.moved(group.origin.x, group.origin.y),
                    ..area
                });
            }
        }
    }
    assert!(areas.iter().all(|area| lines.iter().all(|(_, line)| !line.overlaps(*area))), "{case}");
}

#[test]
fn a_note_is_part_of_its_steps_address_alone() {
    let mut tab = step_in(Picture::OneKey);
    tab.change(LectureChange::ToggleHighlight("A".to_owned()));
    tab.change(LectureChange::SetNote {
        name: "A".to_owned(),
        note: "in both: R + W > N".to_owned(),
    });
    let address = tab.lecture().lecture.parts[0].steps[0].address.clone();
    assert_says(Browser::default().open(&address).scene().description, "A: in both: R + W > N.");
    tab.add_step("");
    assert_eq!(tab.model().selection.emphasis.notes, []);
}
