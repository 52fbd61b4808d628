//! Checks the dependencies between the top-level modules in each of `web`, `viewer` and `lab`.
//!
//! The compiler allows cycles between the modules of a crate. This check prevents them: each top-level module is a
//! *layer*, and may use only lower layers. The check resolves every path that begins with `crate`, `super` or `self`,
//! and reports each path into a layer that is not lower. Paths are read from tokens and not from a syntax tree, because
//! a macro call such as `html! { ... }` contains only tokens.

use std::iter::Peekable;

use proc_macro2::{Delimiter, Ident, TokenStream, TokenTree, token_stream};

use super::Finding;
use crate::files::TextFile;

/// A crate whose top-level modules are ordered into layers.
struct LayeredCrate {
    /// The crate's source folder.
    folder: &'static str,
    /// The name of the crate's root file without `.rs`. The items in that file form a layer of this name.
    root: &'static str,
    /// The layers in rows, from the lowest row to the highest. A layer may use itself and the layers of lower rows.
    /// Layers in the same row may not use each other.
    rows: &'static [&'static [&'static str]],
    /// Pairs `[from, to]` where the layer `from` may use the layer `to`, although the rows forbid it.
    exceptions: &'static [[&'static str; 2]],
}

const APP: LayeredCrate = LayeredCrate {
    folder: "web/src/",
    root: "main",
    rows: &[
        &["lazy"],
        &["translations"],
        &["keys", "browser", "graphics"],
        &["runtime"],
        &["widgets"],
        &["shell"],
        &["runs"],
        &["panels"],
        &["views"],
        &["modes"],
        &["shortcuts"],
        &["app", "worker"],
        &["main"],
    ],
    exceptions: &[],
};

const VIEWER: LayeredCrate = LayeredCrate {
    folder: "crates/viewer/src/",
    root: "lib",
    rows: &[
        &["drawing", "format", "snapshot_rate", "worker"],
        &["state"],
        &["chunk", "environment"],
        &["effect"],
        &["message"],
        &["guide"],
        &["session"],
        &["model"],
        &["runs"],
        &["panels"],
        &["views"],
        &["modes"],
        &["viewer"],
        &["announcer", "pictures"],
        &["lib"],
    ],
    exceptions: &[],
};

const LAB: LayeredCrate = LayeredCrate {
    folder: "crates/lab/src/",
    root: "lib",
    rows: &[
        &["encoding", "escape", "format"],
        &["axis", "scenario"],
        &["plot"],
        &["run"],
        &["faults"],
        &["observers"],
        &["lab"],
        &["analysis"],
        &["sentences"],
        &["verdict"],
        &["guarantees"],
        &["frame"],
        &["views"],
        &["panels", "present"],
        &["timeline"],
        &["twins", "story", "successor", "export", "answers"],
        &["model_checking"],
        &["lib"],
    ],
    // `scenario` uses `story`, because a scenario file can contain a story.
    exceptions: &[["scenario", "story"]],
};

/// The viewer's modules that may name the types and constants of any layer, but no function. The snapshot holds every
/// feature's frame, and a scene holds the layout of its ring.
const HOLDERS_OF_DATA: [&[&str]; 2] = [&["model", "snapshot"], &["drawing", "scene"]];

/// The name of the viewer's modules that lay out pictures.
const PICTURE: &str = "picture";

/// The viewer's modules that may use a [`PICTURE`] module without being in one.
const USERS_OF_PICTURES: [&[&str]; 2] = [&["pictures"], &["drawing", "scene"]];

/// Reports each path in `file` that breaks the layering. Files outside the layered crates are ignored.
pub(super) fn check(file: &TextFile) -> Vec<Finding> {
    let layered_crate = [&APP, &VIEWER, &LAB]
        .into_iter()
        .find(|layered_crate| file.path.starts_with(layered_crate.folder));
    let Some((layered_crate, module)) = layered_crate
        .and_then(|layered_crate| Some((layered_crate, layered_crate.module_of(file)?)))
    else {
        return Vec::new();
    };
    let layer = layered_crate.layer_of(&module);
    if layered_crate.row_of(layer).is_none() {
        let message = format!("{layer} is in no layer: add it to the table in tidy's layers.rs.");
        return vec![Finding::new(file, 1, message)];
    }
    let Ok(tokens) = file.text.parse::<TokenStream>() else {
        return vec![Finding::new(file, 1, "This is not Rust: make it compile first.")];
    };
    let mut paths = Vec::new();
    collect_paths(tokens, &module, &mut paths);
    let finding_for = |path: UsedPath| {
        let message = layered_crate.violation_message(&module, &path.segments)?;
        Some(Finding::new(file, path.line, message))
    };
    let mut findings: Vec<_> = paths.into_iter().filter_map(finding_for).collect();
    // A line such as `use crate::a::{b, c}` gives the same finding for each of its paths, so keep only one.
    findings.dedup();
    findings
}

