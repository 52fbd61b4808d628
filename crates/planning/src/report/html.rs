//! Reports as HTML: one file with its styles and charts.
//!
//! The text is also XML, so that other programs can read it.

use std::fmt::Write as _;

use ringside_lab::escape::escaped;

use super::chart::{Chart, dark_styles, inline_svg};
use super::document::{Block, Document, ReportTable};

/// Stops the report from loading any resource, whatever it contains.
const CONTENT_SECURITY_POLICY: &str = "default-src 'none'; style-src 'unsafe-inline'";

const STYLES: &str = "\
:root{color-scheme:light dark}\
body{font:1rem/1.5 system-ui,sans-serif;max-width:60rem;margin:2rem auto;padding:0 1rem;color:#1c2127;background:#ffffff}\
h1{font-size:1.6rem;line-height:1.25}h2{font-size:1.25rem;margin-top:2.2rem}\
.wide{overflow-x:auto}table{border-collapse:collapse;font-size:.92rem}\
th,td{padding:.3rem .8rem .3rem 0;border-bottom:1px solid #dcd8ce;text-align:left;vertical-align:top}\
tbody th{font-weight:normal;min-width:7rem}td{font-variant-numeric:tabular-nums}\
figure{margin:1.5rem 0}figcaption{font-weight:600}svg{display:block;width:100%;height:auto}\
pre{white-space:pre-wrap;overflow-wrap:anywhere;font-size:.85rem}a{color:#1f5fc4}\
@media screen and (prefers-color-scheme:dark){body{color:#e6e8eb;background:#14181e}th,td{border-color:#3a434e}a{color:#86b4ff}}\
@media print{body{font-size:10pt;max-width:none;margin:0}h2{break-after:avoid}figure,tr{break-inside:avoid}.wide{overflow:visible}}";

/// Writes a document.
pub(super) fn write(document: &Document) -> String {
    let title = escaped(&document.title);
    let mut html = format!(
        "<!DOCTYPE html>\n<html lang=\"en\">\n<head>\n<meta charset=\"utf-8\"/>\n\
         <meta http-equiv=\"Content-Security-Policy\" content=\"{}\"/>\n\
         <meta name=\"viewport\" content=\"width=device-width, initial-scale=1\"/>\n\
         <title>{title}</title>\n<style>{STYLES}{}</style>\n</head>\n<body>\n<main>\n<h1>{title}</h1>\n",
        escaped(CONTENT_SECURITY_POLICY),
        dark_styles()
    );
    let mut section = "";
    for (number, block) in document.blocks.iter().enumerate() {
        if let Block::Heading(heading) = block {
            section = heading;
        }
        write_block(&mut html, section, number, block);
        html.push('\n');
    }
    html + "</main>\n</body>\n</html>\n"
}

/// Writes one block of a section. `number` is the block's index in the document.
fn write_block(html: &mut String, section: &str, number: usize, block: &Block) {
    // Writing to a string can't fail.
    _ = match block {
        Block::Heading(text) => write!(html, "<h2>{}</h2>", escaped(text)),
        Block::Text(text) => write!(html, "<p>{}</p>", escaped(text)),
        Block::List(items) => {
            let items = items.iter().map(|item| format!("<li>{}</li>", escaped(item)));
            write!(html, "<ul>{}</ul>", items.collect::<String>())
        }
        Block::Table(table) => write!(html, "{}", table_of(section, table)),
        Block::Chart(chart) => write!(html, "{}", figure(chart, number)),
        Block::Link { text, url } => {
            write!(html, "<p><a href=\"{}\">{}</a></p>", escaped(url), escaped(text))
        }
        Block::Code(text) => write!(html, "<pre><code>{}</code></pre>", escaped(text)),
    };
}

fn figure(chart: &Chart, number: usize) -> String {
    let title = escaped(&chart.title);
    let svg = inline_svg(chart, number);
    format!("<figure><figcaption>{title}</figcaption>{svg}</figure>")
}

fn table_of(section: &str, table: &ReportTable) -> String {
    let headers = table.headers.iter().map(|header| match header.as_str() {
        "" => "<td></td>".to_owned(),
        header => format!("<th scope=\"col\">{}</th>", escaped(header)),
    });
    let row = |row: &Vec<String>| {
        let cells = row.iter().enumerate().map(|(column, cell)| match column {
            0 => format!("<th scope=\"row\">{}</th>", escaped(cell)),
            _ => format!("<td>{}</td>", escaped(cell)),
        });
        format!("<tr>{}</tr>\n", cells.collect::<String>())
    };
    // A scrollable table must be reachable with the keyboard.
    format!(
        "<div class=\"wide\" role=\"group\" aria-label=\"{}, as a table\" tabindex=\"0\"><table>\n\
         <thead><tr>{}</tr></thead>\n<tbody>\n{}</tbody></table></div>",
        escaped(section),
        headers.collect::<String>(),
        table.rows.iter().map(row).collect::<String>()
    )
}
