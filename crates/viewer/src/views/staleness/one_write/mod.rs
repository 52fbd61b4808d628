//! The chart "One write": when it opens, which write it follows, and its tile.

mod caption;
mod time_scale;

use std::rc::Rc;

use ringside_lab::fault_history::faults_since;
use ringside_lab::format::first_few;
use ringside_lab::frame::last_user_request;
use ringside_lab::story::Picture;
use ringside_lab::timeline::WriteReplay;
use ringside_lab::views::ring::Caption;
use ringside_lab::views::staleness::one_write::{Lane, OneWrite};
use ringside_lab::views::staleness::{ClusterChange, lasting_state};
use ringside_lab::views::tiles::{Miniature, SmallWindow};
use ringside_lab::{Instant, Operation, RequestId};
use ringside_language::text;

pub(super) use caption::{client_name, route_name};
pub use time_scale::TimeScale;

use crate::environment::Deadline;
use crate::format::short_key;
use crate::model::{Snapshot, ViewFrame};
use crate::session::Session;
use crate::state::layout::ChartChooser;
use crate::state::offer::Offer;

/// The most lanes in the tile.
const MAX_SMALL_LANES: usize = 5;

#[derive(Debug, PartialEq)]
pub struct WriteChart {
    pub write: OneWrite,
    /// The times in which faults held, each with their name.
    pub faults: Vec<([Instant; 2], String)>,
    pub scale: TimeScale,
}

/// Keeps the write of the selection up to date, while the chart or its tile shows it.
#[derive(Debug, Default)]
pub(super) struct WriteFollower {
    replay: Option<WriteReplay>,
    is_behind: bool,
}

/// Lets the traffic choose between "Over time" and "One write", unless somebody else has chosen.
pub(super) fn choose_chart(session: &mut Session) {
    let lab = session.lab();
    let phases = lab.phases();
    let last_traffic = phases.iter().rposition(|phase| phase.has_traffic && phase.reads > 0);
    let traffic_end =
        last_traffic.map(|index| phases.get(index + 1).map_or(lab.now(), |next| next.from));
    let own_request = last_user_request(lab)
        .filter(|_| !lab.workload().on)
        .and_then(|request| session.run.operation(request))
        .filter(|request| Some(request.invoked) >= traffic_end);
    let is_of_traffic = lab.workload().on || (traffic_end.is_some() && own_request.is_none());
    let is_open = match (session.layout.chart_chooser, session.layout.chart()) {
        (ChartChooser::Traffic, _) => true,
        (ChartChooser::Name, Picture::OverTime) => {
            own_request.is_some_and(|request| request.operation == Operation::Get)
        }
        _ => false,
    };
    if is_open {
        let chart = if is_of_traffic { Picture::OverTime } else { Picture::OneWrite };
        session.layout.choose_chart(chart, ChartChooser::Traffic);
    }
}

impl WriteFollower {
    pub(super) const fn is_busy(&self, session: &Session) -> bool {
        self.is_behind && session.layout.shows_one_write()
    }

    pub(super) fn work(&mut self, session: &Session, deadline: &Deadline) {
        let has_tile = !session.lab().workload().on && session.guide.example().is_none();
        if !(has_tile || session.layout.shows_one_write())
            || session.guide.is_in_incident()
            || session.is_replaying()
        {
            return *self = Self::default();
        }
        let timeline = &session.run.timeline;
        let key = &session.selection.key;
        let request = selected_request(session);
        let replay = self.replay.get_or_insert_with(|| WriteReplay::new(timeline, key, request));
        replay.select(timeline, key, request);
        self.is_behind = !deadline.repeat_until(&mut || replay.advance(timeline));
    }

    fn write(&self) -> Option<&OneWrite> {
        self.replay.as_ref().filter(|_| !self.is_behind)?.write()
    }

