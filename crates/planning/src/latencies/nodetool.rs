//! Reads Cassandra's latency percentiles from the output of `nodetool proxyhistograms` and `nodetool tablehistograms`.
//!
//! ```text
//! proxy histograms
//! Percentile       Read Latency      Write Latency      Range Latency
//!                      (micros)           (micros)           (micros)
//! 50%                    545.79             219.34             943.13
//! ...
//! Min                    454.83               9.89             182.79
//! Max                    943.13            7007.51            4866.32
//! ```
//!
//! Columns are found by name, because their order differs between versions. The latencies of `tablehistograms` are
//! local to one node, and exclude the network. A table is read word by word and not line by line, because it may have
//! been pasted from an email that wrapped its long lines.

use ringside_language::count;
use ringside_sorted::sort_by;

use super::parse_report::{ParseReport, UnitSource};
use super::percentiles::{self, CASSANDRA_BUCKET_RATIO, Percentiles};
use super::problem::LatencyProblem;
use super::selection::Selection;
use super::series::{self, Series, SeriesKind};
use super::{Format, Latencies, LatencyFileError, Options, Unit};

/// The words that end a column's name.
const COLUMN_NAME_ENDINGS: [&str; 4] = ["Latency", "SSTables", "Size", "Count"];
/// The words that can come earlier in a column's name.
const COLUMN_NAME_PREFIXES: [&str; 9] =
    ["Read", "Write", "Range", "CAS", "View", "Partition", "Cell", "Row", "Column"];

/// Whether a line is the header of a nodetool table.
pub(super) fn is_header(line: &str) -> bool {
    let mut words = series::split_words(split_host(line).1);
    let is_known =
        |word| COLUMN_NAME_ENDINGS.contains(&word) || COLUMN_NAME_PREFIXES.contains(&word);
    words.next() == Some("Percentile") && line.contains("Latency") && words.all(is_known)
}

/// Splits a line such as `node1: 50% ...` into the host and the rest. A parallel shell such as pdsh adds this prefix.
/// The host is empty if the line has no prefix.
fn split_host(line: &str) -> (&str, &str) {
    let split = line.split_once(": ").filter(|(host, _)| !host.trim_start().contains(' '));
    split.map_or(("", line), |(host, rest)| (host.trim_start(), rest))
}

/// One table of percentiles, with the state of the parser that is reading it.
#[derive(Default)]
struct NodetoolTable {
    /// The title: `proxy`, or the names of a keyspace and a Cassandra table. If the lines have a host prefix, the title
    /// begins with the host. Duplicate titles are numbered.
    title: String,
    /// Whether commas separate the cells, as in a table that was saved from a spreadsheet.
    has_commas: bool,
    /// The name of each column, with the percentiles that have been read for it.
    columns: Vec<(String, Percentiles)>,
    /// The first words of a column name whose last word has not been read yet, such as `CAS Read `.
    partial_name: String,
    unit: Option<Unit>,
    /// The current row's quantile (0.5 for `50%`), and the number of values read from that row so far. `None` while
    /// the header is being read.
    current_row: Option<(f64, usize)>,
    /// Whether the table has ended, so that further text does not belong to it.
    has_ended: bool,
}

/// Reads the latency columns of all tables.
pub(super) fn read(
    file_name: &str,
    text: &str,
    options: &Options,
) -> Result<Latencies, LatencyFileError> {
    let tables = parse_tables(text)?;
    // The user's tag, if there is one, selects tables by their titles.
    let selection =
        Selection::new(options.tag.as_deref(), tables.iter().map(|table| &*table.title))?;
    let tables: Vec<&NodetoolTable> =
        tables.iter().filter(|table| selection.contains(&table.title)).collect();
    let mut series = Vec::new();
    let mut parse_report = ParseReport::default();
    for table in &tables {
        // Only `tablehistograms` prints a column `SSTables`, and its latencies exclude the network.
        let is_local = table.columns.iter().any(|(name, _)| name == "SSTables");
        for (name, percentiles) in
            table.columns.iter().filter(|column| column.0.ends_with("Latency"))
        {
            let distribution_in =
                |unit_ms| percentiles.distribution(name, unit_ms, CASSANDRA_BUCKET_RATIO);
            // A column without measurements gives `None`, and is skipped.
            let Some(unscaled) = distribution_in(1.0)? else { continue };
            let kind =
                SeriesKind::from_name(&format!("{}{name}", if is_local { "local " } else { "" }));
            if kind == SeriesKind::Unknown {
                parse_report.leave_out_column(name);
                continue;
            }
            if !parse_report.columns.contains(name) {
                parse_report.columns.push(name.clone());
            }
            // If the unit is missing, `resolve_unit` fails with a message that shows the median of `unscaled`.
            let unit = parse_report.record_unit(
                options.resolve_unit(table.unit, Some(&unscaled))?,
                UnitSource::Header,
                options,
            );
            series.extend(distribution_in(unit.ms())?.map(|distribution| Series {
                name: table.title.clone(),
                kind,
                distribution,
            }));
        }
    }
    if series.is_empty() {
        // No usable column has measurements, as on a node that has served no requests.
        return Err(LatencyProblem::IdleNode.into());
    }
    let table_count_text = count!(tables.len() as u64, "# table", "# tables");
    let format = format!("{}, {table_count_text}", Format::Nodetool.name());
    Ok(Latencies {
        is_cassandra: true,
        ..parse_report.into_latencies(&format, file_name, series, options)?
    })
}

