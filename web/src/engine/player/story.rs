//! The story that the player tells: the search for its moments, and the run at the automatic pace.

use std::rc::Rc;
use std::sync::Arc;

use ringside_lab::story::{Cue, Narrator, Search, Story};
use ringside_lab::{ClientId, Focus, Instant, RequestId};

use super::paced::Paced;
use super::{Clock, Player};
use crate::state::story::{Place, StoryAction, Told};
use ringside_viewer::state::speed::SpeedChoice;

/// The budget of the search for the moments in one frame, in milliseconds: nothing moves meanwhile.
const SEARCH_BUDGET_MS: f64 = 24.0;

/// The story of the run that is shown, if one is told.
#[derive(Default)]
pub(super) struct Narration {
    search: Option<(Arc<Story>, Box<Search>)>,
    telling: Option<TellingRun>,
    /// Events of the story that are not in the page's state yet.
    news: Vec<StoryAction>,
}

/// The state of the search for the moments of a story.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(in crate::engine) enum Known {
    /// Nothing yet: its moments are searched for.
    Nothing,
    /// Its moments.
    Moments,
}

/// A story whose moments are known.
struct TellingRun {
    told: Rc<Told>,
    narrator: Narrator,
    /// The place that is shown or sought.
    place: Option<Place>,
    /// The step to show at the end of the seek that is under way, and whether time runs then.
    sought: Option<(usize, bool)>,
    /// Whether the run has commands of the user, so that it is no longer the one that is told.
    is_touched: bool,
}

impl TellingRun {
    fn new(told: Rc<Told>) -> Self {
        Self { told, narrator: Narrator::default(), place: None, sought: None, is_touched: false }
    }
}

impl Player {
    /// Begins to search for the moments of a story in the run that was just opened.
    pub(in crate::engine) fn begin_story(&mut self, story: Arc<Story>, search: Search) {
        self.narration =
            Narration { search: Some((story, Box::new(search))), ..Narration::default() };
    }

    /// Tells a story whose moments are known.
    pub(in crate::engine) fn tell(&mut self, told: Rc<Told>) {
        let telling = Some(TellingRun::new(told));
        self.narration = Narration { telling, ..Narration::default() };
    }

    /// Whether a built-in scenario that is opened tells its story by itself.
    pub(in crate::engine) const fn tells_stories(&self) -> bool {
        self.request.motion.tells_stories
    }

    /// Whether a story leads the view.
    pub(in crate::engine) const fn is_led(&self) -> bool {
        self.request.motion.is_told
    }

    /// Ends the story.
    pub(in crate::engine) fn close_story(&mut self) {
        self.narration = Narration::default();
    }

    /// The story that is told.
    pub(in crate::engine) fn told(&self) -> Option<Rc<Told>> {
        self.narration.telling.as_ref().map(|telling| telling.told.clone())
    }

    /// Whether the moments of a story are searched for.
    pub(super) const fn is_searching(&self) -> bool {
        self.narration.search.is_some()
    }

    /// Returns what has happened in the story since the last call.
    pub(in crate::engine) fn take_story_news(&mut self) -> Vec<StoryAction> {
        std::mem::take(&mut self.narration.news)
    }

    /// Whether the run is the one that is told: all that lies ahead of the present moment can be told again.
    pub(in crate::engine) fn is_as_told(&self) -> bool {
        self.narration.telling.as_ref().is_some_and(|telling| !telling.is_touched)
    }

    /// Notes that the run is no longer the one that is told.
    pub(super) const fn touch_story(&mut self) {
        if let Some(telling) = &mut self.narration.telling {
            telling.is_touched = true;
        }
    }

    /// The user goes elsewhere: the step that was sought is not shown. Returns what is known of the story.
    pub(in crate::engine) const fn leave_story(&mut self) -> Option<Known> {
        if let Some(telling) = &mut self.narration.telling {
            telling.sought = None;
            return Some(Known::Moments);
        }
        if self.is_searching() { Some(Known::Nothing) } else { None }
    }

    /// Continues a story that waits, with the next frame as its first.
    pub(super) const fn go_on_with_story(&mut self) {
        if let Some(telling) = &mut self.narration.telling {
            telling.narrator.go_on();
        }
    }

    /// Turns to a step; returns its moment, to which a seek has to lead.
    pub(in crate::engine) fn turn_to_step(
        &mut self,
        step: usize,
        playing: bool,
    ) -> Option<Instant> {
        let telling = self.narration.telling.as_mut()?;
        let at = telling.told.telling.steps.get(step)?.at;
        telling.narrator = Narrator::after(step + 1);
        self.paced = Paced::default();
        (telling.place, telling.sought) = (Some(Place::Step(step)), Some((step, playing)));
        Some(at)
    }