    /// Adds the chart and its caption to a snapshot, and returns its offers.
    pub(super) fn show(&self, session: &Session, snapshot: &mut Snapshot) -> Vec<Offer> {
        let lab = session.lab();
        let Some(write) = self.write() else {
            snapshot.view_frame = ViewFrame::OneWrite(None);
            if self.is_behind || self.replay.is_none() {
                snapshot.caption = Caption::new(text!("Replaying the run…"), "");
                return Vec::new();
            }
            snapshot.caption = Caption::new(
                text!("No write of “{key}” is on record.", key = short_key(&session.selection.key)),
                text!("Write it to see how the value reaches each replica."),
            );
            return vec![Offer::Write];
        };
        let segments = write.lanes.iter().flat_map(|lane| lane.segments.iter().take(3));
        let written = std::iter::once(&write.value)
            .chain(write.other_writes.iter().rev().take(3).map(|other| &other.value));
        let values = written.chain(segments.flat_map(|segment| &segment.values));
        snapshot.assign_value_marks(&values.filter_map(Option::as_deref).collect::<Vec<_>>());
        let spans =
            faults_since(lab, write.began).into_iter().filter(|span| span.from <= write.until);
        let faults = spans.map(|span| {
            let states = lasting_state(lab, &[], span.from.max(write.began));
            let names: Vec<String> = states
                .iter()
                .filter(|state| !state.is_side_effect)
                .map(ClusterChange::label)
                .collect();
            ([span.from, span.until.unwrap_or(Instant::from_us(u64::MAX))], first_few(&names, 2))
        });
        let faults: Vec<_> = faults.collect();
        let scale = TimeScale::of(write, faults.iter().flat_map(|(ends, _)| *ends));
        snapshot.view_frame =
            ViewFrame::OneWrite(Some(Rc::new(WriteChart { write: write.clone(), faults, scale })));
        let finding = caption::finding(lab, write);
        snapshot.caption = finding.caption;
        snapshot.warn_if_before_fault(lab, write.ended.map(|_| write.until));
        snapshot.does_finding_lead = true;
        let stale_read =
            write.read.as_ref().filter(|read| read.age.is_some() && session.embedding().is_none());
        finding
            .offer
            .into_iter()
            .filter(|offer| *offer != Offer::PlayOn || !session.is_playing())
            .chain(stale_read.map(|read| Offer::Explain(read.request)))
            .collect()
    }

    /// Draws the lanes into the tile of the user's reads.
    pub(super) fn fill_tile(&self, snapshot: &mut Snapshot) {
        let tile =
            snapshot.tiles.iter_mut().find(|tile| matches!(tile.miniature, Miniature::Reads(_)));
        let (Some(tile), Some(write)) = (tile, self.write()) else { return };
        let scale = TimeScale::of(write, std::iter::empty());
        let lanes = &write.lanes[..write.lanes.len().min(MAX_SMALL_LANES)];
        let small_lane = |lane: &Lane| {
            scale
                .pieces(lane)
                .filter_map(|(ends, segment)| Some((ends, segment.values.last()?.clone()?)))
                .collect()
        };
        let answer = write
            .read
            .as_ref()
            .filter(|read| read.age.is_some())
            .and_then(|read| read.answers.first());
        Rc::make_mut(tile).miniature = Miniature::Window(SmallWindow {
            lanes: lanes.iter().map(small_lane).collect(),
            window: scale.window(write).unwrap_or_default(),
            stale_answer: answer.and_then(|(node, at)| {
                Some((lanes.iter().position(|lane| lane.node == *node)?, scale.place(*at)))
            }),
        });
    }
}

/// Returns the selected request. A stale read stays selected although its steps are no longer kept.
fn selected_request(session: &Session) -> Option<RequestId> {
    let old_read = session.selection.operation.filter(|request| {
        session.run.operation(*request).is_none()
            && session.run.timeline.stale_reads().any(|mark| mark.request == Some(*request))
    });
    old_read.or_else(|| Some(session.selected_operation()?.request))
}
