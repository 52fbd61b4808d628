//! Ready parts: typed examples, stories, lessons, puzzles, incidents and the parts of the tour.

use std::rc::Rc;

use ringside_lab::format::shortened;
use ringside_lab::{BUILT_IN, BuiltIn, Lab, Scenario};
use ringside_language::{text, translated};
use ringside_teaching::course::Unit;
use ringside_teaching::example::normalized;
use ringside_teaching::lecture::{LecturePart, MAX_TITLE};
use ringside_teaching::lesson::{INCIDENTS, LESSONS};
use ringside_teaching::puzzle::LEVELS;
use thiserror::Error;

use super::frame::ReadyGroup;
use super::step::is_same_scenario;
use crate::guide::{StoryPosition, StoryState, tour_titles};
use crate::message::{ExampleMessage, RunMessage};
use crate::model::Snapshot;
use crate::modes::example::own_texts;
use crate::runs::navigation::lectures::{open_in_place, switch_in_place};
use crate::runs::navigation::links::{FragmentError, Link};
use crate::runs::navigation::return_to_view;
use crate::session::{Run, Session};
use crate::state::history::Origin;
use crate::state::lesson::{LessonPosition, Section};
use crate::state::offer::Offer;
use crate::state::place::{LessonStep, Step, TourStep};
use crate::state::puzzle_address;
use crate::state::storage::Storage;
use crate::state::view_params::ViewParams;

/// What the address of a ready part opens.
#[derive(PartialEq)]
enum Kind {
    Example(String),
    Story,
    Lesson(LessonPosition),
    Tour(usize),
    Puzzle(String),
    /// A run without steps.
    Run,
}

/// The reason why a link cannot be a part. Its text completes a sentence.
#[derive(Debug, Error)]
pub(super) enum PartError {
    #[error(transparent)]
    Fragment(#[from] FragmentError),
    #[error("{}", text!("a lesson from a file can’t be a part, because a link does not hold it"))]
    LessonFromFile,
    #[error("{}", text!("this link opens no run, example, lesson or puzzle"))]
    NoPart,
}

impl Kind {
    fn of(view: &ViewParams) -> Self {
        match (view.step(), &view.puzzle, &view.text) {
            (_, Some(address), _) => Self::Puzzle(address.clone()),
            (_, _, Some(text)) => Self::Example(normalized(text)),
            (Some(Step::Lesson(step)), ..) => Self::Lesson(step.position.clone()),
            (Some(Step::Tour(TourStep { part: Some(part), .. })), ..) => Self::Tour(*part),
            _ if view.scenario.is_some() && (view.position.is_none() || view.place.is_some()) => {
                Self::Story
            }
            _ => Self::Run,
        }
    }
}

/// Returns a word for what a ready part opens.
pub fn kind_of_part(part: &LecturePart) -> &'static str {
    match Kind::of(&ViewParams::parse(&part.address)) {
        Kind::Example(_) => text!("example"),
        Kind::Story => text!("story"),
        Kind::Lesson(position) if INCIDENTS.contains(&&*position.name) => text!("incident"),
        Kind::Lesson(_) => text!("lesson"),
        Kind::Tour(_) => text!("tour"),
        Kind::Puzzle(_) => text!("puzzle"),
        Kind::Run => text!("run"),
    }
}

