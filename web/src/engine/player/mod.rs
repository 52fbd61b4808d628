//! The player: the run behind the page, its pace and its pictures; everything that Yew must not draw.

mod diagram;
mod follow;
mod forks;
mod gossip;
mod lens_run;
mod measure;
mod merkle;
mod opening;
mod paced;
mod readings;
mod ring;
mod run;
mod seek;
mod story;
mod twins;
mod versions;

pub(crate) use diagram::Step;
pub(crate) use lens_run::LENS_RUNS;
pub(crate) use readings::CONTROL_READINGS;
pub(super) use run::Run;
pub(super) use seek::{Announcement, Goal, SeekResult};
pub(super) use story::Known;

use std::cmp::Reverse;
use std::rc::Rc;

use ringside_lab::frame::{Frame, NodeFrame, Reader};
use ringside_lab::story::opening::{Opening, OpeningStage};
use ringside_lab::timeline::Timeline;
use ringside_lab::{
    ClientId, Command, CommandError, Duration, InFlight, Instant, Lab, MessageId, NodeId,
    Operation, RequestId, Token, UserRequest,
};
use ringside_viewer::pictures::kinds::FamilySet;
use ringside_viewer::pictures::ranges::{Dial, Zoom};
use ringside_viewer::state::timeline_position::Ticks;

use super::instruments::Instruments;
use super::pace::Pacer;
use super::runs::RUN_FUNCTIONS;
use super::snapshot_rate::SnapshotRate;
use crate::graphics::messages::{MessageCanvas, Scene};
use crate::state::diagram::DiagramState;
use crate::state::lens::{Lens, LensFrame};
use crate::state::view_params::Position;
use crate::state::view_request::{Motion, ViewRequest};
use crate::state::{Opened, Origin, Snapshot};
use diagram::DiagramRun;
use follow::Following;
use forks::Forks;
use lens_run::{Change, LensRuns, RunView};
use paced::Paced;
use readings::Readings;
use seek::Seek;
use story::Narration;

/// The budget of the simulation in one frame, in milliseconds.
const BUDGET_MS: f64 = 8.0;

/// The budget of repeating a link's run in one frame, in milliseconds: nothing moves meanwhile.
const REPEAT_BUDGET_MS: f64 = 24.0;

/// The budget of repeating a link's run before the page is first shown, in milliseconds. Most links are
/// repeated within it.
const FIRST_REPEAT_MS: f64 = 250.0;

/// The longest time of a frame's own work, in milliseconds, beside which there is room for the panels. On a slower machine
/// or with more messages they are drawn in frames of their own.
const SHARED_FRAME_MS: f64 = 1.5;

/// The number of journal entries between two readings of the clock.
const SLICE_EVENTS: u64 = 200;

/// The least real time between two paintings under reduced motion.
const CALM_PAINT_EVERY_MS: f64 = 400.0;

/// Messages in flight listed in a snapshot.
const LISTED_FLIGHTS: usize = 12;

/// A clock that returns the browser's time, in milliseconds.
pub(super) type Clock<'a> = &'a dyn Fn() -> f64;

/// The run that is shown: its timeline and forks, its pace, the canvas, and what each lens keeps of it.
pub(crate) struct Player {
    /// The run.
    pub(super) timeline: Timeline,
    pub(super) runs: Forks,
    /// The seek that is under way.
    seek: Option<Seek>,
    /// The result of a seek that ended within a frame.
    seek_result: Option<SeekResult>,
    /// The frame from which the user began to go back or forth.
    from: Option<Frame>,
    /// The marks of the run as ticks of the time bar, and the state of the run that they were made from.
    ticks: Rc<Ticks>,
    ticked: Option<(Instant, usize, Option<u64>)>,
    origin: Origin,
    /// The moment of a link up to which the run is being repeated.
    goal: Option<Instant>,
    /// The end of the challenge that is open, at which time stops.
    pub(super) end: Option<Instant>,
    /// The position that the link names, to go to from there.
    position: Option<Position>,
    /// The page's request.
    request: ViewRequest,
    pacer: Pacer,
    paced: Paced,
    /// Whether time runs. It may be stopped before the page's state says so.
    playing: bool,
    calm: bool,
    scene: Scene,
    screen: Option<MessageCanvas>,
    tokens: Rc<Vec<Token>>,
    snapshot_rate: SnapshotRate,
    paint_ms: f64,
    /// The running mean of what a frame takes without a snapshot, in milliseconds.
    work_ms: f64,
    pub(super) lenses: LensRuns,
    instruments: Instruments,
    narration: Narration,
    following: Following,
    opening: Option<Opening>,
    measurement: Option<measure::Measurement>,
    /// Whether time has stopped by itself, and the page's state does not know yet.
    has_stopped: bool,
    watcher: Option<ring::Watcher>,
}

