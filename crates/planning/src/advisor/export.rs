//! Exports advice as a table, JSON, CSV or Markdown. The output is always in English.
//!
//! The advice has one row for each choice, which is a combination of N, R and W. Each predicted figure is a range (a
//! [`Band`]), because measured latencies do not determine the figure exactly.

use ringside_language::in_english;
use ringside_store::Duration;
use serde::Serialize;
use serde_json::{Value, json};

use super::{
    Advice, AdviceRow, Band, Figures, FreshAfter, PerOperation, PercentileBands, Requirement,
};
use crate::latencies::ModelNames;
use ringside_lab::format::duration;
use ringside_lab::guarantees::QuorumFacts;

/// The JSON form of an [`AdviceRow`]. The fields of `facts` and `all_up` appear directly in the row's object.
/// Some fields are serialised under other names, to keep the output format stable.
#[derive(Serialize)]
struct JsonRow<'a> {
    /// N, R and W, and the properties that do not depend on delays, such as the quorum overlap.
    #[serde(flatten)]
    facts: QuorumFacts,
    /// Whether the choice meets the SLO.
    #[serde(rename = "meets")]
    meets_slo: bool,
    /// `yes`, `no` or `not measured`. Unlike `meets_slo`, this distinguishes a choice that misses the SLO from a
    /// choice whose latencies were not measured in enough detail to decide.
    verdict: &'static str,
    #[serde(flatten)]
    model_names: ModelNames,
    /// The figures with all replicas up.
    #[serde(flatten)]
    all_up: &'a Figures,
    with_nodes_down: Option<&'a Figures>,
    messages: PerOperation,
    bytes: PerOperation,
    /// The number of replicas that are guaranteed to have an acknowledged write, which is W.
    #[serde(rename = "copies")]
    guaranteed_replicas: u16,
    monotonic_reads: bool,
    /// Whether the choice is on the Pareto front of read latency, write latency and staleness.
    #[serde(rename = "is_on_front")]
    is_on_pareto_front: bool,
    /// The reasons why the choice does not meet the SLO.
    #[serde(rename = "failures")]
    reasons: Vec<String>,
}

impl<'a> From<&'a AdviceRow> for JsonRow<'a> {
    fn from(row: &'a AdviceRow) -> Self {
        Self {
            facts: row.facts,
            meets_slo: row.meets_slo(),
            verdict: in_english(|| row.verdict()),
            model_names: row.coordinator.into(),
            all_up: &row.all_up,
            with_nodes_down: row.with_nodes_down.as_ref(),
            messages: row.messages,
            bytes: row.bytes,
            guaranteed_replicas: row.guaranteed_replicas(),
            monotonic_reads: row.has_monotonic_reads(),
            is_on_pareto_front: row.is_on_pareto_front,
            reasons: english_reasons(row),
        }
    }
}

impl Advice {
    /// Returns the advice as one JSON object. Its `rows` are the choices, best first. Each predicted figure is a range,
    /// written as an object with `low` and `high`.
    pub fn json(&self) -> Value {
        let rows: Vec<JsonRow<'_>> = self.rows.iter().map(JsonRow::from).collect();
        json!({
            "objective": self.slo.to_string(),
            "write_every": self.write_every,
            "down": self.replicas_down,
            "reads_to": self.reads_to,
            // A sentence that lists what the predictions do not model.
            "left_out": in_english(Self::describe_model_limits),
            "trials": self.trials,
            "rows": rows,
        })
    }

    /// Returns the advice as CSV: a header line, and one line for each choice, best first. A column's name includes its
    /// unit, as in `read_p99_ms_low`. Shares are from 0 to 1. Each figure has two columns, `_low` and `_high`, for the
    /// ends of its range.
    pub fn csv(&self) -> String {
        let mut lines: Vec<String> = Vec::new();
        for row in &self.rows {
            let fields = self.csv_fields(row);
            if lines.is_empty() {
                let names: Vec<&str> = fields.iter().map(|(name, _)| name.as_str()).collect();
                lines.push(names.join(","));
            }
            let values: Vec<String> = fields.into_iter().map(|(_, value)| value).collect();
            lines.push(values.join(","));
        }
        lines.iter().flat_map(|line| [line, "\n"]).collect()
    }