/// Returns the part that opens a link at its beginning, or `None` if the link is that of a run without steps.
pub(super) fn part_for(link: &str) -> Result<Option<LecturePart>, PartError> {
    let Link { lab, mut view, .. } = Link::read(link)?;
    let scenario = lab.scenario();
    if view.lecture.is_some() {
        return Err(PartError::NoPart);
    }
    if matches!(view.step(), Some(Step::Example(_))) {
        view.text = view.text.or(scenario.example.as_ref().map(|example| example.text.clone()));
    }
    let mut beginning = ViewParams::default();
    let mut run = String::new();
    let title = match Kind::of(&view) {
        Kind::Run => return Ok(None),
        Kind::Example(text) => {
            let title = text
                .lines()
                .find_map(|line| line.trim().strip_prefix("title "))
                .unwrap_or(text!("My example"));
            let title = title.to_owned();
            beginning = ViewParams {
                text: Some(text),
                view: view.view.filter(|_| view.place.is_none()),
                ..beginning
            };
            title
        }
        Kind::Story => {
            beginning.scenario = view.scenario;
            beginning.place = Some(Step::Story(StoryPosition::Step(0)).into());
            translated(&scenario.title).to_owned()
        }
        Kind::Lesson(position) => {
            let unit = Unit::find(&position.name).ok_or(PartError::LessonFromFile)?;
            let position = position.at(match position.section {
                _ if unit.is_incident() => Section::Incident("".into()),
                Section::Demo(_) => Section::Demo(0),
                _ => Section::Goal,
            });
            beginning.place =
                Some(Step::Lesson(LessonStep { position, story: None, question: None }).into());
            unit.title
        }
        Kind::Tour(part) => {
            beginning.place = Some(Step::Tour(TourStep::start(Some(part))).into());
            tour_titles().nth(part).ok_or(PartError::NoPart)?.to_owned()
        }
        Kind::Puzzle(address) => {
            beginning.puzzle = Some(address.clone());
            if address == puzzle_address::OWN {
                run = lab.link_to_now().map_err(FragmentError::from)?;
                scenario.title.clone()
            } else {
                Unit::find(&address).ok_or(PartError::NoPart)?.title
            }
        }
    };
    let title = shortened(&title, MAX_TITLE - 1);
    Ok(Some(LecturePart { title, address: beginning.append_to(&run), steps: Vec::new() }))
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
        group(text!("Runs"), &mut BUILT_IN.into_iter().map(story)),
        group(
            text!("The tour"),
            &mut (1..=tour_titles().count()).map(|number| format!("?tour={number}")),
        ),
        group(text!("Puzzles"), &mut LEVELS.iter().map(|level| format!("?puzzle={}", level.name))),
        group(text!("Incidents"), &mut INCIDENTS.iter().map(lesson)),
    ]
}

/// A ready part that is shown.
pub(super) struct ReadyRun {
    address: String,
    kind: Kind,
    scenario: Scenario,
    /// Whether the part has been opened, but its code has yet to show it.
    is_awaited: bool,
    /// The run and the view in which the part has last led.
    last_step: Option<(Rc<Scenario>, ViewParams)>,
    /// Whether the example or the lesson's demo had a previous and a next step in the last snapshot.
    has_steps: [bool; 2],
}

impl ReadyRun {
    pub(super) fn read(address: &str) -> Result<Self, FragmentError> {
        let link = Link::read(address)?;
        Ok(Self {
            address: address.to_owned(),
            kind: Kind::of(&link.view),
            scenario: link.lab.scenario().clone(),
            is_awaited: false,
            last_step: None,
            has_steps: [false, true],
        })
    }

    pub(super) const fn is_example(&self) -> bool {
        matches!(self.kind, Kind::Example(_))
    }

    /// Opens the part at its beginning. For the handout, an example is opened at its end.
    pub(super) fn open(&mut self, session: &mut Session, is_for_handout: bool) {
        let Ok(link) = Link::read(&self.address) else {
            unreachable!("the address has been read before")
        };
        open_in_place(session, link);
        self.is_awaited = self.is_example();
        self.last_step = None;
        if self.is_example() && is_for_handout {
            session.post(ExampleMessage::MoveTo(u32::MAX));
            session.post(ExampleMessage::ShowAllAnswers(true));
        } else if self.is_example() {
            session.post(ExampleMessage::Present(true));
        }
    }

