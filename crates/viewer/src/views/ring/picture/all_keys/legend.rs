//! The legend: the counts of the marks, and the words that do not fit their arcs.

use ringside_lab::NodeId;
use ringside_lab::timeline::{Among, CaseKind};
use ringside_lab::views::ring::all_keys::{FixKind, MAX_TRACKS};
use ringside_language::{count, text};

use super::AllKeysPicture;
use super::marks::{diamond, dot, fix_mark};
use crate::drawing::Point;
use crate::drawing::scene::{Align, Paint, Rect, Scene, Text, TextStyle};
use crate::format;
use crate::views::cases::CaseMessage;

const LINE_HEIGHT: f64 = 19.5;
/// The width of the column of symbols.
const SYMBOL_WIDTH: f64 = 26.0;
/// A room of this width has two columns.
const TWO_COLUMNS_WIDTH: f64 = 420.0;

/// What an entry explains.
#[derive(Clone, Copy, PartialEq)]
pub(super) enum Symbol {
    Outage,
    Exchange,
    Stale,
    Conflict,
    Fix(FixKind),
    Delivery,
    Fetch,
    HotKey,
    StoredKey,
    None,
}

impl Symbol {
    fn draw(self, scene: &mut Scene, at: Point) {
        let swatch = Rect::new(at, 17.0, 11.0);
        match self {
            Self::Outage => scene.rect(Paint::Failing, swatch, 2.0),
            Self::Exchange => scene.rect(Paint::Strong, swatch, 2.0),
            Self::Fetch => scene.rect(Paint::Fetching, swatch, 2.0),
            Self::Stale => scene.line(Paint::StaleTick, at.moved(0.0, -8.0), at.moved(0.0, 8.0)),
            Self::Delivery => scene.line(Paint::Delivery, at.moved(-9.0, 0.0), at.moved(9.0, 0.0)),
            Self::Conflict => scene.path(Paint::Ink, diamond(at)),
            Self::Fix(kind) => scene.path(Paint::Sign, fix_mark(kind, at)),
            Self::HotKey => scene.path(Paint::HotDots, dot(at)),
            Self::StoredKey => scene.path(Paint::KeyDots, dot(at)),
            Self::None => {}
        }
    }
}

/// An entry of the legend.
pub(super) struct Entry {
    symbol: Symbol,
    /// Its wordings, from the longest to the shortest.
    forms: Vec<String>,
    is_strong: bool,
}

impl Entry {
    pub(super) const fn plain(symbol: Symbol, forms: Vec<String>) -> Self {
        Self { symbol, forms, is_strong: false }
    }

    pub(super) const fn strong(symbol: Symbol, forms: Vec<String>) -> Self {
        Self { symbol, forms, is_strong: true }
    }
}

/// Breaks a text into at most two lines, or returns `None` if it needs more.
fn lines_of(text: &str, width: f64) -> Option<Vec<&str>> {
    let (first, rest) = TextStyle::Note.split_to_fit(text, width);
    let lines: Vec<&str> =
        [first.trim_end(), rest].into_iter().filter(|line| !line.is_empty()).collect();
    lines.iter().all(|line| TextStyle::Note.width(line) <= width).then_some(lines)
}

