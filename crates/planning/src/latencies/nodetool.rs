//! Percentiles of Cassandra, from `nodetool proxyhistograms` and `nodetool tablehistograms`.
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
//! local to one node, and exclude the network. A table is read word by word, because email wraps its long lines.

use ringside_language::{count, text};
use ringside_sorted::sort_by;

use super::percentiles::{self, CASSANDRA_WIDTH, Percentiles};
use super::reading::{Reading, UnitSource};
use super::selection::Selection;
use super::series::{self, Series, What};
use super::{Format, Latencies, Options, Unit, Unread};

/// The words that end a column's name.
const COLUMN_NAME_ENDINGS: [&str; 4] = ["Latency", "SSTables", "Size", "Count"];
/// The words that can come earlier in a column's name.
const COLUMN_NAME_PREFIXES: [&str; 9] =
    ["Read", "Write", "Range", "CAS", "View", "Partition", "Cell", "Row", "Column"];

/// Whether a line is the header of a nodetool table.
pub(super) fn is_header(line: &str) -> bool {
    let mut words = series::words(with_host(line).1);
    let is_known =
        |word| COLUMN_NAME_ENDINGS.contains(&word) || COLUMN_NAME_PREFIXES.contains(&word);
    words.next() == Some("Percentile") && line.contains("Latency") && words.all(is_known)
}

/// Splits a line into its host prefix, which a parallel shell such as pdsh adds, and the rest.
fn with_host(line: &str) -> (&str, &str) {
    let split = line.split_once(": ").filter(|(host, _)| !host.trim_start().contains(' '));
    split.map_or(("", line), |(host, rest)| (host.trim_start(), rest))
}

/// One table of percentiles.
#[derive(Default)]
struct NodetoolTable {
    /// The title: `proxy`, or the names of a keyspace and a table. Duplicate titles are numbered.
    title: String,
    /// Whether commas separate its cells, as a spreadsheet saves it.
    has_commas: bool,
    columns: Vec<(String, Percentiles)>,
    /// The words read so far of the next column's name.
    name: String,
    unit: Option<Unit>,
    /// The percentile of the current row as a share, and the number of its cells read so far.
    row: Option<(f64, usize)>,
    is_whole: bool,
}

/// Reads the latency columns of all tables.
pub(super) fn read(name: &str, text: &str, options: &Options) -> Result<Latencies, Unread> {
    let tables = tables(text)?;
    let selection =
        Selection::new(options.tag.as_deref(), tables.iter().map(|table| &*table.title))?;
    let tables: Vec<&NodetoolTable> =
        tables.iter().filter(|table| selection.has(&table.title)).collect();
    let mut series = Vec::new();
    let mut reading = Reading::default();
    for table in &tables {
        let is_local = table.columns.iter().any(|(name, _)| name == "SSTables");
        for (name, percentiles) in
            table.columns.iter().filter(|column| column.0.ends_with("Latency"))
        {
            let of = |unit_ms| {
                percentiles.distribution(name, unit_ms, CASSANDRA_WIDTH).map_err(Unread::new)
            };
            let Some(raw) = of(1.0)? else { continue };
            let what = What::of(&format!("{}{name}", if is_local { "local " } else { "" }));
            if what == What::Unknown {
                reading.leave_column(name);
                continue;
            }
            if !reading.columns.contains(name) {
                reading.columns.push(name.clone());
            }
            let unit =
                reading.unit(options.unit(table.unit, Some(&raw))?, UnitSource::Header, options);
            series.extend(of(unit.ms())?.map(|distribution| Series {
                name: table.title.clone(),
                what,
                distribution,
            }));
        }
    }
    if series.is_empty() {
        return Err(Unread::new(text!(
            "all of its latencies are zero: the node has served no requests recently, so run nodetool under load"
        )));
    }
    let count = count!(tables.len() as u64, "# table", "# tables");
    let format = format!("{}, {count}", Format::Nodetool.name());
    Ok(Latencies { is_cassandra: true, ..reading.measured(&format, name, series, options)? })
}