    /// Turns to the rules.
    pub(in crate::engine) const fn turn_to_end(&mut self) {
        if let Some(telling) = &mut self.narration.telling {
            (telling.place, telling.sought) = (Some(Place::End), None);
        }
    }

    /// Returns the place in the story after or before the one that is shown or sought, and whether time runs or will
    /// run there.
    pub(in crate::engine) fn beside_in_story(&self, forward: bool) -> Option<(Place, bool)> {
        let telling = self.narration.telling.as_ref()?;
        let steps = telling.told.telling.steps.len();
        let playing = telling.sought.map_or(self.playing, |(_, playing)| playing);
        Some((Place::beside(telling.place, steps, forward)?, playing))
    }

    /// Returns the step that a seek has led to, once, and whether time runs from now on. The seek had stopped it.
    pub(in crate::engine) fn take_sought_step(&mut self) -> Option<(StoryAction, bool)> {
        let (step, playing) = self.narration.telling.as_mut()?.sought.take()?;
        // The page's state may not have noticed the stop.
        self.set_playing(playing);
        Some((self.shown_step(step)?, playing))
    }

    /// Searches on for one frame's budget.
    pub(in crate::engine) fn search_story(&mut self, clock: Clock<'_>) {
        let Some((story, mut search)) = self.narration.search.take() else { return };
        let began_ms = clock();
        while !search.advance(1) {
            if clock() - began_ms >= SEARCH_BUDGET_MS {
                self.narration.search = Some((story, search));
                return;
            }
        }
        let told = Rc::new(Told { story, telling: search.telling() });
        self.tell(told.clone());
        // Under reduced motion nothing moves by itself.
        self.narration.news.push(StoryAction::Found(told, !self.calm));
    }

    /// Runs on at the pace of the story for one frame. At a fixed speed, only captions that are read stop the run.
    pub(in crate::engine) fn narrate(&mut self, now_ms: f64, speed: SpeedChoice, clock: Clock<'_>) {
        let is_behind = self.is_out_of_step();
        let Some(mut telling) = self.narration.telling.take() else { return };
        let factor = if speed.is_automatic { speed.tempo.factor() } else { 1.0 };
        // Two runs go in step: the shown one waits for the other.
        let mut left_ms = self.paced.frame(now_ms) * if is_behind { 0.0 } else { factor };
        let began_ms = clock();
        loop {
            match telling.narrator.cue(&telling.told.telling, self.timeline.lab()) {
                Cue::Run(stretch) => {
                    let stretch = speed.ratio().map_or(stretch, |it| stretch.at_ratio(it.ratio()));
                    let before_ms = left_ms;
                    let has_time = self.run_along(stretch, &mut left_ms, began_ms, clock);
                    telling.narrator.pass(before_ms - left_ms);
                    if !has_time {
                        break;
                    }
                    continue;
                }
                Cue::Show(step) => {
                    self.paced.turn(self.timeline.now());
                    telling.place = Some(Place::Step(step));
                    self.narration.telling = Some(telling);
                    let shown = self.shown_step(step);
                    self.narration.news.extend(shown);
                    return;
                }
                Cue::Stop => self.narration.news.push(StoryAction::Wait),
                Cue::End => {
                    telling.place = Some(Place::End);
                    self.narration.news.push(StoryAction::End);
                }
            }
            self.playing = false;
            break;
        }
        self.narration.telling = Some(telling);
    }

    /// Returns the action that shows a step.
    fn shown_step(&self, step: usize) -> Option<StoryAction> {
        let told = self.narration.telling.as_ref()?.told.telling.steps.get(step)?;
        let own = told.request.and_then(|request| Some((request, self.key_of(request)?)));
        let other = || self.stand_in(step, told.key.as_deref());
        Some(StoryAction::Show(step, own.or_else(other)))
    }

    /// Returns the latest operation that was answered, on the key of the step if it has one, for a step that is about
    /// none. `None` if the selected one is that of a step before, or of the scenario's schedule, which asks as the user.
    fn stand_in(&self, step: usize, key: Option<&str>) -> Option<(RequestId, String)> {
        let before = &self.narration.telling.as_ref()?.told.telling.steps[..step];
        let shown = self.timeline.lab().frame(&self.request.focus).operation;
        let is_told = |request| before.iter().any(|told| told.request == Some(request));
        if shown.is_some_and(|it| ClientId::of(it.request).is_user() || is_told(it.request)) {
            return None;
        }
        let latest = self.timeline.latest_answered(key)?;
        Some((latest, self.key_of(latest)?))
    }

    /// Returns the key of a client's operation, or `None` if its steps are not known.
    pub(super) fn key_of(&self, request: RequestId) -> Option<String> {
        if ClientId::of(request).is_background() {
            return None;
        }
        let focus = Focus { key: None, operation: Some(request) };
        let operation = self.timeline.lab().frame(&focus).operation;
        operation.filter(|operation| operation.request == request).map(|operation| operation.key)
    }
}