/// Parses all tables in a text, and skips any text between them.
fn parse_tables(text: &str) -> Result<Vec<NodetoolTable>, LatencyFileError> {
    let mut tables = Vec::<NodetoolTable>::new();
    let mut pending_title = None;
    // The last non-empty line of the current table. An incomplete table is reported at this line.
    let mut last_table_line = 1;
    let has_hosts = text.lines().any(|line| is_header(line) && !split_host(line).0.is_empty());
    let split = |line| if has_hosts { split_host(line) } else { ("", line) };
    let mut lines: Vec<(u32, (&str, &str))> = (1..).zip(text.lines().map(split)).collect();
    // The lines of several hosts may be interleaved. Drop the lines without a host, and group the others by host.
    lines.retain(|(_, (host, _))| !has_hosts || !host.is_empty());
    sort_by(&mut lines, |(_, (one, _)), (_, (other, _))| one.cmp(other));
    for (line_number, (host, line)) in lines {
        let mut words = line
            .split(|character: char| character.is_whitespace() || ",;\"".contains(character))
            .filter(|word| !word.is_empty());
        // A title line has exactly two words, such as `proxy histograms`. The first word is the title.
        let new_title = words.next().filter(|_| words.eq(["histograms"]));
        if new_title.is_some() || is_header(line) {
            tables
                .last_mut()
                .map_or(Ok(()), NodetoolTable::finish)
                .map_err(|problem| problem.at_line(last_table_line))?;
            if new_title.is_some() {
                pending_title = new_title;
                continue;
            }
            let title = format!("{host} {}", pending_title.take().unwrap_or("proxy"))
                .trim_start()
                .to_owned();
            tables.push(NodetoolTable {
                title,
                has_commas: line.contains(','),
                ..NodetoolTable::default()
            });
        }
        if let Some(table) = tables.last_mut().filter(|table| !table.has_ended) {
            last_table_line = if line.trim().is_empty() { last_table_line } else { line_number };
            table.read_line(line).map_err(|problem| problem.at_line(line_number))?;
        }
    }
    let Some(table) = tables.last_mut() else {
        return Err(LatencyProblem::NoNodetoolTable.into());
    };
    table.finish().map_err(|problem| problem.at_line(last_table_line))?;
    number_duplicate_titles(&mut tables);
    Ok(tables)
}

/// Appends a number to titles that occur more than once, as in the output of several nodes.
fn number_duplicate_titles(tables: &mut [NodetoolTable]) {
    let mut by_title: Vec<&mut NodetoolTable> = tables.iter_mut().collect();
    sort_by(&mut by_title, |one, other| one.title.cmp(&other.title));
    for same_title in
        by_title.chunk_by_mut(|one, other| one.title == other.title).filter(|group| group.len() > 1)
    {
        for (number, table) in (1_u32..).zip(same_title) {
            table.title = format!("{} {number}", table.title);
        }
    }
}

impl NodetoolTable {
    fn read_line(&mut self, line: &str) -> Result<(), LatencyProblem> {
        let has_commas = self.has_commas;
        let mut is_quoted = false;
        let cells = line.split(|character: char| {
            is_quoted ^= character == '"';
            character.is_whitespace()
                || "\";|".contains(character)
                || (character == ',' && has_commas && !is_quoted)
        });
        // Skip the horizontal rules that documents put between rows.
        let mut cells =
            cells.filter(|cell| !cell.chars().all(|character| "-=+:*".contains(character)));
        cells.try_for_each(|cell| if self.has_ended { Ok(()) } else { self.read_cell(cell) })
    }