impl Player {
    /// Takes a run that was just opened.
    pub(super) fn new(lab: Lab, origin: Origin, calm: bool) -> Self {
        Self {
            timeline: Timeline::new(lab),
            runs: Forks::new(),
            seek: None,
            seek_result: None,
            from: None,
            ticks: Rc::default(),
            ticked: None,
            origin,
            goal: None,
            end: None,
            position: None,
            request: ViewRequest::default(),
            pacer: Pacer::default(),
            paced: Paced::default(),
            playing: false,
            calm,
            scene: Scene {
                dial: Rc::default(),
                hidden: FamilySet::default(),
                selected: None,
                picked: None,
                view: Zoom::default(),
            },
            screen: None,
            tokens: Rc::default(),
            snapshot_rate: SnapshotRate::default(),
            paint_ms: 0.0,
            work_ms: 0.0,
            lenses: LensRuns::default(),
            instruments: Instruments::default(),
            narration: Narration::default(),
            following: Following::default(),
            opening: None,
            measurement: None,
            has_stopped: false,
            watcher: None,
        }
    }

    /// Forgets what was gathered of the run that was shown, or of its discarded future.
    fn restart(&mut self, change: Change) {
        (self.seek, self.seek_result, self.from) = (None, None, None);
        self.pacer.restart();
        self.paced = Paced::default();
        self.instruments.reset();
        self.lenses.restart(change);
    }

    /// Runs a command now. The future of the run is discarded.
    pub(super) fn command(&mut self, command: Command) -> Result<Option<RequestId>, CommandError> {
        self.leave_off();
        let was_in_the_past = self.timeline.is_in_the_past();
        self.inform_writer(&command);
        if was_in_the_past || command.request().is_some() || matches!(command, Command::Load(_)) {
            self.opening = None;
        }
        let result = self.timeline.command(command);
        if let Ok(Some(request)) = result {
            // The next frame must follow it, even if the page's state has not come round yet.
            (self.request.focus.operation, self.request.motion.follows) = (None, false);
            self.scene.selected = Some(request);
        }
        if result.is_ok() {
            self.touch_story();
            if was_in_the_past {
                self.restart(Change::Future);
            }
        }
        result
    }

    /// Whether a command is a write of a key whose last write by the same person is still under way.
    pub(super) fn is_beside_own(&self, command: &Command) -> bool {
        let write = command.request().filter(|it| it.operation != Operation::Get);
        write.is_some_and(|it| self.timeline.lab().is_writing(it.key, it.client))
    }

    /// Lets the user know what the clients at the nodes have read, in whose name the schedule asks.
    fn inform_writer(&mut self, command: &Command) {
        let write = command.request().filter(|it| it.operation != Operation::Get);
        if let Some(UserRequest { client, key, .. }) = write
            && client != ClientId::OTHER
            && self.timeline.lab().can_be_informed(key, client)
        {
            // It is refused for the same reasons as the write, which reports them.
            let inform = Command::Inform { key: key.to_owned(), through: client.node() };
            let _ = self.timeline.command(inform);
        }
    }

    /// Runs a command on a fork of the run; the run as it was is kept. If the command is refused, there is no fork.
    pub(super) fn fork(&mut self, command: Command) -> Result<Option<RequestId>, CommandError> {
        let (left, at) = (self.timeline.clone(), self.timeline.now());
        let result = self.command(command);
        if result.is_ok() {
            self.runs.fork(left, at);
        }
        result
    }

    /// Shows a kept run at the moment at which it was left.
    pub(super) fn switch(&mut self, to: usize) {
        self.leave_off();
        let (runs, timeline) = (&mut self.runs, self.timeline.clone());
        self.timeline = runs.switch(to, timeline);
        self.touch_story();
        self.restart(Change::Run);
    }

