//! The typed examples in the manual, each with a link that runs it.

use percent_encoding::{NON_ALPHANUMERIC, utf8_percent_encode};

use super::escaped;
use super::links::Links;

/// What stands between a line and the answer that Ringside gives.
const ANSWER_MARK: &str = "# -> ";

/// The comment before a table whose pieces of code are examples.
pub(super) const TABLE_MARK: &str = "<!-- examples -->";

/// Renders a block of code. It is an example if its language is `ringside`, which the name of a view may follow, or if it
/// passes a text to `ringside run`.
pub(super) fn block(info: &str, code: &str, links: &Links<'_>) -> String {
    let mut words = info.split(' ');
    let piped = code.strip_circumfix("ringside run - <<'END'\n", "END\n");
    let Some(text) = piped.or((words.next() == Some("ringside")).then_some(code)) else {
        return format!("<pre tabindex=\"0\"><code>{}</code></pre>\n", escaped(code));
    };
    let body: String = code.lines().map(render_line).collect();
    let button = run_link(text, words.next(), links);
    format!("<div class=\"example\">{button}<pre tabindex=\"0\"><code>{body}</code></pre></div>\n")
}

/// Renders a line of an example. A line may wrap, unless it draws the bars of a history, whose columns are times.
fn render_line(line: &str) -> String {
    let html = match line.split_once(ANSWER_MARK) {
        Some((typed, answer)) => format!("{}<b>→ {}\n</b>", escaped(typed), escaped(answer)),
        None => format!("{}\n", escaped(line)),
    };
    if line.contains("|-") { html } else { format!("<span class=\"line\">{html}</span>") }
}

/// Renders an example in a table, whose lines are separated by slashes.
pub(super) fn inline(code: &str, links: &Links<'_>) -> String {
    format!("<code>{}</code> {}", escaped(code), run_link(&code.replace(" / ", "\n"), None, links))
}

fn run_link(text: &str, view: Option<&str>, links: &Links<'_>) -> String {
    let typed = text.lines().map(|line| line.split(ANSWER_MARK).next().unwrap_or(line).trim_end());
    let typed = typed.collect::<Vec<_>>().join("\n");
    let encoded = utf8_percent_encode(typed.trim_start_matches('\n'), NON_ALPHANUMERIC);
    let view = view.map_or_default(|name| format!("&amp;lens={name}"));
    format!("<a class=\"run\" href=\"{}#?text={encoded}{view}\">Run it</a>", links.app())
}
