//! The outer arcs: the ranges that cannot reach a quorum, and the exchanges of anti-entropy.

use std::f64::consts::TAU;

use ringside_lab::NodeId;
use ringside_lab::timeline::{Among, CaseKind};
use ringside_lab::views::ring::all_keys::{KeyRange, Outage};
use ringside_language::text;
use ringside_sorted::sort_by;

use super::legend::{Entry, Symbol};
use super::marks::target;
use super::{ARC_WIDTH, AllKeysPicture, Band, MAX_DRAWN_RANGES, bands};
use crate::drawing::Point;
use crate::drawing::scene::{Paint, Text, TextStyle};
use crate::views::cases::CaseMessage;
use crate::views::ring::all_keys::ring_share;

/// The words that the arcs leave for the legend.
const WORDS_FOR_LEGEND: usize = 10;
/// The most kinds of arc that get words.
const MAX_KINDS: usize = 6;
/// A text along an arc has no neighbour to run into, so it may use a little of the margin of its estimated width.
const WIDTH_FACTOR: f64 = 0.92;

impl<'view> AllKeysPicture<'view> {
    /// Chooses the exchanges to show, the oldest first, so that no range has two of them.
    pub(super) fn shown_exchanges(&self) -> Vec<[NodeId; 2]> {
        let mut shown: Vec<[NodeId; 2]> = Vec::new();
        for exchange in self.keys.repairs.exchanges.iter().take(4 * MAX_KINDS) {
            let mut shared =
                self.keys.reach.ranges.iter().filter(|range| is_shared(range, exchange.nodes));
            if shown.len() < 3
                && !shared.any(|range| shown.iter().any(|pair| is_shared(range, *pair)))
            {
                shown.push(exchange.nodes);
            }
        }
        shown
    }

    /// Draws the arcs, and returns the legend's entries for those whose words do not fit.
    pub(super) fn draw_arcs(&mut self, exchanges: &[[NodeId; 2]]) -> Vec<Entry> {
        self.ring.begin_layer("arcs");
        let ranges = &self.keys.reach.ranges;
        let is_binned = ranges.len() > MAX_DRAWN_RANGES;
        if is_binned {
            let failing = bands(ranges, &|range| f64::from(!range.outages.is_empty()));
            self.draw_bands(Paint::Failing, &failing);
            self.lead_to_failures(&failing, &[]);
        }
        let mut entries = Vec::new();
        let mut unlabelled_runs = Vec::new();
        for (index, (outages, share)) in self.kinds_of_outage().into_iter().enumerate() {
            let runs = if is_binned {
                Vec::new()
            } else {
                runs(ranges, &|range| range.outages == outages)
            };
            self.draw_bands(Paint::Failing, &runs);
            self.lead_to_failures(&runs, outages);
            if index >= MAX_KINDS {
                continue;
            }
            let forms = self.words.forms(outages);
            let share = ring_share(share);
            self.ring
                .scene
                .describe(&text!("On {share} of the ring: {outage}.", outage = forms[0]));
            let has_label =
                runs.first().is_some_and(|run| self.label_run(*run, &forms, Paint::Failing));
            unlabelled_runs.extend(runs.iter().skip(has_label.into()).map(|run| (*run, outages)));
            if !has_label {
                entries.push(Entry::strong(Symbol::Outage, forms));
            }
        }
        self.label_further_runs(&unlabelled_runs);
        for &[one, other] in exchanges {
            let is_free =
                |range: &KeyRange| is_shared(range, [one, other]) && range.outages.is_empty();
            let runs = if is_binned { Vec::new() } else { runs(ranges, &is_free) };
            self.draw_bands(Paint::Ink, &runs);
            let forms = vec![
                text!("{one} and {other} compare their trees"),
                text!("{one} and {other} compare"),
            ];
            self.ring.scene.describe(&format!("{}.", forms[0]));
            if !runs.first().is_some_and(|run| self.label_run(*run, &forms, Paint::Ink)) {
                entries.push(Entry::plain(Symbol::Exchange, forms));
            }
        }
        entries
    }

