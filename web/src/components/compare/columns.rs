//! The columns that the table has under any delays.

use ringside_lab::Quorum;
use ringside_lab::staleness::QuorumFigures;
use ringside_language::text;

use ringside_viewer::format;

/// The head of a column.
#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) struct Head {
    /// The words above it and its neighbours; empty if there are none.
    pub(crate) group: &'static str,
    pub(crate) name: String,
}

impl Head {
    pub(crate) fn new(group: &'static str, name: &str) -> Self {
        Self { group, name: name.to_owned() }
    }
}

/// The least and the greatest value that a figure can have.
pub(crate) type Span = (f64, f64);

/// A cell of the table.
#[derive(Clone, Debug, PartialEq)]
pub(crate) struct Cell {
    pub(crate) text: String,
    /// What was measured, in words for a second line.
    pub(crate) measured: Option<String>,
    /// The number by which rows are sorted, or `None` if the figure is unknown.
    pub(crate) order: Option<f64>,
}

impl Cell {
    /// Creates the cell of a word, which is sorted by its rank.
    pub(crate) fn word(text: &str, rank: usize) -> Self {
        Self { text: text.to_owned(), measured: None, order: Some(rank as f64) }
    }

    pub(crate) fn count(count: u64) -> Self {
        Self { text: format::thousands(count), measured: None, order: Some(count as f64) }
    }

    /// Creates the cell of a figure, with both its ends unless they are written alike.
    pub(crate) fn figure(span: Option<Span>, write: fn(f64) -> String) -> Self {
        let text = match span.map(|(low, high)| (write(low), write(high))) {
            None => "\u{2013}".to_owned(),
            Some((low, high)) if low == high => low,
            Some((low, high)) => format!("{low}\u{2013}{high}"),
        };
        Self { text, measured: None, order: span.map(|(_, high)| high) }
    }
}

/// The figures of one choice. Each is `None` until it is known.
#[derive(Clone, Copy, Debug, Default)]
pub(crate) struct Figures<'a> {
    /// The predicted share of old reads right after a write.
    pub(crate) stale_share: Option<Span>,
    /// The predicted 99th percentiles of reads and writes, in milliseconds.
    pub(crate) p99_ms: [Option<Span>; 2],
    /// What was measured while the choice was in force.
    pub(crate) measured: Option<&'a QuorumFigures>,
}

/// Formats N, R and W: `3, 2, 1`.
pub(crate) fn sizes(quorum: Quorum) -> String {
    format!("{}, {}, {}", quorum.n(), quorum.r(), quorum.w())
}

/// Lists the heads of [`common_cells`].
pub(crate) fn common_heads() -> [Head; 6] {
    let down = text!("replicas may fail");
    let slowest = text!("slowest 1%");
    [
        Head::new(text!("stale reads"), text!("right after a write")),
        Head::new(down, text!("for a read")),
        Head::new(down, text!("for a write")),
        Head::new(text!("disks may fail"), text!("without a lost write")),
        Head::new(slowest, text!("of reads")),
        Head::new(slowest, text!("of writes")),
    ]
}

/// Returns what a choice buys and what it costs.
pub(crate) fn common_cells(quorum: Quorum, figures: Figures<'_>) -> [Cell; 6] {
    let Figures { stale_share, p99_ms: [read, write], measured } = figures;
    let stale = measured
        .filter(|figures| figures.reads > 0)
        .map(|figures| format::share_of(figures.stale, figures.reads));
    let latency = |span, measured: Option<f64>| Cell {
        measured: measured
            .map(|ms| text!("measured {time}", time = format::measured_duration_ms(ms))),
        ..Cell::figure(span, format::measured_duration_ms)
    };
    [
        Cell {
            measured: stale.map(|share| text!("of all reads: {share}")),
            ..Cell::figure(stale_share, |share| format::percent((share * 1e3).round() / 1e3))
        },
        Cell::count((quorum.n() - quorum.r()).into()),
        Cell::count((quorum.n() - quorum.w()).into()),
        Cell::count((quorum.w() - 1).into()),
        latency(read, measured.and_then(|figures| figures.read_p99_ms)),
        latency(write, measured.and_then(|figures| figures.write_p99_ms)),
    ]
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn a_figure_shows_both_ends_unless_they_are_equal() {
        assert_eq!(Cell::figure(Some((0.004, 0.009)), format::percent).text, "0.4%\u{2013}0.9%");
        assert_eq!(Cell::figure(Some((4.1, 4.1)), format::measured_duration_ms).text, "4.1 ms");
    }

    #[test]
    fn what_was_measured_stands_under_what_is_predicted_or_unknown() {
        let quorum = Quorum::new(3, 1, 2).expect("possible sizes");
        let measured = QuorumFigures {
            quorum,
            in_force_ms: 1.0,
            reads: 400,
            stale: 3,
            writes: 0,
            failed: 0,
            read_p99_ms: Some(21.26),
            write_p99_ms: None,
        };
        let figures = Figures {
            stale_share: Some((0.25, 0.25)),
            measured: Some(&measured),
            ..Figures::default()
        };
        let cells = common_cells(quorum, figures);
        assert_eq!(
            cells.clone().map(|cell| cell.text),
            ["25%", "2", "1", "1", "\u{2013}", "\u{2013}"]
        );
        let seen: Vec<String> = cells.into_iter().filter_map(|cell| cell.measured).collect();
        assert_eq!(seen, ["of all reads: 0.75%", "measured 21.3 ms"]);
    }
}
