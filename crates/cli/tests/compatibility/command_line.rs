//! A command line of `calls.txt`, as a shell reads it.

use anyhow::Result;

use crate::{corpus, program};

/// The arguments of a command line, and its files.
pub(crate) struct CommandLine {
    pub(crate) arguments: Vec<String>,
    /// The file after `<`, which the program reads.
    input: Option<String>,
    /// The file after `>`. The program writes it, and the compatibility guarantee covers its content.
    pub(crate) output: Option<String>,
}

impl CommandLine {
    /// Splits a line. `{out}` stands for a folder, and `{homework:NAME}` for a link of `homework.txt`.
    pub(crate) fn read(line: &str, out: &str) -> Self {
        let mut arguments = Vec::new();
        let mut input = None;
        let mut output = None;
        let mut words = split(line).into_iter().map(|word| filled(&word, out));
        while let Some(word) = words.next() {
            match word.as_str() {
                "<" => input = words.next(),
                ">" => output = words.next(),
                _ => arguments.push(word),
            }
        }
        Self { arguments, input, output }
    }

    /// Runs it and returns the output.
    pub(crate) fn accepted(&self) -> Result<String> {
        program::accepted(&self.arguments, self.input.as_deref())
    }
}

/// Splits a line at the spaces that are not between single quotes.
fn split(line: &str) -> Vec<String> {
    let mut words = vec![String::new()];
    let mut is_quoted = false;
    for letter in line.chars() {
        match letter {
            '\'' => is_quoted = !is_quoted,
            ' ' if !is_quoted => words.push(String::new()),
            _ => words.last_mut().expect("there is always one").push(letter),
        }
    }
    words.retain(|word| !word.is_empty());
    words
}

/// Puts values in the places that are named in braces.
fn filled(word: &str, out: &str) -> String {
    let homework = word.strip_circumfix("{homework:", '}');
    match homework {
        Some(name) => {
            let mut links = corpus::links("homework.txt").into_iter();
            links.find(|(lesson, _)| lesson == name).expect("homework.txt has the lesson").1
        }
        None => word.replace("{out}", out),
    }
}

#[test]
fn a_command_line_is_split_as_a_shell_does_it() {
    let line =
        CommandLine::read("check - --initial '\"a b\"' --out {out}/a < histories/a.edn", "/x");
    assert_eq!(line.arguments, ["check", "-", "--initial", "\"a b\"", "--out", "/x/a"]);
    assert_eq!((line.input.as_deref(), line.output), (Some("histories/a.edn"), None));
    let graded = CommandLine::read("grade stale {homework:stale}", "/x");
    assert!(graded.arguments[2].starts_with('#'));
}