    /// Returns the name and the value of each column of a row.
    fn csv_fields(&self, row: &AdviceRow) -> Vec<(String, String)> {
        let facts = row.facts;
        let mut fields: Vec<(String, String)> = [
            ("n", facts.n.to_string()),
            ("r", facts.r.to_string()),
            ("w", facts.w.to_string()),
            ("meets", row.meets_slo().to_string()),
            ("is_on_front", row.is_on_pareto_front.to_string()),
            ("messages_per_read", row.messages.read.to_string()),
            ("messages_per_write", row.messages.write.to_string()),
            ("bytes_per_read", row.bytes.read.to_string()),
            ("bytes_per_write", row.bytes.write.to_string()),
            ("overlap", facts.overlap.to_string()),
            ("copies", row.guaranteed_replicas().to_string()),
            ("reads_survive", facts.max_down_for_reads.to_string()),
            ("writes_survive", facts.max_down_for_writes.to_string()),
            ("monotonic_reads", row.has_monotonic_reads().to_string()),
        ]
        .map(|(name, value)| (name.to_owned(), value))
        .into();
        let all_up = named_figures(&row.all_up);
        let with_nodes_down = row.with_nodes_down.as_ref().map(named_figures);
        let mut add_band = |name: &str, band: Option<Band>| {
            for (end, value) in
                [("low", band.map(|band| band.low)), ("high", band.map(|band| band.high))]
            {
                let value = value.map_or(String::new(), |value| value.to_string());
                fields.push((format!("{name}_{end}"), value));
            }
        };
        all_up.iter().for_each(|(name, band)| add_band(name, *band));
        // Repeat every figure for the case that the given number of replicas is down. If operations would then fail,
        // there are no such figures. The row still needs the columns, so the column names come from `all_up` and the
        // values are empty.
        if self.replicas_down > 0 {
            for (index, (name, _)) in all_up.iter().enumerate() {
                let band = with_nodes_down
                    .as_ref()
                    .and_then(|figures| figures.get(index))
                    .and_then(|(_, band)| *band);
                add_band(&format!("{name}_with_{}_down", self.replicas_down), band);
            }
        }
        // Reasons contain no quotation marks, so they need no escaping.
        fields.push(("failures".to_owned(), format!("\"{}\"", english_reasons(row).join("; "))));
        fields.push(("verdict".to_owned(), in_english(|| row.verdict()).to_owned()));
        fields
    }

    /// Returns [`Self::table`] in Markdown, with an extra column that says why a choice misses the SLO.
    pub fn markdown(&self) -> String {
        let reasons_column = ["why not".to_owned()]
            .into_iter()
            .chain(self.rows.iter().map(|row| english_reasons(row).join("; ")));
        let mut lines = self
            .table()
            .into_iter()
            .zip(reasons_column)
            .map(|(cells, reasons)| format!("| {} | {reasons} |\n", cells.join(" | ")));
        let header = lines.next().unwrap_or_default();
        // Right-align every column except the last, which has the reasons. The number of right-aligned columns equals
        // the number of " | " separators in `header`.
        let separator = format!("|{}---|\n", "---:|".repeat(header.matches(" | ").count()));
        [header, separator].into_iter().chain(lines).collect()
    }

    /// Returns the cells of a table of the main figures, with a header row. Times are in milliseconds, and `?` means
    /// that the latencies were not measured in enough detail. The columns are:
    ///
    /// - N, R and W
    /// - the share of fresh reads right after a write, and after each delay that the SLO names
    /// - the share of all reads that are stale
    /// - the time after a write until 99.9% of reads are fresh (t-visibility)
    /// - the latencies of reads and of writes, at the percentile that is closest to the SLO's, or else at p99
    /// - the number of messages for one read plus one write
    /// - the number of replicas that may be down for reads and for writes, as in `2/1`
    /// - whether the choice meets the SLO
    pub fn table(&self) -> Vec<Vec<String>> {
        let mut names: Vec<String> = ["N", "R", "W"].map(str::to_owned).into();
        let fresh_shares = self.rows.first().map_or(&[][..], |row| &row.all_up.p_fresh);
        let column_name = |fresh: &FreshAfter| {
            let delay = duration(fresh.t_ms);
            if delay == Duration::ZERO { "at once".to_owned() } else { delay.to_string() }
        };
        names.extend(fresh_shares.iter().map(column_name));
        let [read_percentile, write_percentile] = self.shown_percentiles();
        let read_name = format!("read {}", read_percentile.name());
        let write_name = format!("write {}", write_percentile.name());
        let other_names = ["stale", "t 99.9%", &read_name, &write_name, "msgs", "down", "meets"];
        names.extend(other_names.map(str::to_owned));
        let cells_of = |row: &AdviceRow| {
            let facts = row.facts;
            let figures = &row.all_up;
            let mut cells: Vec<String> =
                [facts.n, facts.r, facts.w].map(|size| size.to_string()).into();
            cells.extend(figures.p_fresh.iter().map(|fresh| format_percent(fresh.share)));
            cells.extend([
                format_percent(figures.p_stale),
                format_ms(figures.t_visibility_ms.p99_9),
                format_ms(read_percentile.of(figures.read_ms)),
                format_ms(write_percentile.of(figures.write_ms)),
                (row.messages.read + row.messages.write).to_string(),
                format!("{}/{}", facts.max_down_for_reads, facts.max_down_for_writes),
                if row.is_undecided() { "?" } else { in_english(|| row.verdict()) }.to_owned(),
            ]);
            cells
        };
        [names].into_iter().chain(self.rows.iter().map(cells_of)).collect()
    }