    /// Places the nodes and tokens, which changes only when nodes come or go.
    fn lay_out(&mut self, frame: &Frame) {
        if self.tokens.as_slice() != self.timeline.lab().tokens() {
            self.tokens = Rc::new(self.timeline.lab().tokens().to_vec());
        }
        let mut in_ring = vec![false; frame.nodes.len()];
        for token in self.tokens.iter() {
            if let Some(owns) = in_ring.get_mut(token.node.index()) {
                *owns = true;
            }
        }
        let cluster = self.timeline.lab().cluster();
        // A newcomer is shown before the others have heard of it, and have heard that it has its ranges.
        let is_new = |node: &NodeFrame| !node.status.is_gone() && !cluster.is_gone(node.id);
        let nodes = frame.nodes.iter().zip(in_ring);
        let on_dial = nodes.filter(|(node, owns)| *owns || is_new(node));
        let members: Vec<NodeId> = on_dial.map(|(node, _)| node.id).collect();
        if self.scene.dial.members() != members {
            self.scene.dial = Rc::new(Dial::new(members));
        }
    }

    /// Returns the run as the page first shows it.
    pub(super) fn opened(&mut self) -> Opened {
        Opened {
            origin: self.origin,
            scenario: Rc::new(self.timeline.lab().scenario().clone()),
            snapshot: self.snapshot(0.0),
        }
    }

    /// Shows what the page wants to see from now on. Parts that equal the previous request cost nothing.
    pub(super) fn show(&mut self, request: &ViewRequest) {
        let previous = std::mem::replace(&mut self.request, request.clone());
        self.scene.hidden = request.hidden;
        self.scene.picked = request.picked;
        self.scene.view = request.view;
        self.instruments.subscribe(&request.subscription);
        if (previous.lens, previous.pair) != (request.lens, request.pair) {
            self.watch_pair();
        }
        if previous.versus != request.versus {
            self.lenses.twins.compare(request.versus);
        }
        if previous.motion != request.motion {
            self.set_playing(request.motion.playing);
        }
    }

    fn set_playing(&mut self, playing: bool) {
        if !(playing && self.playing) {
            self.lenses.ring.restart_flow();
        }
        self.playing = playing;
        self.pacer.restart();
        self.paced.pause();
        if playing {
            self.go_on_with_story();
        } else {
            self.end_measuring();
        }
    }

    /// Stops time.
    pub(super) fn stop(&mut self) {
        self.set_playing(false);
    }

    fn stop_by_itself(&mut self) {
        self.stop();
        self.has_stopped = true;
    }

    /// Stops time if its end has come. Returns once that time has stopped by itself.
    pub(super) fn is_at_end(&mut self) -> bool {
        let now = self.timeline.now();
        if self.playing && self.end.is_some_and(|end| now >= end) {
            self.stop_by_itself();
        }
        std::mem::take(&mut self.has_stopped)
    }

    /// Whether the pace is automatic.
    pub(super) const fn is_automatic(&self) -> bool {
        self.request.motion.speed.is_automatic
    }

    /// Whether time runs.
    pub(super) const fn is_playing(&self) -> bool {
        self.playing
    }

    /// The origin of the run.
    pub(super) const fn origin(&self) -> Origin {
        self.origin
    }

    /// Whether a seek is under way, so that there is nothing to show.
    pub(super) const fn is_on_the_way(&self) -> bool {
        self.seek.is_some()
    }

    /// Returns the result of a seek, once.
    pub(super) const fn take_arrival(&mut self) -> Option<SeekResult> {
        self.seek_result.take()
    }

    /// The operation selected in the last snapshot.
    pub(super) const fn selected(&self) -> Option<RequestId> {
        self.scene.selected
    }

    pub(super) fn selected_key(&self) -> Option<String> {
        self.request.focus.key.clone()
    }

    /// Whether there is work in each frame.
    pub(super) fn is_moving(&self) -> bool {
        self.playing
            || self.goal.is_some()
            || self.seek.is_some()
            || self.is_searching()
            || self.is_out_of_step()
    }

    /// Sets or removes the canvas.
    pub(super) fn set_screen(&mut self, screen: Option<MessageCanvas>) {
        self.screen = screen;
    }

