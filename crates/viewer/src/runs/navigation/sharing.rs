//! The link to the run or the puzzle that is shown.

use ringside_lab::{BuiltIn, LinkError};
use ringside_language::text;
use ringside_teaching::puzzle::SOLVED_PREFIX;

use crate::effect::Effect;
use crate::environment::Environment;
use crate::runs::url::{puzzle_fragment, replace_url, whole_run};
use crate::session::{PuzzleLink, Session};
use crate::state::notice::Notice;
use crate::state::place::{Place, Step, StoryPosition};
use crate::state::storage::StorageKey;
use crate::state::view_params::ViewParams;

pub(super) fn copy_link(session: &mut Session) {
    let fragment = shared_fragment(session);
    copy_fragment(session, fragment);
}

pub(super) fn share_link(session: &mut Session) {
    let fragment = shared_fragment(session);
    share_fragment(session, fragment);
}

/// Hands in the open challenge. The run in its link lasts to the end, so it need not wait for the check.
pub(crate) fn hand_in_run(session: &mut Session) {
    let fragment = match session.guide.time_limit() {
        Some(end) => session.lab().whole_link(end).map(|run| shared_view(session).append_to(&run)),
        None => shared_fragment(session),
    };
    hand_in(session, fragment);
}

/// Like [`copy_fragment`], with the student's name in the link if they have typed one.
pub(crate) fn hand_in(session: &mut Session, fragment: Result<String, LinkError>) {
    let name = session.environment.storage.get(StorageKey::Student).unwrap_or_default().trim();
    let name = Some(name).filter(|name| !name.is_empty());
    let fragment = fragment.map(|fragment| with_student(&fragment, name));
    copy_fragment(session, fragment);
}

/// Returns a fragment that is signed with this name, or with none.
pub(crate) fn with_student(fragment: &str, name: Option<&str>) -> String {
    let params = ViewParams::parse(fragment);
    match fragment.split_once('?') {
        Some((run, _)) if params.student.as_deref() != name => {
            ViewParams { student: name.map(str::to_owned), ..params }.append_to(run)
        }
        _ => fragment.to_owned(),
    }
}

/// Puts a link with this fragment into the address bar and on the clipboard.
pub(crate) fn copy_fragment(session: &mut Session, fragment: Result<String, LinkError>) {
    if let Some((link, done)) = publish(session, fragment) {
        session.emit(Effect::copy(link, &done));
    }
}

/// Like [`copy_fragment`], for the menu "Share", which has the link in a field already.
pub(crate) fn share_fragment(session: &mut Session, fragment: Result<String, LinkError>) {
    if let Some((text, done)) = publish(session, fragment) {
        let refused =
            text!("The browser denies access to the clipboard. Copy the link from the menu.");
        session.emit(Effect::CopyToClipboard {
            text,
            done: Notice::info(done),
            refused: Notice::info(refused),
        });
    }
}

/// Puts a fragment into the address bar. Returns its link, and the words that say that the link is copied.
fn publish(session: &mut Session, fragment: Result<String, LinkError>) -> Option<(String, String)> {
    let fragment =
        fragment.inspect_err(|error| session.refuse(text!("No link was copied: {error}."))).ok()?;
    // A lecture keeps its own address.
    let is_in_address_bar = session.lecture.is_none();
    if is_in_address_bar {
        // The browser's history keeps every address, so a name goes only to the clipboard.
        replace_url(session, with_student(&fragment, None));
    }
    let ViewParams { student, puzzle, .. } = ViewParams::parse(&fragment);
    let done = match puzzle {
        _ if let Some(name) = student => &text!("Link copied, signed “{name}”."),
        Some(address) if address.starts_with(SOLVED_PREFIX) => {
            text!("Link copied. It has the solutions of the puzzles.")
        }
        Some(_) => text!("Link copied. It holds no solution."),
        None if is_in_address_bar && session.environment.is_in_frame => text!("Link copied."),
        None if is_in_address_bar => text!("Link copied. It is in the address bar, too."),
        None => text!("Link copied. It opens this run, without the lecture."),
    };
    // The reader of a link from an embedded app wants the whole app.
    let Environment { app_url, parameters, .. } = &session.environment;
    let parameters = if session.embedding().is_some() { "" } else { parameters };
    Some((format!("{app_url}{parameters}#{fragment}"), done.to_owned()))
}

/// Returns the fragment for Share: the name of an untouched story, or else the [`present_fragment`].
pub(crate) fn shared_fragment(session: &mut Session) -> Result<String, LinkError> {
    let Some(built_in) = built_in_of_story(session) else { return present_fragment(session) };
    let scenario = Some(built_in.name.to_owned());
    let ViewParams { mut place, language, .. } = session.view_params();
    // Without a step, the story plays from its first one.
    place.take_if(|place| place.step == Step::Story(StoryPosition::Step(0)));
    Ok(ViewParams { scenario, place, language, ..ViewParams::default() }.append_to(""))
}

/// Returns the view as a link for other people has it.
fn shared_view(session: &Session) -> ViewParams {
    let view = session.view_params();
    ViewParams {
        place: view.place.and_then(Place::shared),
        key: view.key.filter(|key| !key.is_empty()),
        is_following: false,
        merge: None,
        ..view
    }
}

/// Returns the fragment of the run up to the present moment, or of the open puzzle.
pub(crate) fn present_fragment(session: &mut Session) -> Result<String, LinkError> {
    if let Some(address) = session.guide.puzzle_address() {
        return match session.environment.storage.get(StorageKey::Puzzles) {
            Some(solutions) if session.puzzle_link == PuzzleLink::Solutions => {
                puzzle_fragment(session, &format!("{SOLVED_PREFIX}{solutions}"))
            }
            _ => puzzle_fragment(session, address),
        };
    }
    let view_params = shared_view(session);
    if session.is_replaying_link() {
        let (link, position) = whole_run(session)?;
        return Ok(ViewParams { position, ..view_params }.append_to(&link));
    }
    if let Some(end) = session.guide.time_limit()
        && !session.is_time_up()
        && !session.lab().commands().is_empty()
        && !session.run.timeline.is_in_the_past()
    {
        // A student may hand this link in. It opens at the present moment, but its run lasts as long as grading needs.
        let view_params = ViewParams { position: Some(session.run.position()), ..view_params };
        return Ok(view_params.append_to(&session.lab().whole_link(end)?));
    }
    Ok(view_params.append_to(&session.run.timeline.link()?))
}

/// Returns the built-in scenario whose story leads the view, if the user has changed nothing.
fn built_in_of_story(session: &Session) -> Option<BuiltIn> {
    let story = session.guide.standalone_story()?;
    if story.has_original_run() && story.is_in_control() {
        BuiltIn::of(&session.run.scenario)
    } else {
        None
    }
}
