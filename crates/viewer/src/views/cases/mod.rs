//! The way from a figure to one of its cases, and back. A *case* is a stale read, a failed request or a conflict.

pub(crate) mod conflicts;
pub(crate) mod spec;

pub use spec::CaseMessage;

use ringside_lab::present::shared_keys_traffic;
use ringside_lab::story::Picture;
use ringside_lab::timeline::{Among, Case, CaseKind, Column, Timeline};
use ringside_lab::{Command, Instant, RequestId};
use ringside_language::text;

use crate::effect::Effect;
use crate::message::Message;
use crate::model::{Feature, Snapshot};
use crate::runs::url::save_url;
use crate::session::{Change, FollowUp, Goal, Session};
use crate::state::layout::{ChartChooser, Layout, SidePanel};
use crate::state::offer::Offer;
use crate::state::selection::Selection;
use crate::state::view::ViewKind;
use crate::state::view_params::WayBackParams;

/// What the user saw before they opened a case.
#[derive(Debug)]
struct WayBack {
    layout: Layout,
    selection: Selection,
    at: Instant,
    was_playing: bool,
}

/// The open case.
#[derive(Debug)]
struct Visit {
    case: Case,
    /// Whether the case has opened another picture.
    is_elsewhere: bool,
    way_back: WayBack,
}

/// The feature that opens cases.
#[derive(Debug, Default)]
pub struct Cases {
    visit: Option<Visit>,
    /// The way back from the column that a seek is on its way to.
    before_column: Option<WayBack>,
}

impl WayBack {
    fn params(&self) -> WayBackParams {
        WayBackParams {
            lens: self.layout.picture().name().to_owned(),
            key: self.selection.key.clone(),
            at: Some(self.at),
        }
    }
}

impl Cases {
    /// Returns the way back of the open case, or else the way to what is shown now.
    fn take_way_back(&mut self, session: &Session) -> WayBack {
        match self.visit.take() {
            Some(visit) => visit.way_back,
            None => WayBack {
                layout: session.layout,
                selection: session.selection.clone(),
                at: session.lab().now(),
                was_playing: session.is_playing(),
            },
        }
    }

    /// Takes what is shown for a case.
    fn begin_visit(&mut self, session: &Session, way_back: WayBack) {
        let case =
            Case { key: session.selection.key.clone(), request: session.selection.operation };
        let is_elsewhere = session.layout.picture() != way_back.layout.picture();
        self.visit = Some(Visit { case, is_elsewhere, way_back });
    }

    fn show_column(&mut self, session: &mut Session, column: &Column) {
        self.before_column = Some(self.take_way_back(session));
        session.seek_column(column);
    }

    fn resume(&mut self, session: &Session, params: WayBackParams) {
        let Some(picture) = Picture::find(&params.lens, Picture::OverTime) else { return };
        let mut layout = session.layout;
        layout.open(picture);
        if layout.shows_charts() {
            layout.chart_chooser = ChartChooser::Name;
        }
        let mut selection = Selection::default();
        selection.set_key(params.key);
        let at = params.at.unwrap_or(Instant::from_us(u64::MAX));
        self.begin_visit(session, WayBack { layout, selection, at, was_playing: true });
    }

    /// Pauses, and shows a case in a view. The ring shows it in "One key", and Staleness in "One write".
    fn open(&mut self, session: &mut Session, case: Case, view: ViewKind) {
        let way_back = self.take_way_back(session);
        session.pause_for_user();
        if session.embedding().is_none() && session.lecture.is_none() {
            save_url(session);
            let push = session.url_state.add_case_entry();
            session.effects.extend(push.map(Effect::History));
        }
        session.dismiss_result();
        session.selection.stop_following();
        session.selection.take_key(case.key);
        session.selection.operation = case.request;
        if view == ViewKind::Staleness {
            session.layout.choose_chart(Picture::OneWrite, ChartChooser::User);
        }
        session.set_picture(session.usual_picture(view));
        self.begin_visit(session, way_back);
    }

    fn go_back(&mut self, session: &mut Session) {
        let Some(Visit { way_back, .. }) = self.visit.take() else { return };
        let WayBack { layout, selection, at, was_playing } = way_back;
        let at = at.min(session.run.timeline.furthest());
        if session.lab().now() < at {
            session.seek_for_user(Goal::Moment(at), FollowUp::DoNothing);
        }
        session.close_why_card();
        session.selection.set_key(selection.key);
        session.selection.operation = selection.operation;
        session.selection.is_following = selection.is_following;
        session.set_picture(layout.picture());
        session.layout.choose_chart(layout.chart(), layout.chart_chooser);
        session.return_to_finding();
        session.set_playing(was_playing);
    }

    fn share_keys(&mut self, session: &mut Session) {
        self.go_back(session);
        if session.is_seeking() {
            // The message waits for the end of the way back.
            return session.post(CaseMessage::ShareKeys);
        }
        let traffic = shared_keys_traffic(session.lab().workload());
        if session.execute_user_command(Command::Workload(traffic)).is_ok() {
            if session.layout.view() == ViewKind::Versions {
                session.set_picture(Picture::AllKeys);
            }
            session.set_playing(true);
        }
    }
}