impl LayeredCrate {
    /// Returns the module path of a file, such as `["browser", "history"]`, or `None` if the file is not a Rust file of
    /// this crate. The path of the root file is empty.
    fn module_of(&self, file: &TextFile) -> Option<Vec<String>> {
        let path = file.path.strip_circumfix(self.folder, ".rs")?;
        let mut module: Vec<String> = path.split('/').map(str::to_owned).collect();
        if module.last().is_some_and(|last| last == "mod") || module == [self.root] {
            module.pop();
        }
        Some(module)
    }

    /// Returns the layer of a module or an item, which is the first segment of its path. An empty path belongs to the
    /// root file's layer. A view's `spec.rs` belongs to `state`, because the session reads it.
    fn layer_of<'path>(&'path self, path: &'path [String]) -> &'path str {
        match path {
            [] => self.root,
            [views, _, spec, ..] if self.is_viewer() && views == "views" && spec == "spec" => {
                "state"
            }
            [first, ..] => first,
        }
    }

    fn is_viewer(&self) -> bool {
        self.folder == VIEWER.folder
    }

    /// Returns the index of a layer's row, where 0 is the lowest row, or `None` if `layer` is not in the table.
    fn row_of(&self, layer: &str) -> Option<usize> {
        self.rows.iter().position(|row| row.contains(&layer))
    }

    /// Returns an error message if the code in `module` may not use `path`, or `None` if it may.
    fn violation_message(&self, module: &[String], path: &[String]) -> Option<String> {
        let own_layer = self.layer_of(module);
        let first_segment = self.layer_of(path);
        let is_layer = self.row_of(first_segment).is_some();
        // If the first segment is not a layer, the path names an item in the root file, such as `crate::Config`.
        let used_layer = if is_layer { first_segment } else { self.root };
        let is_data = path.last().is_some_and(|name| name.starts_with(char::is_uppercase));
        let is_one_of = |modules: &[&[&str]]| modules.iter().any(|listed| *listed == module);
        let is_excepted = self.exceptions.contains(&[own_layer, first_segment])
            || (self.is_viewer() && is_data && is_one_of(&HOLDERS_OF_DATA));
        if own_layer != used_layer
            && !is_excepted
            && self.row_of(own_layer) <= self.row_of(used_layer)
        {
            let root_item_note =
                if is_layer { "" } else { &format!(", an item of {}.rs", self.root) };
            return Some(format!(
                "{own_layer} may not use {first_segment}{root_item_note}: the layers are in docs/code-map.md and in tidy's \
                 layers.rs."
            ));
        }
        let is_in_picture = |path: &[String]| path.iter().any(|segment| segment == PICTURE);
        if self.is_viewer()
            && is_in_picture(path)
            && !is_in_picture(module)
            && !is_one_of(&USERS_OF_PICTURES)
        {
            return Some(format!(
                "{own_layer} may not use a picture: a feature puts data into the snapshot, and its picture reads that."
            ));
        }
        None
    }
}

/// A path that a file uses, resolved to start at the crate's root, with the line on which it begins.
///
/// A brace group gives one `UsedPath` for each branch: `crate::a::{b, c}` gives `a::b` and `a::c`.
#[derive(Debug)]
struct UsedPath {
    segments: Vec<String>,
    line: usize,
}

