//! Ready parts: typed examples, stories, lessons, puzzles, incidents and the parts of the tour.

use ringside_lab::format::shortened;
use ringside_lab::{BUILT_IN, BuiltIn, Scenario};
use ringside_language::{text, translated};
use ringside_teaching::course::Unit;
use ringside_teaching::example::{ExampleError, normalized};
use ringside_teaching::lecture::{LecturePart, MAX_TITLE};
use ringside_teaching::lesson::{DEMOS, Demo, INCIDENTS, LESSONS};
use ringside_teaching::puzzle::LEVELS;
use thiserror::Error;

use super::frame::ReadyGroup;
use super::step::is_same_scenario;
use crate::guide::{StoryPosition, tour_titles};
use crate::message::{Direction, ExampleMessage, RunMessage};
use crate::modes::example::{mistake_in, own_texts};
use crate::runs::navigation::lectures::open_in_place;
use crate::runs::navigation::links::{FragmentError, Link};
use crate::runs::navigation::restore_state;
use crate::session::Session;
use crate::state::lesson::Section;
use crate::state::place::{ExampleStep, LessonStep, Step, TourStep};
use crate::state::puzzle_address;
use crate::state::storage::Storage;
use crate::state::view_params::ViewParams;

/// The reason why a link cannot be a part. Its text completes a sentence.
#[derive(Debug, Error)]
pub(super) enum PartError {
    #[error(transparent)]
    Fragment(#[from] FragmentError),
    #[error("{}", text!("a lesson from a file can’t be a part, because a link does not hold it"))]
    LessonFromFile,
    #[error("{}", text!("this link opens no run, example, lesson or puzzle"))]
    NoPart,
    #[error("{}", text!("a lecture can’t be a part of another lecture"))]
    Lecture,
    #[error("{}", text!("this example has a mistake: {mistake}", mistake = .0.message()))]
    Mistake(ExampleError),
}

/// Returns the step of the guide that an address opens, or `None` for a puzzle or a run without steps.
fn step_of(view: &ViewParams) -> Option<Step> {
    match view.step() {
        _ if view.puzzle.is_some() => None,
        _ if view.text.is_some() => Some(Step::Example(ExampleStep::at_line(0))),
        Some(step @ (Step::Lesson(_) | Step::Tour(TourStep { part: Some(_), .. }))) => {
            Some(step.clone())
        }
        step => (view.scenario.is_some() && (view.position.is_none() || step.is_some()))
            .then_some(Step::Story(StoryPosition::Step(0))),
    }
}

/// Returns a word for what a ready part opens.
pub fn kind_of_part(part: &LecturePart) -> &'static str {
    let view = ViewParams::parse(&part.address);
    match step_of(&view) {
        Some(Step::Example(_)) => text!("example"),
        Some(Step::Story(_)) => text!("story"),
        Some(Step::Lesson(step)) if INCIDENTS.contains(&&*step.position.name) => text!("incident"),
        Some(Step::Lesson(_)) => text!("lesson"),
        Some(Step::Tour(_) | Step::Opening(_)) => text!("tour"),
        None if view.puzzle.is_some() => text!("puzzle"),
        None => text!("run"),
    }
}

