//! Reports as Markdown, in GitHub's form.

use std::fmt::Write as _;

use base64::Engine as _;
use base64::engine::general_purpose::STANDARD;
use percent_encoding::{AsciiSet, CONTROLS, utf8_percent_encode};

use super::chart::{Chart, standalone_svg};
use super::document::{Block, Document, ReportTable};
use super::escape::markdown;

/// Writes a document.
pub(super) fn write(document: &Document) -> String {
    let mut text = format!("# {}\n", markdown(&document.title));
    for block in &document.blocks {
        text.push('\n');
        write_block(&mut text, block);
        text.push('\n');
    }
    text
}

fn write_block(text: &mut String, block: &Block) {
    // Writing to a string can't fail.
    _ = match block {
        Block::Heading(heading) => write!(text, "## {}", markdown(heading)),
        Block::Text(paragraph) => write!(text, "{}", markdown(paragraph)),
        Block::List(items) => {
            let items: Vec<String> =
                items.iter().map(|item| format!("- {}", markdown(item))).collect();
            write!(text, "{}", items.join("\n"))
        }
        Block::Table(table) => write!(text, "{}", table_of(table)),
        Block::Chart(chart) => write!(text, "{}", image(chart)),
        Block::Link { text: label, url } => {
            write!(text, "[{}](<{}>)", markdown(label), escape_url(url))
        }
        Block::Code(line) => write!(text, "```sh\n{line}\n```"),
    };
}

/// Writes a chart as an image in a data URI. A site that removes embedded images still shows its description.
fn image(chart: &Chart) -> String {
    let Chart { title, description, .. } = chart;
    let image = STANDARD.encode(standalone_svg(chart));
    format!(
        "**{}**\n\n![{}](data:image/svg+xml;base64,{image})",
        markdown(title),
        markdown(description)
    )
}

fn table_of(table: &ReportTable) -> String {
    let row = |cells: &[String]| {
        let cells: Vec<String> = cells.iter().map(|cell| markdown(cell)).collect();
        format!("| {} |", cells.join(" | "))
    };
    let rule = format!("|{}", "---|".repeat(table.headers.len()));
    let rows = table.rows.iter().map(|cells| row(cells));
    [row(&table.headers), rule].into_iter().chain(rows).collect::<Vec<_>>().join("\n")
}

/// Percent-encodes the characters that would end a URL in a Markdown link.
fn escape_url(url: &str) -> String {
    const ENDS_LINK: &AsciiSet = &CONTROLS.add(b' ').add(b'<').add(b'>').add(b'\\');
    utf8_percent_encode(url, ENDS_LINK).to_string()
}
