//! The handout of a lecture: one page of HTML without scripts, in which every text is escaped.

use percent_encoding::{AsciiSet, CONTROLS, utf8_percent_encode};
use ringside_lab::escape::escaped;
use ringside_language::text;

const STYLES: &str = "\
body{max-width:60rem;margin:0 auto;padding:1rem;font:15px/1.35 system-ui,sans-serif;color:#1b1e24;background:#fff;\
overflow-wrap:anywhere}a{color:inherit;white-space:nowrap}h2{margin:1.2em 0 .4em;break-after:avoid}p{margin:.2em 0}\
section>div{display:grid;grid-template-columns:1fr 1fr;gap:1rem 1.5rem}\
figure{margin:0;break-inside:avoid}figcaption b{display:block}\
img{width:100%;box-sizing:border-box;border:1px solid #ccc;border-radius:6px}\
.words b{padding:1em;border:1px solid #ccc;border-radius:6px;font-size:1.15em}\
table{align-self:start;font:13px/1.5 ui-monospace,monospace}td{padding:0 1em 0 0;vertical-align:top}\
@media screen and (max-width:640px){section>div{grid-template-columns:1fr}}\
@page{margin:14mm}@media print{body{padding:0;font-size:10pt}}";

/// The characters that cannot stand in a data URL.
const UNSAFE_IN_URL: &AsciiSet = &CONTROLS.add(b'%').add(b'#');

#[derive(Clone, Debug, Default)]
pub struct HandoutPart {
    pub title: String,
    pub entries: Vec<HandoutEntry>,
}

/// A step or a ready part.
#[derive(Clone, Debug, Default)]
pub struct HandoutEntry {
    /// The picture as an SVG document, if there is one.
    pub picture: Option<String>,
    pub headline: String,
    pub detail: String,
    /// The URL that opens it in the app. Words without a picture have none.
    pub url: Option<String>,
    /// The lines of a typed example, each with its answer.
    pub lines: Vec<(String, String)>,
}

/// Returns the page. `url` opens the whole lecture, and `language` is a tag such as `en`.
pub fn handout(title: &str, url: Option<&str>, language: &str, parts: &[HandoutPart]) -> String {
    let title = escaped(title);
    let replay = url.map_or_default(|url| link(url, text!("Replay the whole lecture")));
    let sections = parts.iter().zip(1..).map(|(part, number)| {
        let entries: String = part.entries.iter().map(entry).collect();
        format!(
            "<section><h2>{number}. {}</h2><div>\n{entries}</div></section>\n",
            escaped(&part.title)
        )
    });
    format!(
        "<!doctype html>\n<html lang=\"{language}\"><head><meta charset=\"utf-8\">\
         <meta name=\"viewport\" content=\"width=device-width, initial-scale=1\">\
         <title>{title}</title><style>{STYLES}</style></head>\n\
         <body><main><h1>{title}</h1><p>{replay}</p>\n{}</main></body></html>\n",
        sections.collect::<Vec<_>>().concat()
    )
}

fn entry(entry: &HandoutEntry) -> String {
    let picture = entry.picture.as_ref().map(|svg| {
        let data = utf8_percent_encode(svg, UNSAFE_IN_URL).to_string();
        // The caption says what the picture shows.
        format!(
            "<img alt=\"\" src='data:image/svg+xml,{}'>",
            data.replace('&', "%26").replace('\'', "%27").replace('<', "%3C")
        )
    });
    let label = if picture.is_some() { text!("Try it") } else { text!("Open it") };
    let figure = format!(
        "<figure{}>{}<figcaption><b>{}</b>{} {}</figcaption></figure>\n",
        if entry.url.is_none() && entry.detail.is_empty() { " class=\"words\"" } else { "" },
        picture.unwrap_or_default(),
        entry.headline.lines().map(escaped).collect::<Vec<_>>().join("<br>"),
        escaped(&entry.detail),
        entry.url.as_ref().map_or_default(|url| link(url, label)),
    );
    if entry.lines.is_empty() {
        return figure;
    }
    let row = |(line, answer): &(String, String)| {
        format!("<tr><td>{}</td><td>{}</td></tr>", escaped(line), escaped(answer))
    };
    format!("{figure}<table>{}</table>\n", entry.lines.iter().map(row).collect::<Vec<_>>().concat())
}

fn link(url: &str, label: &str) -> String {
    format!("<a href=\"{}\">{}</a>", escaped(url), escaped(label))
}