    /// Whether the open guide is the part's, even if the user has left it.
    fn has_guide(&self, session: &Session) -> bool {
        let guide = &session.guide;
        let scenario = &session.run.scenario;
        match &self.kind {
            Kind::Example(text) => {
                matches!(guide.place().map(|place| place.step), Some(Step::Example(_)))
                    && scenario.example.as_ref().is_none_or(|example| {
                        example.text.trim().is_empty() || example.text.trim() == text.trim()
                    })
            }
            Kind::Story => {
                guide.standalone_story().is_some() && is_same_scenario(scenario, &self.scenario)
            }
            Kind::Lesson(position) => guide.lesson().is_some_and(|open| open.name == position.name),
            Kind::Tour(part) => guide.tour_part() == Some(*part),
            Kind::Puzzle(address) => guide.puzzle_address() == Some(address),
            Kind::Run => is_same_scenario(scenario, &self.scenario) && !session.run.has_actions(),
        }
    }

    pub(super) fn is_left(&self, session: &Session) -> bool {
        !self.is_awaited && (!self.has_guide(session) || session.guide.left_guide().is_some())
    }

    pub(super) fn follow(&mut self, session: &Session) {
        self.is_awaited &= !self.has_guide(session);
        if !self.is_awaited && !self.is_left(session) {
            self.last_step = Some((session.run.scenario.clone(), session.view_params()));
        }
    }

    pub(super) fn observe(&mut self, snapshot: &Snapshot) {
        self.has_steps = match (&snapshot.example, &snapshot.lesson) {
            (Some(example), _) => {
                [example.has_steps[0], example.has_steps[1] || example.is_answer_hidden]
            }
            (_, Some(lesson)) => [false, !lesson.is_demo_over],
            _ => [false, true],
        };
    }

    pub(super) fn has_next_step(&self, session: &Session) -> bool {
        let guide = &session.guide;
        match &self.kind {
            Kind::Example(_) => self.has_steps[1],
            Kind::Story => guide
                .story()
                .is_some_and(|story| story.prepared().is_none() || story.neighbour(true).is_some()),
            Kind::Lesson(_) => guide.lesson().is_some_and(|position| {
                matches!(position.section, Section::Goal | Section::Run(_) | Section::Demo(_))
                    && self.has_steps[1]
            }),
            Kind::Tour(_) => {
                !matches!(session.first_offer, Some(Offer::TourPart(_) | Offer::EndTour))
            }
            Kind::Puzzle(_) | Kind::Run => false,
        }
    }

    pub(super) fn has_previous_step(&self, session: &Session) -> bool {
        match session.guide.place().map(|place| place.step) {
            Some(Step::Example(_)) => self.has_steps[0],
            Some(Step::Tour(step)) => step.steps_done > 0,
            _ => session
                .guide
                .story()
                .is_some_and(|story: &StoryState| story.neighbour(false).is_some()),
        }
    }

    /// Whether a part that has no previous step is at its beginning. A lesson can also be at that of a later section.
    pub(super) fn is_at_beginning(&self, session: &Session) -> bool {
        match &self.kind {
            Kind::Lesson(position) => {
                session.guide.is_in_incident() || session.guide.lesson() == Some(position)
            }
            _ => true,
        }
    }

    pub(super) fn press_remote_key(&self, session: &mut Session, forward: bool) {
        if !self.is_awaited && session.guide.awaited_step().is_none() {
            session.catch_up();
            session.press_remote_key(forward);
        }
    }

    /// Returns to the step at which the user has left the part. Returns `false` if the part has to begin again.
    pub(super) fn come_back(&self, session: &mut Session) -> bool {
        if self.has_guide(session) {
            session.post(RunMessage::BackToGuide);
            return true;
        }
        let Some((scenario, view)) = &self.last_step else { return false };
        let has_own_run = matches!(
            view.step(),
            Some(
                Step::Story(_) | Step::Example(_) | Step::Lesson(LessonStep { story: Some(_), .. })
            )
        );
        let Some(lab) = Lab::open((**scenario).clone()).ok().filter(|_| has_own_run) else {
            return false;
        };
        switch_in_place(session, Run::new(lab, Origin::Own), None);
        return_to_view(session, view.clone());
        true
    }
}