    /// Reads a word of the header, a unit, the label of a row, or a value.
    fn read_cell(&mut self, cell: &str) -> Result<(), LatencyProblem> {
        // A spreadsheet may write 50% as 0.5.
        let parse_decimal_quantile =
            || percentiles::number(cell).filter(|number| *number > 0.0 && *number < 1.0);
        match self.current_row {
            Some((quantile, values_read)) if values_read < self.columns.len() => {
                // Some system locales print a decimal comma.
                let value = cell.replace(',', ".").parse().map_err(|_| self.invalid_row_error())?;
                // Add the pair (quantile, value) to this column's `Percentiles`.
                self.columns[values_read].1.0.push((quantile, value));
                self.current_row = Some((quantile, values_read + 1));
                // The row `Max`, whose quantile is 1, is the last row of a table.
                self.has_ended = quantile >= 1.0 && values_read + 1 == self.columns.len();
            }
            // While `current_row` is `None`, the cells belong to the header.
            None if cell == "Percentile" => {}
            None if COLUMN_NAME_PREFIXES.contains(&cell) => {
                self.partial_name = format!("{}{cell} ", self.partial_name);
            }
            None if COLUMN_NAME_ENDINGS.contains(&cell) => {
                self.columns
                    .push((std::mem::take(&mut self.partial_name) + cell, Percentiles::default()));
            }
            None if cell.starts_with('(') || Unit::find(cell).is_some() => {
                self.unit = self.unit.or_else(|| Unit::in_name(cell));
            }
            // The header or the previous row has ended, so this cell should be the label of a row.
            _ => match percentiles::parse_quantile(cell).or_else(parse_decimal_quantile) {
                Some(quantile) => self.current_row = Some((quantile, 0)),
                // A word that is not a label means that the table's last rows were cut off. End the table here.
                None if self.current_row.is_some() && cell.starts_with(char::is_alphabetic) => {
                    self.has_ended = true;
                }
                None => return Err(self.invalid_row_error()),
            },
        }
        Ok(())
    }

    fn invalid_row_error(&self) -> LatencyProblem {
        LatencyProblem::NotANodetoolRow { column_count: self.columns.len() }
    }

