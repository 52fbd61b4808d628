//! Output to stdout and stderr, with colours and wrapped lines on a terminal.
//!
//! A pipe or a file gets plain, unwrapped lines. `NO_COLOR` and `CLICOLOR_FORCE` have their usual meaning.

use std::io::{self, Write};

use anstream::{AutoStream, ColorChoice};
use anyhow::Result;
use clap::builder::styling::{AnsiColor, Style};
use indicatif::{ProgressBar, ProgressStyle};
use textwrap::{Options, WordSplitter};

/// The widest line of help and of wrapped text, in columns.
pub(crate) const MAX_LINE_WIDTH: usize = 100;

const GOOD: Style = AnsiColor::Green.on_default();
const BAD: Style = AnsiColor::Red.on_default().bold();

/// Prints a text as it is. A reader that closes the pipe early, as `head` does, is not an error.
pub(crate) fn print(text: &str) -> Result<()> {
    match writeln!(io::stdout(), "{text}") {
        Err(error) if error.kind() != io::ErrorKind::BrokenPipe => Err(error.into()),
        _ => Ok(()),
    }
}

/// Prints a text for people, and wraps its long lines if stdout is a terminal.
pub(crate) fn print_wrapped(text: &str) -> Result<()> {
    match terminal_size::terminal_size_of(io::stdout()) {
        Some((width, _)) => print(&wrapped(text, MAX_LINE_WIDTH.min(width.0.into()))),
        None => print(text),
    }
}

/// Wraps each line, and indents its continuation. A long word, such as a link, stays whole.
fn wrapped(text: &str, width: usize) -> String {
    let wrap = |line: &str| {
        let indent = " ".repeat(line.len() - line.trim_start().len() + 2);
        let options =
            Options::new(width).break_words(false).word_splitter(WordSplitter::NoHyphenation);
        textwrap::fill(line, options.subsequent_indent(&indent))
    };
    text.split('\n').map(wrap).collect::<Vec<_>>().join("\n")
}

/// Returns a word for stdout, in green if it is good news and in red if not.
pub(crate) fn coloured(word: &str, is_good: bool) -> String {
    if AutoStream::choice(&io::stdout()) == ColorChoice::Never {
        return word.to_owned();
    }
    let style = if is_good { GOOD } else { BAD };
    format!("{style}{word}{style:#}")
}

/// Shows a progress bar on the error stream, if that is a terminal. `things` names what it counts.
pub(crate) fn progress_bar(count: usize, things: &'static str) -> ProgressBar {
    let bar = ProgressBar::new(count as u64).with_message(things);
    if let Ok(style) =
        ProgressStyle::with_template("{bar:40} {percent:>3}%  {pos} of {len} {msg}  {eta} left")
    {
        bar.set_style(style);
    }
    bar.tick();
    bar
}

/// Reports why the command has failed.
pub(crate) fn error(message: &str) {
    report(BAD, "error", message);
}

/// Reports something that is probably a mistake.
pub(crate) fn warn(message: &str) {
    report(AnsiColor::Yellow.on_default().bold(), "warning", message);
}

/// Reports something that is not a part of the result, such as an assumption.
pub(crate) fn note(message: &str) {
    report(AnsiColor::Cyan.on_default().bold(), "note", message);
}

fn report(style: Style, kind: &str, message: &str) {
    anstream::eprintln!("{style}{kind}:{style:#} {message}");
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn long_lines_are_wrapped_with_an_indent_and_links_stay_whole() {
        assert_eq!(
            wrapped("a  b\n\n  one two three four", 12),
            "a  b\n\n  one two\n    three\n    four"
        );
        assert_eq!(wrapped("#abc-def-ghi-jkl", 8), "#abc-def-ghi-jkl");
    }
}