/// Adds to `paths` every path in `tokens` that begins with `crate`, `self` or `super`, including the paths in nested
/// groups. `module` is the module that contains the tokens.
fn collect_paths(tokens: TokenStream, module: &[String], paths: &mut Vec<UsedPath>) {
    let mut tokens = tokens.into_iter().peekable();
    // The name after a `mod` keyword. If a group follows, the paths in that group are relative to this inline module.
    let mut inline_module = None;
    while let Some(token) = tokens.next() {
        match token {
            TokenTree::Ident(word) if word == "mod" => {
                inline_module = tokens.next_if(|token| matches!(token, TokenTree::Ident(_)));
            }
            TokenTree::Ident(word) => {
                if let Some(start) = resolve_keyword(&word, module) {
                    read_rest_of_path(&mut tokens, start, word.span().start().line, paths);
                }
            }
            TokenTree::Group(group) => {
                let mut module = module.to_vec();
                module.extend(inline_module.take().map(|name| name.to_string()));
                collect_paths(group.stream(), &module, paths);
            }
            _ => inline_module = None,
        }
    }
}

/// Returns the module that `crate`, `self` or `super` means inside `module`, or `None` if `word` is any other word.
/// A path that begins with [`PICTURE`] counts too, because a view's `mod.rs` reaches its picture without a keyword.
fn resolve_keyword(word: &Ident, module: &[String]) -> Option<Vec<String>> {
    match word.to_string().as_str() {
        "crate" => Some(Vec::new()),
        "self" => Some(module.to_vec()),
        "super" => Some(parent(module)),
        PICTURE => Some([module, &[PICTURE.to_owned()]].concat()),
        _ => None,
    }
}

/// Returns the path of a module's parent.
fn parent(module: &[String]) -> Vec<String> {
    module[..module.len().saturating_sub(1)].to_vec()
}

/// Reads the rest of a path from `tokens`, and adds the whole path to `paths`. `segments` is the part that has already
/// been read. If the path ends in a brace group, each branch of the group is added instead.
fn read_rest_of_path(
    tokens: &mut Peekable<token_stream::IntoIter>,
    mut segments: Vec<String>,
    line: usize,
    paths: &mut Vec<UsedPath>,
) {
    // This stays false for a keyword that begins no path, as in `self.field` or `pub(crate)`.
    let mut is_path = false;
    while skip_colons(tokens) {
        match tokens.next() {
            Some(TokenTree::Ident(word)) if word == "super" => segments = parent(&segments),
            Some(TokenTree::Ident(word)) => {
                is_path = true;
                segments.push(word.to_string());
            }
            Some(TokenTree::Group(group)) if group.delimiter() == Delimiter::Brace => {
                collect_branches(group.stream(), &segments, paths);
                return;
            }
            // A glob, or the generic arguments of a type.
            _ => {
                is_path = true;
                break;
            }
        }
    }
    if is_path {
        paths.push(UsedPath { segments, line });
    }
}

/// Adds one path for each branch of a brace group. For `a::{b, c}`, `prefix` is `a` and `tokens` is `b, c`.
fn collect_branches(tokens: TokenStream, prefix: &[String], paths: &mut Vec<UsedPath>) {
    let mut tokens = tokens.into_iter().peekable();
    while let Some(token) = tokens.next() {
        let line = token.span().start().line;
        let mut segments = prefix.to_vec();
        match token {
            TokenTree::Ident(word) if word == "super" => segments = parent(&segments),
            TokenTree::Ident(word) if word == "self" => {}
            TokenTree::Ident(word) => segments.push(word.to_string()),
            // A glob.
            TokenTree::Punct(punct) if punct.as_char() == '*' => {}
            _ => continue,
        }
        if tokens.peek().is_some_and(is_colon) {
            read_rest_of_path(&mut tokens, segments, line, paths);
        } else {
            paths.push(UsedPath { segments, line });
        }
        // Skip the rest of the branch, such as `as Name`.
        while tokens.next_if(|token| !is_comma(token)).is_some() {}
    }
}

/// Skips a `::`, and returns whether there was one.
fn skip_colons(tokens: &mut Peekable<token_stream::IntoIter>) -> bool {
    // Look ahead on a clone, so that a single colon, as in `self: &Self`, is not consumed.
    let mut ahead = tokens.clone();
    let has_colons = ahead.next().is_some_and(|token| is_colon(&token))
        && ahead.next().is_some_and(|token| is_colon(&token));
    if has_colons {
        *tokens = ahead;
    }
    has_colons
}