#[cfg(test)]
mod tests {
    use std::cell::Cell;

    use ringside_lab::{BUILT_IN, BuiltIn, Command, Lab, Scenario};

    use super::*;
    use crate::state::lens::Lens;
    use crate::state::preferences::Preferences;
    use crate::state::story::{Phase, story_of};
    use crate::state::{Action, Origin, State, reduce};
    use ringside_viewer::state::disclosures::Disclosures;
    use ringside_viewer::state::language::Language;
    use ringside_viewer::state::shortcuts::Shortcuts;
    use ringside_viewer::state::speed::Tempo;
    use ringside_viewer::state::theme::Theme;

    /// The real time of a frame, in milliseconds.
    const FRAME_MS: f64 = 16.0;

    fn preferences() -> Preferences {
        Preferences {
            lens: Lens::Ring,
            disclosures: Disclosures::default(),
            theme: Theme::Light,
            language: Language::English,
            shortcuts: Shortcuts { on: true, remote: true },
            speed: SpeedChoice::default().automatic(false),
        }
    }

    /// A player at the beginning of a built-in scenario, with its story told. The search for its moments took several
    /// frames.
    fn player(name: &str) -> (Player, Rc<Told>) {
        let (player, told, frames) = search(name);
        assert!(frames > 1, "the page is not frozen meanwhile");
        (player, told)
    }

    /// A player at the beginning of a built-in scenario, with its story told and the number of frames of the search.
    fn search(name: &str) -> (Player, Rc<Told>, u32) {
        let scenario = BuiltIn::find(name).expect("built in").scenario().expect("a scenario");
        let lab = Lab::open(scenario.clone()).expect("a run");
        let mut player = Player::new(lab, Origin::Link, false);
        let story = story_of(&scenario).expect("a story");
        let search = Search::begin(&Scenario { story: Some(story.clone()), ..scenario });
        player.begin_story(story, search.expect("a run").expect("a story"));
        // Each reading of the clock takes longer than the budget, so that the search needs several frames.
        let ms = Cell::new(0.0);
        let mut frames = 0;
        while player.is_searching() {
            player.search_story(&|| ms.replace(ms.get() + 1e3));
            frames += 1;
        }
        let news = player.take_story_news();
        let [StoryAction::Found(told, true)] = news.as_slice() else { panic!("{news:?}") };
        (player, told.clone(), frames)
    }

    #[test]
    fn a_story_plays_by_itself_and_is_as_long_as_rehearsed() {
        let (mut player, told) = player("latency-alone");
        let scenario = player.timeline.lab().scenario().clone();
        let rehearsal = told.telling.rehearse(Lab::open(scenario.clone()).expect("a run"));
        player.playing = true;
        let (mut shown, mut now_ms) = (Vec::new(), 0.0);
        let mut passed = None;
        while player.playing {
            player.narrate(now_ms, SpeedChoice::default(), &|| 0.0);
            passed = passed.or(player.paced.passed());
            for action in player.take_story_news() {
                let StoryAction::Show(step, _) = action else { continue };
                let moment = told.telling.steps[step].shown;
                assert_eq!(player.timeline.now(), moment, "the caption of step {step}");
                let is_passing = player.paced.passed().is_some_and(|it| it.to.is_none());
                assert!(!is_passing, "what was passed over has an end");
                shown.push(step);
            }
            now_ms += FRAME_MS;
            assert!(now_ms < 2.0 * rehearsal.length_ms, "the story has no end");
        }
        assert_eq!(shown, [0, 1, 2]);
        assert!(passed.is_some(), "the idle time before the stale read is passed over");
        assert!((now_ms - rehearsal.length_ms).abs() < 500.0, "{now_ms} ms, not {rehearsal:?}");
        let mut plain = Lab::open(scenario).expect("a run");
        plain.advance_to(player.timeline.now());
        assert_eq!(
            player.timeline.lab().digest(),
            plain.digest(),
            "a story has no part in the run"
        );
    }

