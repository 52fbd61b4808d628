//! The handout of a lecture: one page of HTML without scripts, in which every text is escaped.

use percent_encoding::{AsciiSet, CONTROLS, utf8_percent_encode};
use ringside_lab::escape::escaped;
use ringside_language::text;

use super::slide_html;

/// The smallest letters of a picture have 13 pixels. At this zoom, they print at just over 8 points.
const STYLES: &str = "\
body{max-width:46rem;margin:0 auto;padding:1rem;font:15px/1.35 system-ui,sans-serif;color:#1b1e24;background:#fff;\
overflow-wrap:anywhere}a{color:inherit;white-space:nowrap;font-weight:400}p{margin:.2em 0}\
h2{margin:1em 0 .3em;font-size:1.25em;break-after:avoid}h2 a{font-size:.8em}\
figure{display:flex;gap:.7em;margin:0;padding:.45em 0;border-top:1px solid #ccc;break-inside:avoid}\
figure>header{flex:none;width:6.5em;color:#555;overflow-wrap:break-word;hyphens:auto}figure>div{flex:1;min-width:0}\
img{max-width:100%;vertical-align:top}h3,h4,ul,ol{margin:.2em 0}\
.slide :is(p,li,h3,h4,td,th){unicode-bidi:plaintext}.slide p{white-space:pre-wrap}pre{white-space:pre-wrap}\
table{border-collapse:collapse}td,th{padding:.1em 1.2em .1em 0;border-bottom:1px solid #ccc;text-align:start}\
@media screen and (max-width:36rem){figure{display:block}figure>header{display:flex;gap:.7em;width:auto}figure>header p{flex:1;margin:0}}\
@page{margin:12mm 14mm;@bottom-center{content:counter(page);font:9pt system-ui,sans-serif}}@media print{body{max-width:none;padding:0;font-size:10pt}img{zoom:.83}}";

/// The characters that cannot stand in a data URL.
const UNSAFE_IN_URL: &AsciiSet = &CONTROLS.add(b'%').add(b'#').add(b'&').add(b'\'').add(b'<');

#[derive(Clone, Debug, Default)]
pub struct HandoutPart {
    pub title: String,
    /// The URL that opens a ready part in the app.
    pub url: Option<String>,
    pub entries: Vec<HandoutEntry>,
}

/// A step, or what a ready part without pictures is about.
#[derive(Clone, Debug, Default)]
pub struct HandoutEntry {
    /// The picture and the open panel, as SVG documents.
    pub pictures: Vec<String>,
    pub headline: String,
    pub detail: String,
    /// N, R and W, and the mechanisms that differ from the default. They stand beside the picture.
    pub settings: Vec<String>,
    /// The Markdown of a slide, which stands alone or under the headline.
    pub slide: Option<String>,
    /// The URL that opens the step in the app.
    pub url: Option<String>,
}

/// Returns the page. `url` opens the whole lecture, and `language` is a tag such as `en`.
pub fn handout(title: &str, url: Option<&str>, language: &str, parts: &[HandoutPart]) -> String {
    let title = escaped(title);
    let replay = url.map_or_default(|url| link(url, text!("Replay the whole lecture")));
    let sections = parts.iter().zip(1..).map(|(part, number)| {
        let numbered = part.entries.iter().zip(1..);
        let entries: String =
            numbered.map(|(shown, step)| entry(shown, &format!("{number}.{step}"))).collect();
        let url = part.url.as_ref().map_or_default(|url| link(url, text!("Open it")));
        let title = escaped(&part.title);
        format!("<section><h2>{number}. <bdi>{title}</bdi> {url}</h2>\n{entries}</section>\n")
    });
    format!(
        "<!doctype html>\n<html lang=\"{language}\"><head><meta charset=\"utf-8\">\
         <meta name=\"viewport\" content=\"width=device-width, initial-scale=1\">\
         <title>{title}</title><style>{STYLES}</style></head>\n\
         <body><main><h1 dir=\"auto\">{title}</h1><p>{replay}</p>\n{}</main></body></html>\n",
        sections.collect::<Vec<_>>().concat()
    )
}

fn entry(entry: &HandoutEntry, number: &str) -> String {
    let caption = if entry.headline.is_empty() && entry.detail.is_empty() {
        String::new()
    } else {
        format!(
            "<p><b dir=\"auto\">{}</b> {}</p>",
            escaped(&entry.headline),
            escaped(&entry.detail)
        )
    };
    let slide = entry.slide.as_ref().map_or_default(|slide| {
        format!("<div class=\"slide\" dir=\"auto\">{}</div>", slide_html(slide, 3))
    });
    let pictures: String = entry.pictures.iter().map(|svg| image(svg)).collect();
    let content = format!("<div>{caption}{slide}{pictures}</div>");
    let settings = escaped(&entry.settings.join("\n")).replace('\n', "<br>");
    let url = entry.url.as_ref().map_or_default(|url| link(url, text!("Try it")));
    format!("<figure><header><b>{number}</b><p>{settings}</p>{url}</header>{content}</figure>\n")
}

/// The words above a picture say what it shows, so it has no text of its own.
fn image(svg: &str) -> String {
    format!("<img alt=\"\" src='data:image/svg+xml,{}'>", utf8_percent_encode(svg, UNSAFE_IN_URL))
}

fn link(url: &str, label: &str) -> String {
    format!("<a href=\"{}\">{}</a>", escaped(url), escaped(label))
}