    /// Chooses the percentiles of the table's columns for reads and for writes.
    fn shown_percentiles(&self) -> [ShownPercentile; 2] {
        let mut highest: [Option<f64>; 2] = [None; 2];
        for requirement in self.slo.requirements() {
            let (column, percentile) = match requirement {
                Requirement::ReadLatency { percentile, .. } => (0, *percentile),
                Requirement::WriteLatency { percentile, .. } => (1, *percentile),
                _ => continue,
            };
            highest[column] = Some(highest[column].unwrap_or(0.0).max(percentile));
        }
        highest.map(|percentile| match percentile {
            Some(..75.0) => ShownPercentile::Median,
            Some(99.5..) => ShownPercentile::P99_9,
            _ => ShownPercentile::P99,
        })
    }
}

/// A latency percentile that the table can show.
#[derive(Clone, Copy)]
enum ShownPercentile {
    Median,
    P99,
    P99_9,
}

impl ShownPercentile {
    const fn name(self) -> &'static str {
        match self {
            Self::Median => "p50",
            Self::P99 => "p99",
            Self::P99_9 => "p99.9",
        }
    }

    const fn of(self, percentiles: PercentileBands) -> Option<Band> {
        match self {
            Self::Median => percentiles.p50,
            Self::P99 => percentiles.p99,
            Self::P99_9 => percentiles.p99_9,
        }
    }
}

/// Returns the reasons why a choice does not meet the SLO, in English.
fn english_reasons(row: &AdviceRow) -> Vec<String> {
    in_english(|| row.reasons())
}

/// Lists the figures with their CSV column names.
fn named_figures(figures: &Figures) -> Vec<(String, Option<Band>)> {
    let fresh_column =
        |fresh: &FreshAfter| (format!("p_fresh_after_{}_ms", fresh.t_ms), Some(fresh.share));
    let mut columns: Vec<(String, Option<Band>)> =
        figures.p_fresh.iter().map(fresh_column).collect();
    columns.push(("p_stale".to_owned(), Some(figures.p_stale)));
    let groups = [
        ("t_visibility", figures.t_visibility_ms),
        ("read", figures.read_ms),
        ("write", figures.write_ms),
    ];
    for (name, percentiles) in groups {
        let PercentileBands { p50, p99, p99_9 } = percentiles;
        for (percentile, band) in [("p50", p50), ("p99", p99), ("p99.9", p99_9)] {
            columns.push((format!("{name}_{percentile}_ms"), band));
        }
    }
    columns
}

/// Formats a range of shares as percentages: `43.9%`, `38.1-52%`.
fn format_percent(band: Band) -> String {
    let format_number = |share: f64| {
        let percent = share * 100.0;
        // Percentages close to 0 or 100 need more decimals.
        let decimals = match percent.min(100.0 - percent) {
            1.0.. => 1,
            0.01.. => 2,
            _ => 3,
        };
        trim_trailing_zeros(format!("{percent:.decimals$}"))
    };
    format!("{}%", format_range(&format_number(band.low), &format_number(band.high)))
}

/// Formats a range of times in milliseconds, such as `0.66` or `11-20.9`. Longer times get fewer decimals. Returns `?`
/// if `band` is `None`.
fn format_ms(band: Option<Band>) -> String {
    let Some(band) = band else { return "?".to_owned() };
    let format_number = |ms: f64| {
        let decimals = match ms {
            100.0.. => 0,
            10.0.. => 1,
            _ => 2,
        };
        trim_trailing_zeros(format!("{ms:.decimals$}"))
    };
    format_range(&format_number(band.low), &format_number(band.high))
}

fn format_range(low: &str, high: &str) -> String {
    if low == high { low.to_owned() } else { format!("{low}-{high}") }
}

/// Removes trailing zeros after the decimal point.
fn trim_trailing_zeros(number: String) -> String {
    if number.contains('.') {
        number.trim_end_matches('0').trim_end_matches('.').to_owned()
    } else {
        number
    }
}