    /// Ends the table. Fails if it has no rows, or if its last row lacks values.
    fn finish(&mut self) -> Result<(), LatencyProblem> {
        self.has_ended = true;
        let is_complete =
            self.current_row.is_some_and(|(_, values_read)| values_read == self.columns.len());
        if is_complete { Ok(()) } else { Err(LatencyProblem::IncompleteTable) }
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::latencies::LatencyData;

    const PROXY: &str = "\
proxy histograms
Percentile       Read Latency      Write Latency      Range Latency   CAS Read Latency  CAS Write Latency View Write Latency
                     (micros)           (micros)           (micros)           (micros)           (micros)           (micros)
50%                    545.79             219.34             943.13               0.00               0.00               0.00
75%                    943.13             654.95            2346.80               0.00               0.00               0.00
95%                    943.13            1955.67            4866.32               0.00               0.00               0.00
98%                    943.13            2816.16            4866.32               0.00               0.00               0.00
99%                    943.13            4055.27            4866.32               0.00               0.00               0.00
Min                    454.83               9.89             182.79               0.00               0.00               0.00
Max                    943.13            7007.51            4866.32               0.00               0.00               0.00
";
    const OLD_TABLE: &str = "\
shop/basket histograms
Percentile  SSTables     Write Latency      Read Latency    Partition Size        Cell Count
                              (micros)          (micros)           (bytes)
50%             1.00             11.86             61.21               258                 5
75%             1.00             14.24             73.46               258                 5
95%             2.00             17.08            126.93               NaN               NaN
98%             2.00             20.50            263.21               258                 5
99%             2.00             24.60           1131.75               258                 5
Min             0.00              2.30             14.24               180                 5
Max             3.00         464228.84          74975.55               258                 5
";

    fn series(text: &str) -> Result<Vec<Series>, String> {
        match read("x", text, &Options::default()).map(|latencies| latencies.content) {
            Ok(LatencyData::Measured(series)) => Ok(series),
            Ok(LatencyData::Legs(_)) => Err("it has legs".to_owned()),
            Err(error) => Err(error.to_string()),
        }
    }

    #[test]
    fn latencies_are_found_by_the_names_of_their_columns() {
        let proxy = series(PROXY).expect("a table");
        let whats: Vec<SeriesKind> = proxy.iter().map(|series| series.kind).collect();
        assert_eq!(whats, [SeriesKind::Read, SeriesKind::Write]);
        assert_eq!(proxy[1].name, "proxy");
        let (low, high) = proxy[1].distribution.quantile_bounds_ms(0.99).expect("it ends at 99%");
        assert!((high - 4.05527).abs() < 1e-9 && (low - high / 1.2).abs() < 1e-9);
        assert_eq!(proxy[1].distribution.quantile_bounds_ms(0.999), None);

        // Cassandra 4 has the latencies first.
        let moved = |line: &str| {
            let names =
                ["SSTables", "Write Latency", "Read Latency", "Partition Size", "Cell Count"];
            let line = names
                .iter()
                .fold(line.to_owned(), |line, name| line.replace(name, &name.replace(' ', "_")));
            let cells: Vec<&str> = line.split_whitespace().collect();
            match cells[..] {
                [label, tables, write, read, size, count] => {
                    [label, read, write, tables, size, count].join("  ").replace('_', " ")
                }
                _ => line,
            }
        };
        let new_table = OLD_TABLE.lines().map(moved).collect::<Vec<_>>().join("\r\n");
        for text in [OLD_TABLE, &new_table, &new_table.replace('.', ",")] {
            let mut table = series(text).expect("a table");
            ringside_sorted::sort_by_key(&mut table, |series| series.kind);
            assert_eq!(
                [SeriesKind::LocalRead, SeriesKind::LocalWrite],
                [table[0].kind, table[1].kind]
            );
            let median =
                |at: usize| table[at].distribution.quantile_bounds_ms(0.5).expect("known").1;
            assert!((median(0) - 0.06121).abs() < 1e-9 && (median(1) - 0.01186).abs() < 1e-9);
        }
    }

    #[test]
    fn a_table_is_the_same_after_a_mail_or_a_spreadsheet() {
        let each = |change: &dyn Fn(&str) -> String| {
            PROXY.lines().map(change).collect::<Vec<_>>().join("\n")
        };
        let cells = |line: &str| -> Vec<String> {
            let line = line.replace("Latency ", "Latency  ");
            line.split("  ")
                .map(str::trim)
                .filter(|cell| !cell.is_empty())
                .map(str::to_owned)
                .collect()
        };
        let broken =
            |line: &str| match line.char_indices().skip(68).find(|position| position.1 == ' ') {
                Some((at, _)) => format!("{}\n{}", &line[..at], line[at..].trim()),
                None => line.to_owned(),
            };
        for text in [
            each(&broken),
            each(&|line| format!("    {line}\n")),
            each(&|line| cells(line).join(",")),
            each(&|line| cells(line).join(";").replace('.', ",").replace("50%", "0,5")),
            each(&|line| format!("\"{}\"", cells(line).join("\",\"").replace('.', ","))),
            format!("Here it is:\n{PROXY}Is that slow? 99% seems so.\n"),
        ] {
            assert_eq!(series(&text), series(PROXY), "{text}");
        }
    }

    #[test]
    fn the_tables_of_two_nodes_are_numbered() {
        let names: Vec<String> = series(&PROXY.repeat(2))
            .expect("tables")
            .into_iter()
            .map(|series| series.name)
            .collect();
        assert_eq!([&names[0], &names[3]], ["proxy 1", "proxy 2"]);
    }

    #[test]
    fn tables_of_odd_forms_are_refused_with_the_line() {
        let falling =
            PROXY.replace("98%                    943.13", "98%                    545.79");
        let idle = "Percentile Read Latency\n(micros)\n50% 0.00\n99% 0.00\nMax NaN";
        for (text, expected) in [
            ("proxy histograms\n", "it has no table"),
            (&PROXY[..PROXY.len() - 30], "line 10: the table is incomplete"),
            (&falling, "Read Latency decreases at p98"),
            (
                &PROXY.replace("75% ", "3/4 "),
                "line 5: this is not a table row: expected a percentile",
            ),
            (&PROXY.replace("654.95", ""), "line 6: this is not a table row"),
            (idle, "all of its latencies are zero"),
        ] {
            let error = series(text).expect_err(expected);
            assert!(error.starts_with(expected), "{error}");
        }
    }
}