/// Parses all tables in a text, and skips any text between them.
fn tables(text: &str) -> Result<Vec<NodetoolTable>, Unread> {
    let (mut tables, mut title) = (Vec::<NodetoolTable>::new(), None);
    let mut last = 1;
    let has_hosts = text.lines().any(|line| is_header(line) && !with_host(line).0.is_empty());
    let split = |line| if has_hosts { with_host(line) } else { ("", line) };
    let mut lines: Vec<(u32, (&str, &str))> = (1..).zip(text.lines().map(split)).collect();
    // The lines of several hosts may be interleaved, so group them by host.
    lines.retain(|(_, (host, _))| !has_hosts || !host.is_empty());
    sort_by(&mut lines, |(_, (one, _)), (_, (other, _))| one.cmp(other));
    for (number, (host, line)) in lines {
        let mut words = line
            .split(|character: char| character.is_whitespace() || ",;\"".contains(character))
            .filter(|word| !word.is_empty());
        let titled = words.next().filter(|_| words.eq(["histograms"]));
        if titled.is_some() || is_header(line) {
            tables
                .last_mut()
                .map_or(Ok(()), NodetoolTable::end)
                .map_err(|error| Unread::at(last, &error))?;
            if titled.is_some() {
                title = titled;
                continue;
            }
            let title =
                format!("{host} {}", title.take().unwrap_or("proxy")).trim_start().to_owned();
            tables.push(NodetoolTable {
                title,
                has_commas: line.contains(','),
                ..NodetoolTable::default()
            });
        }
        if let Some(table) = tables.last_mut().filter(|table| !table.is_whole) {
            last = if line.trim().is_empty() { last } else { number };
            table.read_line(line).map_err(|error| Unread::at(number, &error))?;
        }
    }
    let Some(table) = tables.last_mut() else {
        return Err(Unread::new(text!("it has no table whose header begins with Percentile")));
    };
    table.end().map_err(|error| Unread::at(last, &error))?;
    number_repeated(&mut tables);
    Ok(tables)
}

/// Appends a number to titles that occur more than once, as in the output of several nodes.
fn number_repeated(tables: &mut [NodetoolTable]) {
    let mut order: Vec<&mut NodetoolTable> = tables.iter_mut().collect();
    sort_by(&mut order, |one, other| one.title.cmp(&other.title));
    for equal in
        order.chunk_by_mut(|one, other| one.title == other.title).filter(|group| group.len() > 1)
    {
        for (number, table) in (1_u32..).zip(equal) {
            table.title = format!("{} {number}", table.title);
        }
    }
}

impl NodetoolTable {
    fn read_line(&mut self, line: &str) -> Result<(), String> {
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
        cells.try_for_each(|cell| if self.is_whole { Ok(()) } else { self.read_cell(cell) })
    }

    /// Reads a word of the header, a unit, the label of a row, or a value.
    fn read_cell(&mut self, cell: &str) -> Result<(), String> {
        // A spreadsheet may write 50% as 0.5.
        let fraction = || percentiles::number(cell).filter(|number| *number > 0.0 && *number < 1.0);
        match self.row {
            Some((share, cells)) if cells < self.columns.len() => {
                // Some system locales print a decimal comma.
                let value = cell.replace(',', ".").parse().map_err(|_| self.no_row())?;
                self.columns[cells].1.0.push((share, value));
                self.row = Some((share, cells + 1));
                self.is_whole = share >= 1.0 && cells + 1 == self.columns.len();
            }
            None if cell == "Percentile" => {}
            None if COLUMN_NAME_PREFIXES.contains(&cell) => {
                self.name = format!("{}{cell} ", self.name)
            }
            None if COLUMN_NAME_ENDINGS.contains(&cell) => {
                self.columns.push((std::mem::take(&mut self.name) + cell, Percentiles::default()));
            }
            None if cell.starts_with('(') || Unit::find(cell).is_some() => {
                self.unit = self.unit.or_else(|| Unit::in_name(cell));
            }
            _ => match percentiles::share(cell).or_else(fraction) {
                Some(share) => self.row = Some((share, 0)),
                // Other text follows a table whose last rows were cut off.
                None if self.row.is_some() && cell.starts_with(char::is_alphabetic) => {
                    self.is_whole = true;
                }
                None => return Err(self.no_row()),
            },
        }
        Ok(())
    }

    fn no_row(&self) -> String {
        count!(
            self.columns.len() as u64,
            "this is not a table row: expected a percentile and # number",
            "this is not a table row: expected a percentile and # numbers"
        )
    }

    /// Marks the table as complete. Fails if it has no rows, or if its last row lacks cells.
    fn end(&mut self) -> Result<(), String> {
        self.is_whole = self.row.is_some_and(|(_, cells)| cells == self.columns.len());
        if self.is_whole { Ok(()) } else { Err(text!("the table is incomplete").to_owned()) }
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
        let whats: Vec<What> = proxy.iter().map(|series| series.what).collect();
        assert_eq!(whats, [What::Read, What::Write]);
        assert_eq!(proxy[1].name, "proxy");
        let (low, high) = proxy[1].distribution.quantile(0.99).expect("it ends at 99%");
        assert!((high - 4.05527).abs() < 1e-9 && (low - high / 1.2).abs() < 1e-9);
        assert_eq!(proxy[1].distribution.quantile(0.999), None);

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
            ringside_sorted::sort_by_key(&mut table, |series| series.what);
            assert_eq!([What::LocalRead, What::LocalWrite], [table[0].what, table[1].what]);
            let median = |at: usize| table[at].distribution.quantile(0.5).expect("known").1;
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
