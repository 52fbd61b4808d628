//! The browser's storage of lectures: two tabs, deleting, full storage, and storage that the browser may delete.

use ringside_viewer::Message;
use ringside_viewer::modes::lecture::{
    Keeping, LectureChange, LectureDialog, LectureMessage, LibraryAction, ListSection,
    ListedLecture,
};
use ringside_viewer::state::notice::NoticeAction;
use ringside_viewer::state::storage::StorageKey;

use crate::harness::{Browser, Tab, assert_says};
use crate::lecture_editing::sizes;
use crate::lectures::{NEXT, hinted_handoff};

fn rows(tab: &Tab) -> Vec<ListedLecture> {
    let Some(LectureDialog::List(rows)) = &tab.model().snapshot.lecture_dialog else {
        panic!("the list is open")
    };
    rows.iter().filter(|row| row.section != ListSection::Plans).cloned().collect()
}

/// Opens "My lectures", and returns the rows of the user's own lectures.
pub(crate) fn listed(tab: &mut Tab) -> Vec<ListedLecture> {
    tab.send(LectureMessage::ShowList);
    rows(tab)
}

fn titles(tab: &mut Tab) -> Vec<String> {
    let titles = listed(tab).into_iter().map(|row| row.title).collect();
    tab.send(LectureMessage::CloseDialog);
    titles
}

fn act(tab: &mut Tab, action: fn(String) -> LibraryAction, title: &str) {
    let row = listed(tab).into_iter().find(|row| row.title == title).expect(title);
    tab.send(LectureMessage::Library(action(row.source)));
    tab.send(LectureMessage::CloseDialog);
}

fn rename(tab: &mut Tab, title: &str) {
    tab.change(LectureChange::SetTitle(title.to_owned()));
}

fn stored(tab: &Tab) -> String {
    tab.browser.storage[StorageKey::Lectures.name()].clone()
}

/// Opens the same address in another tab.
fn second_tab(first: &Tab) -> Tab {
    let mut browser = Browser::default();
    browser.storage.insert(StorageKey::Lectures.name(), stored(first));
    browser.open(&first.fragment())
}

/// Lets a tab hear of what another one has stored.
fn tell(tab: &mut Tab, other: &Tab) {
    tab.browser.storage.insert(StorageKey::Lectures.name(), stored(other));
    tab.deliver(Message::Stored(StorageKey::Lectures, stored(other)));
}

#[test]
fn two_tabs_keep_each_others_lectures() {
    let mut first = hinted_handoff();
    let mut second = second_tab(&first);
    second.wait_ms(600_000);
    second.send(LectureMessage::Library(LibraryAction::New));
    rename(&mut second, "Other");
    // The first tab has not heard of that lecture.
    first
        .browser
        .storage
        .insert(StorageKey::Lectures.name(), stored(&second) + "\nmy.1 {\"format\":2}");
    rename(&mut first, "Dynamo");
    first.reload();
    act(&mut first, LibraryAction::Duplicate, "Dynamo");
    let titles = titles(&mut first);
    assert_eq!(titles[..3], ["Dynamo (2)", "Dynamo", "Other"]);
    assert_says(&titles[3], "2 is unknown");
}

#[test]
fn a_tab_stops_editing_what_another_has_changed() {
    let mut first = hinted_handoff();
    let mut second = second_tab(&first);
    second.change(LectureChange::DeleteStep);
    tell(&mut first, &second);
    assert_eq!((first.lecture().keeping, sizes(&first)), (Keeping::Changed, vec![4]));
    first.change(LectureChange::SetWords("Lost".to_owned()));
    while first.model().can_undo {
        first.send(Message::Undo);
    }
    assert_eq!(stored(&first), stored(&second));
    first.send(LectureMessage::ContinueHere);
    assert_eq!((first.lecture().keeping, sizes(&first)), (Keeping::Kept, vec![3]));
}

#[test]
fn presenting_goes_on_after_a_deletion_and_continue_here_restores_the_lecture() {
    for is_removed in [false, true] {
        let mut first = hinted_handoff();
        let mut second = second_tab(&first);
        first.present();
        act(&mut second, LibraryAction::Delete, "My lecture");
        if is_removed {
            act(&mut second, LibraryAction::Remove, "My lecture");
        }
        tell(&mut first, &second);
        first.press(NEXT);
        assert_eq!((first.lecture().stop.step, first.notice()), (1, String::new()));
        first.send(LectureMessage::Edit);
        assert_eq!(first.lecture().keeping, Keeping::Deleted);
        first.send(LectureMessage::ContinueHere);
        first.reload();
        assert_eq!((first.lecture().keeping, sizes(&first)), (Keeping::Kept, vec![4]));
    }
}