impl Feature for Cases {
    type Message = CaseMessage;

    fn handle(&mut self, session: &mut Session, message: CaseMessage) {
        // An incident must be solved from its figures.
        if session.guide.is_in_incident() {
            return;
        }
        let timeline = &session.run.timeline;
        let of_key = |name: &str| Some(Case { key: name.to_owned(), request: None });
        let (case, view) = match &message {
            CaseMessage::Show(kind, among) => (timeline.find_case(*kind, *among), view_of(*kind)),
            CaseMessage::ShowStaleRead(read) => {
                (timeline.case_of_stale_read(*read), ViewKind::Staleness)
            }
            CaseMessage::ShowKey(key) => (of_key(key.name()), ViewKind::Ring),
            CaseMessage::ShowSiblings(key) => (of_key(key.name()), ViewKind::Versions),
            CaseMessage::ShowLatestRequest => (timeline.latest_request(), session.layout.view()),
            CaseMessage::Explain(request) => return explain(session, *request),
            CaseMessage::ShareKeys => return self.share_keys(session),
            CaseMessage::Back => return self.go_back(session),
            CaseMessage::ShowColumn(column) => return self.show_column(session, column),
            CaseMessage::Resume(params) => return self.resume(session, params.clone()),
        };
        match (case, message) {
            (Some(case), _) => self.open(session, case, view),
            (None, CaseMessage::Show(kind, among)) => {
                session.notify_no_effect(describe_missing_case(timeline, kind, among));
            }
            (None, _) => session.report_forgotten_operation(),
        }
    }

    fn on_change(&mut self, _session: &mut Session, change: Change) {
        self.visit.take_if(|_| change != Change::Seek);
    }

    /// Forgets the way back once the user has turned to another key, or has gone back by themselves.
    fn update(&mut self, session: &mut Session) {
        if let Some(way_back) =
            self.before_column.take().filter(|_| !session.layout.shows_all_keys())
        {
            self.begin_visit(session, way_back);
        }
        let layout = &session.layout;
        self.visit.take_if(|visit| {
            let is_back = visit.is_elsewhere
                && layout.picture() == visit.way_back.layout.picture()
                && layout.panel != Some(SidePanel::Why);
            is_back || session.selection.key != visit.case.key
        });
        session.selection.way_back = self.visit.as_ref().map(|visit| visit.way_back.params());
    }

    fn show(&mut self, session: &Session, snapshot: &mut Snapshot) {
        let Some(visit) = self.visit.as_ref().filter(|_| session.may_offer()) else { return };
        let has_votes = session.layout.shows_ring() && snapshot.ring.answer.is_some();
        let request = visit.case.request.filter(|request| {
            has_votes
                && session.selection.operation == Some(*request)
                && session.embedding().is_none()
        });
        snapshot.leading_offers.push(Offer::Back(visit.way_back.layout.view()));
        snapshot.leading_offers.extend(request.map(Offer::Explain));
    }
}

const fn view_of(kind: CaseKind) -> ViewKind {
    match kind {
        CaseKind::FailedRequest => ViewKind::Ring,
        CaseKind::Conflict => ViewKind::Versions,
        CaseKind::StaleRead => ViewKind::Staleness,
    }
}

fn explain(session: &mut Session, request: RequestId) {
    let timeline = &session.run.timeline;
    let mark = timeline.stale_reads().find(|mark| mark.request == Some(request)).copied();
    let is_forgotten =
        || timeline.explain(request).is_none() || session.run.operation(request).is_none();
    match mark.filter(|_| is_forgotten()) {
        Some(mark) => session
            .seek_for_user(Goal::Entry(mark.entry_number, mark.at), FollowUp::Explain(request)),
        None => session.post(Message::Explain(request)),
    }
}

fn describe_missing_case(timeline: &Timeline, kind: CaseKind, among: Among) -> String {
    let news = match kind {
        CaseKind::FailedRequest => {
            text!("The journal keeps only seconds, and has no such failed request.")
        }
        CaseKind::Conflict => text!("Those conflicts are resolved, or too old for the journal."),
        CaseKind::StaleRead => text!("The journal keeps only seconds, and has no such stale read."),
    };
    if timeline.has_case(kind) && matches!(among, Among::Period(_)) {
        text!("{news} Click the last seconds of the plot.")
    } else {
        news.to_owned()
    }
}

/// Offers a view of one key the case that it draws, or else any request, if the traffic has left that key alone.
pub(crate) fn offer_beside_idle_key(
    timeline: &Timeline,
    key: &str,
    kind: CaseKind,
) -> Option<Offer> {
    if !timeline.lab().workload().on || timeline.has_recent_request(key) {
        None
    } else if timeline.has_case(kind) {
        Some(Offer::Show(kind))
    } else {
        timeline.latest_request().map(|_| Offer::ShowLatestRequest)
    }
}