impl AllKeysPicture<'_> {
    /// Lists the counts, which stand first and keep their places.
    fn counts(&self) -> Vec<Entry> {
        let keys = self.keys;
        let stale = count!(keys.stale_count, "# stale replica", "# stale replicas");
        let mut entries = vec![Entry {
            is_strong: keys.stale_count > 0,
            ..Entry::plain(Symbol::Stale, vec![stale])
        }];
        if keys.census.conflicts > 0 {
            let conflicts =
                count!(keys.census.conflicts, "# key in conflict", "# keys in conflict");
            let cause = keys
                .are_conflicts_from_failed_writes
                .then(|| text!("{conflicts}, from failed writes"));
            entries.push(Entry::strong(
                Symbol::Conflict,
                cause.into_iter().chain([conflicts]).collect(),
            ));
        }
        entries
    }

    /// Lists what the repairs are doing.
    fn repairs(&self) -> Vec<Entry> {
        let keys = self.keys;
        let mut entries = Vec::new();
        let hints = || self.ring.frame.nodes.iter().flat_map(|node| &node.hints);
        let held: u32 = hints().map(|(_, count)| count).sum();
        if held > 0 {
            let mut targets: Vec<NodeId> = hints().map(|(target, _)| *target).collect();
            ringside_sorted::sort_by_key(&mut targets, |node| *node);
            targets.dedup();
            let nodes = format::first_few(&targets, 3);
            let forms = vec![count!(held, "# hint held for {nodes}", "# hints held for {nodes}")];
            entries.push(Entry::strong(Symbol::None, forms));
        }
        let delivered: u32 = keys.repairs.deliveries.iter().map(|delivery| delivery.count).sum();
        if delivered > 0 {
            let forms = vec![count!(delivered, "# hint delivered", "# hints delivered")];
            entries.push(Entry::strong(Symbol::Delivery, forms));
        }
        if !keys.fetches.is_empty() {
            let mut nodes: Vec<NodeId> = keys.fetches.iter().map(|fetch| fetch.to).collect();
            ringside_sorted::sort_by_key(&mut nodes, |node| *node);
            nodes.dedup();
            let forms = vec![text!("streamed to {nodes}", nodes = format::first_few(&nodes, 5))];
            entries.push(Entry::strong(Symbol::Fetch, forms));
        }
        for (kind, by) in [
            (FixKind::AntiEntropy, text!("by anti-entropy")),
            (FixKind::Hint, text!("by hints")),
            (FixKind::ReadRepair, text!("by read repair")),
        ] {
            if keys.repairs.fixes.iter().any(|fix| fix.kind == kind) {
                entries.push(Entry::plain(
                    Symbol::Fix(kind),
                    vec![text!("just fixed {by}"), text!("fixed {by}")],
                ));
            }
        }
        entries
    }

    /// Lists the entries that only explain the picture.
    fn explanations(&self) -> Vec<Entry> {
        let census = &self.keys.census;
        let mut entries = Vec::new();
        if let Some(hot) = &census.hot {
            let number = hot.keys.len();
            let share = format::whole_percent(hot.share);
            let forms =
                vec![text!("{number} hot keys: {share} of requests"), text!("{number} hot keys")];
            entries.push(Entry::plain(Symbol::HotKey, forms));
        }
        let stored = count!(census.stored, "# stored key", "# stored keys");
        entries.push(Entry::plain(Symbol::StoredKey, vec![stored]));
        let track =
            if usize::from(self.ring.frame.quorum.n()) > MAX_TRACKS || census.bin_width.is_some() {
                text!("Longer tick: more are stale.")
            } else {
                text!("A track is one replica.")
            };
        entries.push(Entry::plain(Symbol::None, vec![track.to_owned()]));
        entries
    }

    /// Draws as many entries as fit. Those `of_arcs` are in the description already.
    pub(super) fn draw_legend(&mut self, room: Rect, of_arcs: Vec<Entry>) {
        self.ring.begin_layer("legend");
        let [counts, repairs, explanations] = [self.counts(), self.repairs(), self.explanations()];
        for entry in counts.iter().chain(&repairs).chain(&explanations[..explanations.len() - 1]) {
            self.ring.scene.describe(&format!("{}.", format::capitalised(&entry.forms[0])));
        }
        let column_count = if room.width >= TWO_COLUMNS_WIDTH { 2 } else { 1 };
        let column_width = room.width / f64::from(column_count);
        let rows_per_column = (room.height / LINE_HEIGHT) as usize;
        let mut used_rows = vec![0; column_count as usize];
        for entry in [counts, of_arcs, repairs, explanations].into_iter().flatten() {
            let (column, row) = used_rows
                .iter_mut()
                .enumerate()
                .min_by_key(|(_, rows)| **rows)
                .expect("there is a column");
            let wordings = entry.forms.iter().filter(|form| self.has_words_for(form, 0));
            let mut wrapped =
                wordings.filter_map(|form| lines_of(form, column_width - SYMBOL_WIDTH));
            let Some(lines) = wrapped.find(|lines| *row + lines.len() <= rows_per_column) else {
                continue;
            };
            let left = room
                .corner()
                .moved(column as f64 * column_width, (*row as f64 + 0.5) * LINE_HEIGHT);
            *row += lines.len();
            if entry.symbol == Symbol::Conflict {
                let area = Rect::from_left(left, column_width, LINE_HEIGHT);
                self.ring
                    .scene
                    .cases
                    .push((area, CaseMessage::Show(CaseKind::Conflict, Among::All)));
            }
            entry.symbol.draw(self.ring.scene, left.moved(SYMBOL_WIDTH / 2.0, 0.0));
            for (index, line) in lines.into_iter().enumerate() {
                let text = Text::note(left.moved(SYMBOL_WIDTH, index as f64 * LINE_HEIGHT), line);
                let text = text.aligned(Align::Start).bad_if(entry.symbol == Symbol::Outage);
                self.ring.scene.text(if entry.is_strong { text.strong() } else { text });
            }
        }
    }
}