#[test]
fn a_deleted_lecture_keeps_its_row_and_is_still_there_after_a_reload() {
    let mut tab = hinted_handoff();
    act(&mut tab, LibraryAction::Duplicate, "My lecture");
    let before = listed(&mut tab);
    tab.send(LectureMessage::Library(LibraryAction::Delete(before[1].source.clone())));
    let deleted = ListedLecture { belongs_in: Some(ListSection::Deleted), ..before[1].clone() };
    assert_eq!(rows(&tab), [before[0].clone(), deleted]);
    tab.reload();
    assert_eq!(listed(&mut tab)[0].section, ListSection::Deleted);
    act(&mut tab, LibraryAction::Restore, "My lecture");
    assert_eq!(listed(&mut tab)[0], before[1]);
}

#[test]
fn a_refused_change_is_stored_once_there_is_room() {
    let mut tab = hinted_handoff();
    act(&mut tab, LibraryAction::Duplicate, "My lecture");
    tab.browser.room_for_lectures = Some(stored(&tab).len());
    tab.add_step("Not stored");
    assert_says(tab.notice(), "Save its file");
    act(&mut tab, LibraryAction::Delete, "My lecture (2)");
    assert_eq!(tab.lecture().keeping, Keeping::Refused);
    tab.send(LectureMessage::Close);
    tab.send(LectureMessage::Close);
    assert!(tab.model().snapshot.lecture.is_none() && tab.model().has_unsaved_work());
    tab.back();
    tab.add_step("");
    let action = tab.model().notice.as_ref().and_then(|notice| notice.action);
    assert_eq!(action, Some(NoticeAction::RemoveDeletedLectures));
    tab.send(LectureMessage::Library(LibraryAction::RemoveAllDeleted));
    assert!(!tab.model().has_unsaved_work() && tab.model().notice.is_none());
    tab.reload();
    assert_eq!((tab.lecture().keeping, sizes(&tab)), (Keeping::Kept, vec![6]));
}

#[test]
fn a_refused_change_never_overwrites_that_of_another_tab() {
    let mut first = hinted_handoff();
    let mut second = second_tab(&first);
    first.browser.room_for_lectures = Some(0);
    rename(&mut first, "First");
    rename(&mut second, "Second");
    first.browser.room_for_lectures = None;
    tell(&mut first, &second);
    assert_eq!(first.lecture().keeping, Keeping::Changed);
    first.reload();
    assert_eq!(titles(&mut first), ["First", "Second"]);
}

#[test]
fn without_persistent_storage_closing_offers_a_file_until_one_has_the_lecture() {
    let mut tab = hinted_handoff();
    tab.browser.refuses_persistence = true;
    let is_file_offered = |tab: &mut Tab| {
        tab.reload();
        tab.send(LectureMessage::Close);
        tab.model().snapshot.lecture_dialog == Some(LectureDialog::SaveFile)
    };
    assert!(is_file_offered(&mut tab));
    tab.send(LectureMessage::Saved);
    assert!(tab.model().snapshot.lecture.is_none());
    tab.back();
    assert!(!is_file_offered(&mut tab));
    tab.back();
    rename(&mut tab, "Dynamo");
    assert!(is_file_offered(&mut tab));
}

#[test]
fn a_presenting_tab_hands_out_and_presents_the_stored_lecture() {
    let mut first = hinted_handoff();
    let source = listed(&mut first)[0].source.clone();
    let messages = [
        LectureMessage::CopyLink(None),
        LectureMessage::ShowHandout,
        LectureMessage::Library(LibraryAction::Present(source.clone())),
    ];
    for (message, title) in messages.into_iter().zip(["One", "Two", "Three"]) {
        first.present();
        let mut second = second_tab(&first);
        second.send(LectureMessage::Library(LibraryAction::Edit(source.clone())));
        rename(&mut second, title);
        tell(&mut first, &second);
        first.send(message);
        assert_eq!(first.lecture().lecture.title, title);
    }
}
