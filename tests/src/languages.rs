//! Finds Ringside's translatable texts, and compares them with the language files in `static/languages`.
//!
//! A text without a translation is shown in English. Translations therefore need to be complete only for a release.

use std::collections::{BTreeMap, BTreeSet};
use std::fs;
use std::path::{Path, PathBuf};

use anyhow::{Context, Result};
use proc_macro2::{TokenStream, TokenTree};
use ringside_lab::{BUILT_IN, Scenario};
use ringside_teaching::example::PuzzleTexts;
use ringside_teaching::puzzle::{LEVELS, Level};
use ringside_teaching::{gallery, lesson};
use syn::LitStr;

/// The macros that mark translatable texts. Each entry is a macro's name and an index. The index says which of the
/// macro's string literals is the key in the language files. In `count!(n, "# key", "# keys")`, the key is the second
/// literal, so the index is 1.
const MACROS: [(&str, usize); 3] = [("text", 0), ("label", 0), ("count", 1)];

/// The plural categories of Unicode CLDR. Besides the general plural `# keys`, a language file may translate variants
/// such as `# keys [few]`.
const PLURAL_CATEGORIES: [&str; 5] = ["zero", "one", "two", "few", "many"];

/// All translatable English texts, spelled exactly like the keys of the language files.
#[derive(Debug, Default)]
pub struct Texts(BTreeSet<String>);

/// The problems in the translations of one language.
#[derive(Debug, Default, PartialEq, Eq)]
pub struct TranslationProblems {
    /// The texts that have no translation.
    pub missing: Vec<String>,
    /// The keys in the language file that match no text any more.
    pub unused: Vec<String>,
    /// The texts whose translation has an unknown placeholder, or a different number of `{}` placeholders.
    pub wrong_placeholders: Vec<String>,
}

impl Texts {
    /// Collects the texts from the sources and the built-in data of the project at `root`.
    ///
    /// # Panics
    ///
    /// Panics if a source file cannot be read.
    pub fn of_project(root: &Path) -> Self {
        let mut texts = Self::default();
        for folder in ["crates", "web"] {
            for file in rust_files(&root.join(folder)) {
                texts.add_source(&fs::read_to_string(&file).expect("the source file is readable"));
            }
        }
        // Numbers are the same in all languages.
        let has_letters = |text: &String| text.contains(char::is_alphabetic);
        texts.0.extend(built_in_texts().into_iter().filter(has_letters));
        texts
    }

    /// Adds the texts in a Rust source file.
    ///
    /// # Panics
    ///
    /// Panics if `source` cannot be tokenized as Rust.
    pub fn add_source(&mut self, source: &str) {
        collect_macro_texts(source.parse().expect("the source is valid Rust"), &mut self.0);
    }

    /// Compares the texts with the translations of a language.
    pub fn problems(&self, translations: &BTreeMap<String, String>) -> TranslationProblems {
        let is_plural_variant = |text: &str| {
            let base_text = PLURAL_CATEGORIES
                .iter()
                .find_map(|category| text.strip_suffix(&format!(" [{category}]")));
            base_text.is_some_and(|base_text| self.0.contains(base_text))
        };
        let missing = self.0.iter().filter(|text| !translations.contains_key(*text));
        let unused =
            translations.keys().filter(|text| !self.0.contains(*text) && !is_plural_variant(text));
        let wrong_placeholders = translations.iter().filter(|(text, translation)| {
            let expected = placeholders(text);
            // An empty name is a positional placeholder, `{}`. A translation must keep all of these, but it may leave
            // out named placeholders.
            expected.iter().filter(|name| name.is_empty()).count()
                != placeholders(translation).iter().filter(|name| name.is_empty()).count()
                || placeholders(translation).iter().any(|name| !expected.contains(name))
        });
        TranslationProblems {
            missing: missing.cloned().collect(),
            unused: unused.cloned().collect(),
            wrong_placeholders: wrong_placeholders.map(|(text, _)| text.clone()).collect(),
        }
    }
}

/// Reads the translations of every language of the project at `root`, keyed by file name.
///
/// # Errors
///
/// Returns an error if a file cannot be read, or is not a JSON object of strings.
pub fn translations(root: &Path) -> Result<BTreeMap<String, BTreeMap<String, String>>> {
    let read = |file: PathBuf| -> Result<_> {
        let name = file.file_name().unwrap_or_default().to_string_lossy().into_owned();
        let text = fs::read_to_string(&file).with_context(|| name.clone())?;
        let translations = serde_json::from_str(&text).with_context(|| name.clone())?;
        Ok((name, translations))
    };
    folder_entries(&root.join("static/languages")).into_iter().map(read).collect()
}

/// Returns the names of the placeholders in a text. For example, `{time:.1} {}` gives `["time", ""]`.
fn placeholders(text: &str) -> Vec<&str> {
    let placeholder_name =
        |after_brace| str::split(after_brace, ['}', ':']).next().unwrap_or_default();
    text.split('{').skip(1).map(placeholder_name).collect()
}