    /// Lets a click on an arc show a failed request of its ranges and sides.
    fn lead_to_failures(&mut self, arcs: &[Band], outages: &[Outage]) {
        let circle = self.tracks.arcs().grown(ARC_WIDTH / 2.0);
        let sides =
            outages.first().zip(outages.last()).map(|(first, last)| [first.side, last.side]);
        let sides = sides.filter(|_| !self.words.sides.is_empty());
        for arc in arcs {
            let among = Among::Phase { turns: Some([arc.start, arc.end]), sides, is_read: None };
            let count = ((arc.end - arc.start) / circle.turns(ARC_WIDTH / 2.0)).ceil();
            for index in 0..count as u32 {
                let turn = arc.start + (arc.end - arc.start) * (f64::from(index) + 0.5) / count;
                let message = CaseMessage::Show(CaseKind::FailedRequest, among);
                self.ring.scene.cases.push((target(circle.at(turn)), message));
            }
        }
    }

    /// Labels the arcs whose words stand elsewhere already. If they are many or short, they only name their clients.
    fn label_further_runs(&mut self, runs: &[(Band, &[Outage])]) {
        for (run, outages) in runs {
            let mut forms = if runs.len() <= 2 { self.words.forms(outages) } else { Vec::new() };
            let clients = outages.iter().filter_map(|outage| self.words.clients(*outage));
            forms.push(clients.collect::<Vec<_>>().join(", "));
            forms.retain(|form| !form.is_empty());
            self.label_run(*run, &forms, Paint::Failing);
        }
    }

    /// Lists the different outages of the ranges, each with its share of the ring, the largest first.
    fn kinds_of_outage(&self) -> Vec<(&'view [Outage], f64)> {
        let mut kinds: Vec<(&[Outage], f64)> = Vec::new();
        for range in self.keys.reach.ranges.iter().filter(|range| !range.outages.is_empty()) {
            match kinds.iter_mut().find(|(outages, _)| *outages == range.outages) {
                Some((_, share)) => *share += range.share(),
                None => kinds.push((&range.outages, range.share())),
            }
        }
        sort_by(&mut kinds, |(_, one), (_, other)| other.total_cmp(one));
        kinds
    }

    fn draw_bands(&mut self, paint: Paint, bands: &[Band]) {
        let edge = self.tracks.arcs();
        let sector = |band: &Band| {
            let gap = edge.turns(2.0).min((band.end - band.start) / 4.0);
            edge.sector((ARC_WIDTH * band.share).max(2.0), band.start + gap, band.end - gap)
        };
        self.ring.scene.path(paint, bands.iter().map(sector).collect());
    }

    /// Writes the longest of `forms` that fits along an arc. Returns whether one did.
    fn label_run(&mut self, run: Band, forms: &[String], paint: Paint) -> bool {
        let circle = self.tracks.arcs().grown(ARC_WIDTH / 2.0);
        let length = (run.end - run.start).min(0.45) * TAU * circle.radius - 8.0;
        let fits = |form: &&String| {
            WIDTH_FACTOR * TextStyle::StrongNote.width(form) <= length
                && self.has_words_for(form, WORDS_FOR_LEGEND)
        };
        let Some(form) = forms.iter().find(fits) else { return false };
        let middle = f64::midpoint(run.start, run.end);
        // In the lower half, the text runs the other way, so that it is not upside down.
        let reach =
            if circle.at(middle).y > circle.centre.y + 0.2 * circle.radius { -0.3 } else { 0.3 };
        let text = Text::note(Point::default(), form).strong();
        let text = text.bad_if(paint == Paint::Failing).inverse_if(paint == Paint::Ink);
        self.ring.scene.text_on_path(text, circle.arc(middle - reach, middle + reach));
        true
    }
}

fn is_shared(range: &KeyRange, nodes: [NodeId; 2]) -> bool {
    nodes.iter().all(|node| range.replicas.contains(node))
}

/// Lists the runs of neighbouring ranges that have a property, the longest first.
fn runs(ranges: &[KeyRange], has_property: &dyn Fn(&KeyRange) -> bool) -> Vec<Band> {
    let mut runs = bands(ranges, &|range| f64::from(has_property(range)));
    if let [first, .., last] = &mut runs[..]
        && (last.end - 1.0 - first.start).abs() < 1e-9
    {
        first.start = last.start - 1.0;
        runs.pop();
    }
    // Equal ranges differ by rounding errors, which must not decide the order.
    ringside_sorted::sort_by_key(&mut runs, |run| {
        std::cmp::Reverse(((run.end - run.start) * 1e4).round() as u32)
    });
    runs
}