fn is_colon(token: &TokenTree) -> bool {
    matches!(token, TokenTree::Punct(punct) if punct.as_char() == ':')
}

fn is_comma(token: &TokenTree) -> bool {
    matches!(token, TokenTree::Punct(punct) if punct.as_char() == ',')
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::file;

    /// The lines and the first words of the findings in a file.
    fn found(path: &str, text: &str) -> Vec<(usize, String)> {
        let findings = check(&file(path, text)).into_iter();
        let summary = |finding: Finding| {
            let subject = finding.message.split(':').next().unwrap_or_default();
            (finding.line, subject.to_owned())
        };
        findings.map(summary).collect()
    }

    fn one(line: usize, message: &str) -> Vec<(usize, String)> {
        vec![(line, message.to_owned())]
    }

    #[test]
    fn a_path_down_passes() {
        let text = "use crate::{lazy, browser::{self, State}};\nuse crate::translations::Texts;\n\
                    fn a() -> crate::graphics::Point { crate::keys::table() }\n";
        assert!(found("web/src/runtime/mod.rs", text).is_empty());
        assert!(found("web/src/main.rs", "use crate::app::App;").is_empty());
        assert!(found("web/src/app.rs", "use super::shortcuts;").is_empty());
        assert!(found("crates/lab/src/lab.rs", "use crate::run::Run;").is_empty());
        assert!(found("crates/sim/src/workload.rs", "use crate::cluster::Cluster;").is_empty());
    }

    #[test]
    fn a_path_up_is_found_on_its_line() {
        let text = "use crate::lazy;\n\nuse crate::views::Ring;\n";
        assert_eq!(found("web/src/browser/mod.rs", text), one(3, "browser may not use views"));
    }

    #[test]
    fn a_run_knows_none_of_its_observers() {
        let text = "use crate::observers::Judge;";
        assert_eq!(found("crates/lab/src/run/mod.rs", text), one(1, "run may not use observers"));
        let text = "use crate::story::Story;";
        assert!(found("crates/lab/src/scenario/mod.rs", text).is_empty());
        assert_eq!(found("crates/lab/src/run/mod.rs", text), one(1, "run may not use story"));
    }

    #[test]
    fn the_session_knows_a_view_only_by_its_spec() {
        let session = "crates/viewer/src/session/mod.rs";
        let text = "use crate::views::twins::Twins;";
        assert_eq!(found(session, text), one(1, "session may not use views"));
        assert!(found(session, "use crate::views::twins::spec::CompareWith;").is_empty());
        let spec = "crates/viewer/src/views/twins/spec.rs";
        assert!(found(spec, "use crate::state::view::ViewSpec;").is_empty());
        assert_eq!(found(spec, "use super::Twins;"), one(1, "state may not use views"));
    }

    #[test]
    fn only_pictures_use_a_picture() {
        let text = "use crate::views::ring::picture::RingPicture;";
        assert!(found("crates/viewer/src/views/twins/picture.rs", text).is_empty());
        assert!(found("crates/viewer/src/modes/lesson/picture/demos.rs", text).is_empty());
        assert!(found("crates/viewer/src/pictures.rs", text).is_empty());
        for text in [text, "use picture::draw;", "fn a() { ring::picture::draw() }"] {
            let expected = one(1, "views may not use a picture");
            assert_eq!(found("crates/viewer/src/views/twins/mod.rs", text), expected);
        }
        let text = "fn a(picture: Picture) { picture.draw() }";
        assert!(found("crates/viewer/src/views/twins/mod.rs", text).is_empty());
        assert!(found("web/src/views/mod.rs", "use picture::buttons;").is_empty());
    }

    #[test]
    fn the_snapshot_names_the_types_of_features_but_not_their_functions() {
        let snapshot = "crates/viewer/src/model/snapshot.rs";
        let text = "use crate::views::twins::TwinsFrame;";
        assert!(found(snapshot, text).is_empty());
        let expected = one(1, "model may not use views");
        assert_eq!(found("crates/viewer/src/model/view_model.rs", text), expected);
        for text in ["use crate::views::twins::compare;", "use crate::views::twins;"] {
            assert_eq!(found(snapshot, text), expected);
        }
    }

    #[test]
    fn keys_and_browser_do_not_use_each_other() {
        let text = "use crate::keys::Key;";
        assert_eq!(found("web/src/browser/file.rs", text), one(1, "browser may not use keys"));
        let text = "use crate::browser::storage;";
        assert_eq!(found("web/src/keys.rs", text), one(1, "keys may not use browser"));
    }

    #[test]
    fn an_inline_path_is_found_in_code_types_and_macros() {
        let text =
            "fn a(b: crate::app::App) {\n  html! {\n    <crate::views::ring::Ring />\n  }\n}";
        let expected = [one(1, "browser may not use app"), one(3, "browser may not use views")];
        assert_eq!(found("web/src/browser/mod.rs", text), expected.concat());
        let text = "macro_rules! a { () => { $crate::runtime::start() } }";
        assert_eq!(found("web/src/graphics/mod.rs", text), one(1, "graphics may not use runtime"));
    }

    #[test]
    fn super_is_resolved_by_the_path_of_the_file() {
        let up = "use super::runtime::Runtime;";
        assert_eq!(found("web/src/browser/mod.rs", up), one(1, "browser may not use runtime"));
        assert_eq!(found("web/src/keys.rs", up), one(1, "keys may not use runtime"));
        assert!(found("web/src/browser/time.rs", up).is_empty());
        let up = "use super::super::runtime::Runtime;";
        assert_eq!(found("web/src/browser/time.rs", up), one(1, "browser may not use runtime"));
        assert!(found("web/src/browser/time/mark.rs", up).is_empty());
        let up = "use self::super::super::runtime::Runtime;";
        assert_eq!(found("web/src/browser/time.rs", up), one(1, "browser may not use runtime"));
    }

    #[test]
    fn super_in_an_inline_module_is_the_file_itself() {
        let text = "fn runtime() {}\nmod tests {\n  use super::*;\n  use super::runtime;\n}";
        assert!(found("web/src/keys.rs", text).is_empty());
        let text = "mod tests {\n  use super::super::runtime;\n}";
        assert_eq!(found("web/src/keys.rs", text), one(2, "keys may not use runtime"));
    }

    #[test]
    fn each_branch_of_a_brace_group_is_a_path() {
        let text = "use crate::{\n  runtime::{Runtime as E, Pace},\n  lazy::Y,\n  app,\n};";
        let expected = [one(2, "keys may not use runtime"), one(4, "keys may not use app")];
        assert_eq!(found("web/src/keys.rs", text), expected.concat());
        let text = "use super::{super::runtime::{self}, time};";
        assert_eq!(found("web/src/browser/a.rs", text), one(1, "browser may not use runtime"));
    }

    #[test]
    fn an_item_or_a_glob_of_the_root_is_a_path_up() {
        let item = "lazy may not use Page, an item of main.rs";
        assert_eq!(found("web/src/lazy.rs", "use crate::Page;"), one(1, item));
        for text in ["use crate::*;", "use super::{*};"] {
            assert_eq!(found("web/src/lazy.rs", text), one(1, "lazy may not use main"));
        }
    }

    #[test]
    fn comments_strings_and_visibilities_do_not_count() {
        let text = "/// See [`crate::app::App`].\n// use crate::app::App;\n\
                    pub(crate) const A: &str = \"crate::app::App\";\npub(super) fn a(self: &B) {}\n\
                    impl A { fn b(self) { self.b; b(self, crate_::app) } }";
        assert!(found("web/src/lazy.rs", text).is_empty());
    }

    #[test]
    fn widgets_use_no_other_components() {
        let text = "use super::button::Button;\nuse crate::shell::Bar;\nuse crate::runtime::A;";
        assert_eq!(found("web/src/widgets/select.rs", text), one(2, "widgets may not use shell"));
        let text = "use crate::widgets::Select;\nuse super::diagram::Diagram;";
        assert!(found("web/src/views/ring/mod.rs", text).is_empty());
    }

    #[test]
    fn a_module_in_no_layer_is_found() {
        assert_eq!(found("web/src/words.rs", ""), one(1, "words is in no layer"));
    }

    #[test]
    fn a_file_that_does_not_parse_is_a_finding() {
        assert_eq!(found("web/src/app.rs", "fn a( {"), one(1, "This is not Rust"));
    }
}
