//! The way from a figure to one of its stale reads, and back.

use ringside_lab::timeline::{Mark, Timeline};
use ringside_lab::{Instant, RequestId};

use super::StalenessMessage;
use crate::message::Message;
use crate::session::{Arrival, Goal, Session};
use crate::state::layout::{ChartChooser, StalenessChart};
use crate::state::selection::Selection;

/// What the user saw before she opened a stale read.
#[derive(Debug)]
pub(super) struct WayBack {
    chart: StalenessChart,
    chooser: ChartChooser,
    selection: Selection,
    at: Instant,
    was_playing: bool,
}

pub(super) fn handle(
    session: &mut Session,
    message: StalenessMessage,
    way_back: &mut Option<WayBack>,
) {
    session.complete_seek();
    let timeline = &session.run.timeline;
    let mark_of = |read: RequestId| timeline.stale_reads().find(|mark| mark.request == Some(read));
    let mark = match message {
        StalenessMessage::ShowStaleRead => recent_stale_read(timeline),
        StalenessMessage::ShowStaleReadBetween([from_ms, to_ms]) => {
            timeline.stale_reads().find(|mark| (from_ms..to_ms).contains(&mark.at.as_ms()))
        }
        StalenessMessage::ShowRead(read) => mark_of(read),
        StalenessMessage::Explain(read) => {
            return match mark_of(read)
                .filter(|_| {
                    timeline.explain(read).is_none() || session.run.operation(read).is_none()
                })
                .copied()
            {
                Some(mark) => session
                    .seek_for_user(Goal::Entry(mark.entry_number, mark.at), Arrival::Explain(read)),
                None => session.post(Message::Explain(read)),
            };
        }
        StalenessMessage::Back => {
            if let Some(back) = way_back.take() {
                go_back(session, back);
            }
            return;
        }
    };
    let read = mark.and_then(|mark| mark.request);
    let Some(key) = read.and_then(|read| timeline.key_of_stale_read(read)) else {
        return session.report_forgotten_operation();
    };
    way_back.get_or_insert(WayBack {
        chart: session.layout.staleness_chart,
        chooser: session.layout.chart_chooser,
        selection: session.selection.clone(),
        at: timeline.now(),
        was_playing: session.is_playing(),
    });
    session.pause_for_user();
    session.selection.stop_following();
    session.selection.take_key(key);
    session.selection.operation = read;
    session.layout.show_chart(StalenessChart::OneWrite, ChartChooser::User);
}

fn go_back(session: &mut Session, back: WayBack) {
    let timeline = &session.run.timeline;
    let at = back.at.min(timeline.furthest());
    if timeline.now() < at {
        session.seek_for_user(Goal::Moment(at), Arrival::DoNothing);
    }
    session.selection.set_key(back.selection.key);
    session.selection.operation = back.selection.operation;
    session.selection.is_following = back.selection.is_following;
    session.layout.show_chart(back.chart, back.chooser);
    session.set_playing(back.was_playing);
}

/// Returns a stale read of the present phase. It prefers one whose window has had the time to close.
pub(super) fn recent_stale_read(timeline: &Timeline) -> Option<&Mark> {
    let lab = timeline.lab();
    let phase = lab.traffic_phase().filter(|phase| phase.stale > 0)?;
    let timeout = lab.scenario().cluster.request_timeout;
    let mut of_phase = timeline.stale_reads().take_while(|mark| mark.at > phase.from + timeout);
    of_phase.find(|mark| mark.at + timeout <= lab.now()).or_else(|| timeline.stale_reads().next())
}