/// Returns the part that opens a link at its beginning, or `None` if the link is that of a run without steps.
pub(super) fn part_for(link: &str) -> Result<Option<LecturePart>, PartError> {
    let Link { lab, mut view, .. } = Link::read(link)?;
    let scenario = lab.scenario();
    if view.lecture.is_some() {
        return Err(PartError::Lecture);
    }
    if matches!(view.step(), Some(Step::Example(_))) {
        view.text = view.text.or(scenario.example.as_ref().map(|example| example.text.clone()));
    }
    let mut beginning = ViewParams { puzzle: view.puzzle.clone(), ..ViewParams::default() };
    let mut run = String::new();
    let title = match (step_of(&view), view.puzzle) {
        (Some(Step::Example(_)), _) => {
            let text = normalized(&view.text.unwrap_or_default());
            let title = text.lines().find_map(|line| line.trim().strip_prefix("title "));
            let title = title.unwrap_or(text!("My example")).to_owned();
            beginning.text = Some(text);
            beginning.picture = view.picture.filter(|_| view.place.is_none());
            beginning.names_no_chart = view.names_no_chart;
            title
        }
        (Some(Step::Lesson(LessonStep { position, .. })), _) => {
            let unit = Unit::find(&position.name).ok_or(PartError::LessonFromFile)?;
            let is_shown = |demo: &&Demo| {
                demo.lesson == unit.name && matches!(position.section, Section::Demo(_))
            };
            let demo = DEMOS.iter().find(is_shown);
            let position = position.at(match position.section {
                _ if unit.is_incident() => Section::Incident("".into()),
                Section::Demo(_) => Section::Demo(0),
                _ => Section::Goal,
            });
            beginning.place =
                Some(Step::Lesson(LessonStep { position, story: None, question: None }).into());
            demo.map_or(unit.title, |demo| demo.title.text().to_owned())
        }
        (Some(Step::Tour(TourStep { part, .. })), _) => {
            beginning.place = Some(Step::Tour(TourStep::start(part)).into());
            tour_titles().nth(part.unwrap_or_default()).ok_or(PartError::NoPart)?.to_owned()
        }
        (Some(step), _) => {
            beginning.scenario = view.scenario;
            beginning.place = Some(step.into());
            translated(&scenario.title).to_owned()
        }
        (None, Some(address)) if address == puzzle_address::OWN => {
            run = lab.link_to_now().map_err(FragmentError::from)?;
            scenario.title.clone()
        }
        (None, Some(address)) => Unit::find(&address).ok_or(PartError::NoPart)?.title,
        (None, None) => return Ok(None),
    };
    let title = shortened(&title, MAX_TITLE - 1);
    Ok(Some(LecturePart { title, address: beginning.append_to(&run), ..LecturePart::default() }))
}

/// Like [`part_for`], for a link that the user has given. An example must be free of mistakes.
pub(super) fn checked_part_for(link: &str) -> Result<Option<LecturePart>, PartError> {
    let part = part_for(link)?;
    let text = part.as_ref().and_then(|part| ViewParams::parse(&part.address).text);
    text.and_then(|text| mistake_in(&text)).map_or(Ok(part), |error| Err(PartError::Mistake(error)))
}

/// Whether a ready part is a story, which can be turned into steps.
pub fn is_story(part: &LecturePart) -> bool {
    matches!(step_of(&ViewParams::parse(&part.address)), Some(Step::Story(_)))
}

pub(super) fn address_of_example(text: String) -> String {
    ViewParams { text: Some(text), ..ViewParams::default() }.append_to("")
}

/// Lists what "Add a ready part" offers.
pub(super) fn catalogue(storage: &Storage) -> Vec<ReadyGroup> {
    let group = |title, addresses: &mut dyn Iterator<Item = String>| ReadyGroup {
        title,
        parts: addresses.filter_map(|address| part_for(&address).ok()?).collect(),
    };
    let lesson = |name: &&str| format!("?lesson={name}");
    let story = |built_in: BuiltIn| format!("?scenario={}", built_in.name);
    vec![
        group(
            text!("My typed examples"),
            &mut own_texts(storage).into_iter().map(address_of_example),
        ),
        group(text!("Lessons"), &mut LESSONS.iter().map(lesson)),
        group(
            text!("Ready demos"),
            &mut DEMOS.iter().map(|demo| format!("?lesson={}.demo", demo.lesson)),
        ),
        group(text!("Runs"), &mut BUILT_IN.into_iter().map(story)),
        group(
            text!("The tour"),
            &mut (1..=tour_titles().count()).map(|number| format!("?tour={number}")),
        ),
        group(text!("Puzzles"), &mut LEVELS.iter().map(|level| format!("?puzzle={}", level.name))),
        group(text!("Incidents"), &mut INCIDENTS.iter().map(lesson)),
    ]
}

/// A ready part that is shown. Its steps are the guide's.
pub(super) struct ReadyRun {
    address: String,
    /// What that address says.
    beginning: ViewParams,
    scenario: Scenario,
    /// Whether the part has been opened, but its code has yet to show it.
    pub(super) is_awaited: bool,
    /// Whether the part is on its way to its last step, because the user has entered it backwards.
    pub(super) is_going_to_end: bool,
}

impl ReadyRun {
    pub(super) fn read(address: &str) -> Result<Self, PartError> {
        let link = Link::read(address)?;
        if link.view.lecture.is_some() {
            return Err(PartError::Lecture);
        }
        Ok(Self {
            address: address.to_owned(),
            scenario: link.lab.scenario().clone(),
            beginning: link.view,
            is_awaited: false,
            is_going_to_end: false,
        })
    }