    /// The canvas, to fit it or to read its colours again.
    pub(super) const fn screen_mut(&mut self) -> Option<&mut MessageCanvas> {
        self.screen.as_mut()
    }

    /// Finds the message that is shown near a place on the canvas, while time stands still.
    pub(super) fn find(&self, x: f64, y: f64) -> Option<MessageId> {
        let screen = self.screen.as_ref().filter(|_| !self.playing)?;
        screen.find(self.timeline.lab(), &self.scene, x, y)
    }

    /// Runs what is due by `now_ms`, paints, and returns a snapshot if one is due.
    pub(super) fn tick(&mut self, now_ms: f64, clock: Clock<'_>) -> Option<Rc<Snapshot>> {
        let functions = RUN_FUNCTIONS.get();
        if let (true, Some(functions)) = (self.seek.is_some(), functions) {
            // Moments on the way are not shown: they would flash by.
            self.seek_result = (functions.advance_seek)(self, clock);
            return None;
        }
        if let (true, Some(functions)) = (self.is_searching(), functions) {
            (functions.search_story)(self, clock);
            return None;
        }
        let (written, is_flowing) = (self.timeline.lab().written(), self.is_flowing());
        let is_due = self.snapshot_rate.is_due(now_ms, written, is_flowing);
        if is_due && self.playing && self.work_ms > SHARED_FRAME_MS {
            // The panels get a frame of their own. The run makes up for it in the next one.
            self.lenses.ring.paints_flow(true);
            return Some(self.snapshot(now_ms));
        }
        let began_ms = clock();
        if self.goal.is_some() {
            self.repeat(REPEAT_BUDGET_MS, clock);
        } else if self.measurement.is_some() {
            self.measure(clock);
        } else if self.playing && self.opening_stage().is_some() {
            let left_ms = self.paced.frame(now_ms) * self.request.motion.speed.tempo.factor();
            self.run_opening(left_ms, clock);
        } else if self.playing {
            let Motion { speed, is_told, .. } = self.request.motion;
            match (speed.ratio(), functions.filter(|_| is_told)) {
                (_, Some(functions)) => (functions.narrate)(self, now_ms, speed, clock),
                (Some(speed), None) => {
                    self.advance(now_ms, speed.ratio(), clock);
                    self.follow_latest(now_ms);
                }
                (None, None) => self.run_automatically(now_ms, speed.tempo, clock),
            }
        }
        self.keep_step(BUDGET_MS, clock);
        self.count_messages();
        let ran_ms = clock() - began_ms;
        let snapshot = (is_due || !self.is_moving()).then(|| self.snapshot(now_ms));
        let paints_ms = clock();
        let due = snapshot.is_some();
        let painted = !self.is_flowing() || self.lenses.ring.paints_flow(due);
        if painted && (!self.calm || now_ms - self.paint_ms >= CALM_PAINT_EVERY_MS) {
            self.paint_ms = now_ms;
            self.paint();
        }
        self.work_ms += (ran_ms + clock() - paints_ms - self.work_ms) * 0.1;
        snapshot
    }

    /// Runs on at a fixed ratio of virtual to real time for one frame.
    fn advance(&mut self, now_ms: f64, ratio: f64, clock: Clock<'_>) {
        let before = self.timeline.now();
        let due_us = self.pacer.due_us(now_ms, ratio);
        // Two runs go in step: the shown one waits for the other.
        let due_us = if self.is_out_of_step() { 0 } else { due_us };
        let until = before + Duration::from_us(due_us);
        self.run_until(until, BUDGET_MS, clock);
        self.pacer.ran(self.timeline.now().since(before).as_us(), ratio);
    }

    /// Runs until a moment within the budget; returns whether it was reached.
    fn run_until(&mut self, until: Instant, budget_ms: f64, clock: Clock<'_>) -> bool {
        let began_ms = clock();
        let until = self
            .end
            .filter(|_| self.playing)
            .map_or(until, |end| until.min(end).max(self.timeline.now()));
        loop {
            if self.timeline.advance(until, SLICE_EVENTS) {
                return true;
            }
            if clock() - began_ms >= budget_ms {
                return false;
            }
        }
    }