    /// Plays the story of a built-in scenario to its end, as the page does, and compares what it shows with each caption.
    fn check_steps(name: &str) {
        let (mut player, told, _) = search(name);
        let steps = &told.telling.steps;
        let mut state = State::new(player.opened(), false, preferences());
        state = reduce(&state, Action::Story(StoryAction::Found(told.clone(), true)));
        player.playing = true;
        let fast = SpeedChoice { tempo: Tempo::detent(Tempo::LAST), ..SpeedChoice::default() };
        let (mut shown, mut now_ms) = (0, 0.0);
        while player.playing {
            player.narrate(now_ms, fast, &|| 0.0);
            now_ms += 6.0 * FRAME_MS;
            for action in player.take_story_news() {
                let is_step = matches!(action, StoryAction::Show(..));
                state = reduce(&state, Action::Story(action));
                if !is_step {
                    continue;
                }
                let step = &steps[shown];
                let place = format!("{name}, step {}", shown + 1);
                let story = state.story.as_ref().expect("it is told");
                assert_eq!(story.step(), Some(step), "{place}: the caption");
                assert_eq!(player.timeline.now(), step.shown, "{place}: the moment");
                if let Some(view) = step.lens {
                    assert_eq!(format!("{:?}", state.lens), format!("{view:?}"), "{place}");
                }
                if let Some(key) = &step.key {
                    assert_eq!(&state.key, key, "{place}: the key");
                }
                shown += 1;
            }
        }
        assert_eq!(shown, steps.len(), "{name}: every step is shown");
        assert_eq!(state.story.map(|it| it.phase), Some(Phase::Over), "{name}");
    }

    /// Checks every fourth story from this one on. Each test has a process of its own.
    fn check_stories_from(first: usize) {
        BUILT_IN.iter().skip(first).step_by(4).for_each(|it| check_steps(it.name));
    }

    #[test]
    fn each_caption_has_its_moment_its_view_and_its_key_in_the_first_stories() {
        check_stories_from(0);
    }

    #[test]
    fn each_caption_has_its_moment_its_view_and_its_key_in_the_second_stories() {
        check_stories_from(1);
    }

    #[test]
    fn each_caption_has_its_moment_its_view_and_its_key_in_the_third_stories() {
        check_stories_from(2);
    }

    #[test]
    fn each_caption_has_its_moment_its_view_and_its_key_in_the_fourth_stories() {
        check_stories_from(3);
    }

    #[test]
    fn a_step_without_an_operation_shows_the_latest_one() {
        let (mut player, told) = player("failure-detector");
        assert_eq!(told.telling.steps[0].request, None);
        let at = player.turn_to_step(0, false).expect("the first step");
        player.timeline.advance_to(at);
        let (shown, _) = player.take_sought_step().expect("it was sought");
        let StoryAction::Show(0, Some((request, key))) = shown else { panic!("{shown:?}") };
        assert_eq!(player.key_of(request), Some(key), "its steps can be shown");
    }

    #[test]
    fn a_step_is_sought_once_and_a_command_makes_the_run_another_one() {
        let (mut player, told) = player("partition");
        let at = player.turn_to_step(1, true);
        assert_eq!(at, Some(told.telling.steps[1].at));
        // The next step can be asked for before this one is reached.
        assert_eq!(player.beside_in_story(true), Some((Place::Step(2), true)));
        assert_eq!(player.beside_in_story(false), Some((Place::Step(0), true)));
        player.timeline.seek(told.telling.steps[1].at);
        assert!(matches!(player.take_sought_step(), Some((StoryAction::Show(1, _), true))));
        assert!(player.is_playing(), "time runs on from there");
        assert_eq!(player.take_sought_step(), None);
        assert_eq!(player.turn_to_step(99, true), None);
        assert!(player.is_as_told());
        player.command(Command::Heal).expect("a link is cut");
        assert!(!player.is_as_told());
    }

    #[test]
    fn the_page_follows_each_step_until_the_user_turns_to_something_else() {
        let (mut player, told) = player("latency-alone");
        let mut state = State::new(player.opened(), false, preferences());
        let mut act = |action| {
            state = reduce(&state, action);
            state.clone()
        };
        act(Action::Story(StoryAction::Found(told.clone(), true)));
        let [_, second, ..] = told.telling.steps.as_slice() else { panic!("two steps") };
        let state =
            act(Action::Story(StoryAction::Show(1, second.request.zip(second.key.clone()))));
        let story = state.story.as_ref().expect("a story");
        assert_eq!(Some(&state.key), second.key.as_ref());
        assert_eq!((state.lens, state.operation), (Lens::Ring, second.request));
        assert!(story.is_played() && state.speed.is_automatic, "whatever speed was chosen");
        let state = act(Action::Story(StoryAction::Show(2, None)));
        assert_eq!(state.lens, Lens::Staleness);
        assert!(act(Action::Look(Lens::Staleness)).playing, "it is open already");
        let state = act(Action::Look(Lens::Ring));
        let story = state.story.as_ref().expect("a story");
        assert_eq!((story.phase, story.is_played(), state.playing), (Phase::Left, false, false));
        let state = act(Action::Story(StoryAction::Show(2, None)));
        assert_eq!(
            (state.lens, state.story.map(|it| it.phase)),
            (Lens::Staleness, Some(Phase::Followed))
        );
        let state = act(Action::Story(StoryAction::Close));
        assert_eq!(state.speed, SpeedChoice::default().automatic(false));
    }
}