    pub(super) const fn is_example(&self) -> bool {
        self.beginning.text.is_some()
    }

    /// Whether it is the typed example with this text.
    pub(super) fn has_text(&self, text: &str) -> bool {
        self.beginning.text.as_ref().is_some_and(|own| normalized(own).trim() == text.trim())
    }

    /// Returns the step at which its guide begins. A puzzle has none.
    pub(super) fn first_step(&self) -> Option<Step> {
        step_of(&self.beginning)
    }

    /// Opens the part at its beginning.
    pub(super) fn open(&mut self, session: &mut Session) {
        let Ok(link) = Link::read(&self.address) else {
            unreachable!("the address has been read before")
        };
        open_in_place(session, link);
        self.is_awaited = self.is_example();
        self.is_going_to_end = false;
        if self.is_example() {
            session.post(ExampleMessage::Present(true));
        }
    }

    /// Whether a view of a scenario has the part's guide, even if the user has left that guide.
    fn is_guide_of(&self, view: &ViewParams, scenario: &Scenario) -> bool {
        let Some(own) = step_of(&self.beginning) else {
            return view.puzzle == self.beginning.puzzle
                && (view.puzzle.is_some() || is_same_scenario(scenario, &self.scenario));
        };
        // All stories have steps of one kind, and so have all examples. Their scenarios tell them apart.
        let has_scenario = match (&own, &scenario.example, &self.beginning.text) {
            (Step::Story(_), ..) => is_same_scenario(scenario, &self.scenario),
            (_, Some(example), Some(text)) => {
                ["", normalized(text).trim()].contains(&example.text.trim())
            }
            _ => true,
        };
        // A story that an address does not put at a step has none while it is prepared.
        has_scenario
            && view.step().map_or(self.beginning.place.is_none() && !self.is_example(), |step| {
                step.has_guide_of(&own)
            })
    }

    fn has_guide(&self, session: &Session) -> bool {
        self.is_guide_of(&session.view_params(), &session.run.scenario)
    }

    pub(super) fn is_left(&self, session: &Session) -> bool {
        let has_acted = session.run.has_actions && session.guide.place().is_none();
        !self.is_awaited
            && (!self.has_guide(session) || has_acted || session.guide.left_guide().is_some())
    }

    pub(super) fn follow(&mut self, session: &Session) {
        self.is_awaited &= !self.has_guide(session);
    }

    pub(super) fn work(&mut self, session: &mut Session) {
        stop_at_end_of_tour_step(session);
        if self.is_going_to_end && !self.is_awaited {
            self.is_going_to_end = !self.is_left(session) && !session.approach_step(usize::MAX);
        }
    }

    pub(super) fn press_remote_key(&self, session: &mut Session, forward: bool) {
        if !self.is_awaited && !self.is_going_to_end && session.guide.awaited_step().is_none() {
            session.press_remote_key(forward);
        }
    }

    /// Returns to the step at which the user has left the part. Returns `false` if the part has to begin again.
    pub(super) fn come_back(&self, session: &mut Session) -> bool {
        if self.has_guide(session) && session.guide.left_guide().is_some() {
            session.post(RunMessage::BackToGuide);
            return true;
        }
        let stop = session.lecture.as_ref().map(|place| place.stop);
        let states = session.undo.entries(Direction::Undo).map(|entry| &entry.state);
        let last_step = states
            .take_while(|state| state.view.lecture.as_ref().map(|place| place.stop) == stop)
            .filter(|state| state.view.place.as_ref().is_some_and(|place| !place.is_away))
            .find(|state| self.is_guide_of(&state.view, &state.scenario))
            .cloned();
        last_step.inspect(|state| restore_state(session, state)).is_some()
    }
}

/// Stops the traffic's time at the end of a step of the tour, so that the class and the handout get the same figures.
fn stop_at_end_of_tour_step(session: &mut Session) {
    let began = session.guide.step_began(&session.run.timeline);
    let has_traffic = session.guide.tour_part().is_some() && session.lab().workload().on;
    let end = began.filter(|_| has_traffic).and_then(|began| session.next_effect(began));
    let former_end = std::mem::replace(&mut session.stop_at, end);
    if has_traffic && began.is_some() && end.is_none() && former_end.is_some() {
        session.set_playing(false);
    }
}