    /// Takes a snapshot at `now_ms` of the browser's clock.
    pub(super) fn snapshot(&mut self, now_ms: f64) -> Rc<Snapshot> {
        // They come first: a verdict can add a mark and an anomaly.
        let readings = CONTROL_READINGS.get().map(|read| read(self, now_ms)).unwrap_or_default();
        let mut frame = self.timeline.frame(&self.request.focus);
        let opening = self.opening_stage();
        // The first value was written before anybody looked.
        frame.operation.take_if(|_| opening == Some(OpeningStage::AtRest));
        let moving = self.is_moving();
        self.lay_out(&frame);
        self.scene.selected = frame.operation.as_ref().map(|operation| operation.request);
        let Readings { log, board, verdict, invariants } = readings;
        let instruments = LENS_RUNS.get().map(|functions| {
            (functions.read)(&mut self.instruments, self.timeline.lab(), now_ms, moving)
        });
        Rc::new(Snapshot {
            copies: Rc::new(self.timeline.lab().copies(&frame)),
            opening,
            reads: self.timeline.lab().reads_in_force(),
            frame,
            tokens: self.tokens.clone(),
            dial: self.scene.dial.clone(),
            reader: self.reader(),
            log,
            flights: self.listed_flights(),
            flying: self.timeline.lab().in_flight().count(),
            pace: self.pacer.pace(),
            passed: self.paced.passed(),
            board,
            invariants,
            verdict,
            readings: instruments.unwrap_or_default(),
            lens: self.lens_frame(now_ms, moving),
            position: self.position(),
            repeated: self.goal.map(|goal| self.timeline.now().as_ms() / goal.as_ms().max(1.0)),
            tasks_done: self.timeline.lab().tasks_done().clone(),
            refusal: self.timeline.lab().refusals().last().cloned(),
        })
    }

    /// Returns what the client that the user writes as has read of the selected key.
    fn reader(&self) -> Option<Reader> {
        let key = self.request.focus.key.as_deref()?;
        Some(self.timeline.lab().reader(key, self.request.person.client()))
    }

    /// The diagram, with the run that it shows.
    pub(super) fn diagram(&self) -> (&DiagramRun, RunView<'_>) {
        (&self.lenses.diagram, self.run_view())
    }

    /// The settings of the diagram.
    pub(super) const fn diagram_state(&self) -> DiagramState {
        self.request.diagram
    }

    /// The run as the lenses see it.
    fn run_view(&self) -> RunView<'_> {
        RunView {
            timeline: &self.timeline,
            request: &self.request,
            scene: &self.scene,
            playing: self.playing,
            repeating: self.goal.is_some(),
            is_opening: self.opening.is_some(),
        }
    }

    /// Takes the open lens's picture of now. A lens that is not open costs nothing.
    fn lens_frame(&mut self, now_ms: f64, moving: bool) -> LensFrame {
        if self.request.lens == Lens::Gossip
            && self.timeline.lab().watched_phi() != self.request.pair
        {
            // Another run has taken the place of the one that was watched.
            self.watch_pair();
        }
        let Self { timeline, request, scene, lenses, .. } = self;
        let (playing, repeating) = (self.playing, self.goal.is_some());
        let run = RunView {
            timeline,
            request,
            scene,
            playing,
            repeating,
            is_opening: self.opening.is_some(),
        };
        lenses.frame(request.lens, &run, now_ms, moving)
    }

    /// Has the lab record the suspicion of the chosen pair as long as the gossip lens is open.
    fn watch_pair(&mut self) {
        let pair = self.request.pair.filter(|_| self.request.lens == Lens::Gossip);
        self.timeline.watch_phi(pair);
    }

    /// Lists the messages that the user can act on: the held ones and, while time stands still, those that
    /// arrive next; always with the picked one.
    fn listed_flights(&self) -> Vec<InFlight> {
        let rank = |flight: &InFlight| {
            let picked = Some(flight.id) == self.scene.picked;
            (Reverse(picked), Reverse(flight.held.is_some()), flight.arrives, flight.id)
        };
        let mut listed: Vec<InFlight> = Vec::with_capacity(LISTED_FLIGHTS + 1);
        for flight in
            self.timeline.lab().in_flight().filter(|it| !self.playing || it.held.is_some())
        {
            let place = listed.partition_point(|other| rank(other) < rank(&flight));
            listed.insert(place, flight);
            listed.truncate(LISTED_FLIGHTS);
        }
        listed
    }
}