/// Returns the texts in the built-in scenarios, gallery, lessons and puzzles.
fn built_in_texts() -> BTreeSet<String> {
    let mut texts = BTreeSet::new();
    for built_in in BUILT_IN {
        texts.extend(scenario_texts(&built_in.scenario().expect("a scenario")));
        let story = built_in.story().expect("a story");
        texts.extend(story.steps.into_iter().map(|step| step.caption));
        texts.extend(story.rules);
        texts.insert(story.suggestion);
    }
    for theme in gallery::themes().expect("themes") {
        texts.insert(theme.name);
        texts.extend(theme.cards.into_iter().map(|card| card.shows));
    }
    for name in lesson::LESSONS.iter().chain(lesson::INCIDENTS) {
        let lesson = lesson::built_in(name).expect("a name").expect("a lesson");
        // Role cards are only in the teacher's guide, which is English.
        let shown_keys = lesson.text.keys().filter(|key| !key.starts_with("role."));
        texts.extend(shown_keys.map(|key| lesson.text.get(key).to_owned()));
        for run in &lesson.runs {
            texts.extend(scenario_texts(&run.scenario(&lesson.text).expect("a scenario")));
        }
        for challenge in lesson.challenge.iter().chain(&lesson.former_challenge) {
            texts.extend(scenario_texts(&challenge.scenario().expect("a scenario")));
        }
    }
    for typed in LEVELS.iter().filter_map(Level::puzzle) {
        let PuzzleTexts { goal, hint, idea, reasons } = typed.texts;
        texts.extend([goal, hint, idea].into_iter().flatten());
        texts.extend(reasons.into_iter().map(|reason| reason.text));
    }
    for difference in lesson::simplified().expect("differences") {
        texts.extend([difference.subject, difference.in_ringside, difference.in_production]);
    }
    texts
}

fn scenario_texts(scenario: &Scenario) -> [String; 2] {
    [scenario.title.clone(), scenario.description.clone()]
}

/// Adds the text of every translation macro in `tokens` to `texts`.
fn collect_macro_texts(tokens: TokenStream, texts: &mut BTreeSet<String>) {
    let tokens: Vec<TokenTree> = tokens.into_iter().collect();
    for (position, token) in tokens.iter().enumerate() {
        let TokenTree::Group(group) = token else { continue };
        // A macro call is three tokens: the name, a `!`, and the group with the arguments.
        let name = position.checked_sub(2).map(|name_position| tokens[name_position].to_string());
        let is_macro = position > 0 && tokens[position - 1].to_string() == "!";
        let text_macro = MACROS
            .into_iter()
            .find(|(macro_name, _)| is_macro && name.as_deref() == Some(macro_name));
        if let Some((_, literal_index)) = text_macro {
            texts.extend(translation_key(group.stream(), literal_index));
        }
        collect_macro_texts(group.stream(), texts);
    }
}

/// Returns the translation key in a macro's arguments, which is the string literal at `literal_index`. A text can
/// have a context that distinguishes its meanings: `text!("Link" in "address")` has the key `Link [address]`.
fn translation_key(input: TokenStream, literal_index: usize) -> Option<String> {
    let literal = |token: &TokenTree| syn::parse2::<LitStr>(token.clone().into()).ok();
    let input: Vec<TokenTree> = input.into_iter().collect();
    let literals =
        input.iter().enumerate().filter_map(|(position, token)| Some((position, literal(token)?)));
    let (position, text) = literals.into_iter().nth(literal_index)?;
    let context = input.get(position + 1).filter(|token| token.to_string() == "in");
    let context = context.and_then(|_| literal(input.get(position + 2)?));
    Some(
        context.map_or_else(
            || text.value(),
            |context| format!("{} [{}]", text.value(), context.value()),
        ),
    )
}

/// Lists the Rust files below a folder, skipping `tests` folders.
fn rust_files(folder: &Path) -> Vec<PathBuf> {
    let (folders, files): (Vec<_>, Vec<_>) =
        folder_entries(folder).into_iter().partition(|path| path.is_dir());
    let is_source = |file: &PathBuf| file.extension().is_some_and(|extension| extension == "rs");
    let nested_sources = folders
        .iter()
        .filter(|subfolder| !subfolder.ends_with("tests"))
        .flat_map(|subfolder| rust_files(subfolder));
    files.into_iter().filter(is_source).chain(nested_sources).collect()
}

/// Lists the files and subfolders of a folder, or nothing if the folder cannot be read.
fn folder_entries(folder: &Path) -> Vec<PathBuf> {
    let entries = fs::read_dir(folder).into_iter().flatten();
    entries.filter_map(|entry| Some(entry.ok()?.path())).collect()
}
