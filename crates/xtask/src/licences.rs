//! `cargo xtask licences`: collects the licence notices of all libraries in the app and the `ringside` command.
//!
//! Licences such as MIT require their notice in every copy of the software. The notices go into one generated file.
//! That file is committed, so that the command can embed it even in a build by a plain `cargo install`.
//! `cargo xtask tidy` fails if the file does not match Cargo.lock.

use std::collections::{BTreeMap, BTreeSet};
use std::fmt::Write as _;
use std::fs;
use std::path::Path;

use anyhow::{Context as _, Result, anyhow, bail};
use serde_json::Value;

use crate::invocation::Invocation;
use crate::packages::WASM_TARGET;
use crate::project::{self, Project};

/// The path of the generated file, relative to the project's root.
const NOTICES_FILE: &str = "static/licences.txt";

/// The packages that are given to users.
const SHIPPED_PACKAGES: [&str; 2] = ["ringside-web", "ringside-cli"];

/// The targets for which the shipped packages are compiled.
const TARGETS: [&str; 4] =
    [WASM_TARGET, "x86_64-unknown-linux-gnu", "aarch64-apple-darwin", "x86_64-pc-windows-msvc"];

/// A file in a package counts as a licence notice if its name, in upper case, starts with one of these prefixes.
const LICENCE_FILE_PREFIXES: [&str; 4] = ["LICEN", "COPYING", "COPYRIGHT", "NOTICE"];

/// The first lines of the generated file.
const HEADER: &str = "\
Ringside is licensed under MIT or Apache-2.0, at your option. Its page and its program `ringside` contain the
libraries below, each under the terms after its name. Where a library offers Apache-2.0 beside another
licence, Ringside uses the other one.
";

/// The copyright lines of Rust's standard library and of its own dependencies, which Cargo.lock does not list.
const STD_COPYRIGHT: &str = "\
Copyright (c) The Rust Project Developers
Copyright (c) 2014 Alex Crichton
Copyright (c) 2016 Amanieu d'Antras";

/// Package names with their copyright lines, for packages that are published without their licence file.
const COPYRIGHT_OVERRIDES: [(&str, &str); 1] = [("yew", "Copyright (c) 2017 Denis Kolodin")];

/// The words with which the terms of the MIT licence begin, after the copyright lines.
const MIT_TERMS_START: &str = "Permission is hereby granted";

/// A section of the generated file: the terms of one licence, with the packages that use these terms.
struct Section {
    /// The terms with all whitespace collapsed, so that terms that differ only in line breaks compare as equal.
    flat_terms: String,
    terms: String,
    /// Each distinct block of copyright lines, with the names of the packages that have this block.
    copyrights: Vec<(String, BTreeSet<String>)>,
}

/// Generates the file with the notices.
pub(crate) fn write(project: &Project) -> Result<()> {
    fs::write(project.path(NOTICES_FILE), generate_notices(project)?)
        .map_err(|error| anyhow!("{NOTICES_FILE} can't be written ({error})."))?;
    println!("The notices are in {NOTICES_FILE}.");
    Ok(())
}

/// Fails if the committed file differs from what [`write()`] would generate.
pub(crate) fn check(project: &Project) -> Result<()> {
    if project::read(&project.path(NOTICES_FILE))?.replace('\r', "") != generate_notices(project)? {
        bail!("{NOTICES_FILE} does not match Cargo.lock. Run `cargo xtask licences`.");
    }
    Ok(())
}

/// Returns the content of the generated file.
fn generate_notices(project: &Project) -> Result<String> {
    let metadata = Invocation::cargo(project)
        .args(["metadata", "--format-version=1", "--locked", "--features=ringside-web/split"])
        .args(TARGETS.map(|target| format!("--filter-platform={target}")))
        .read("It reads the packages of Cargo.lock, and downloads those that are missing.")?;
    let metadata = serde_json::from_str(&metadata)?;
    let packages =
        shipped_dependencies(&metadata).context("The answer of cargo metadata lacks a field.")?;
    let own_licence = project::read(&project.path("LICENSE-MIT"))?;
    // The MIT terms without Ringside's copyright line. They are reused for libraries that come without a licence file.
    let mit_terms = own_licence[own_licence.find(MIT_TERMS_START).unwrap_or_default()..].to_owned();
    let std_notice = format!("{STD_COPYRIGHT}\n\n{mit_terms}");
    let mut notices = vec![
        ("Ringside".to_owned(), own_licence),
        ("the Rust standard library".to_owned(), std_notice),
    ];
    for package in &packages {
        let name = package["name"].as_str().unwrap_or_default();
        let package_notices = match read_licence_files(package)? {
            licences if licences.is_empty() => {
                vec![fallback_notice(package, &packages, &mit_terms)?]
            }
            licences => licences,
        };
        notices.extend(package_notices.into_iter().map(|text| (name.to_owned(), text)));
    }
    Ok(join_notices(notices))
}

/// Returns the third-party packages that are linked into the app or `ringside`, sorted by name. Procedural macros are
/// left out, because they only run in the compiler. Returns `None` if the output of `cargo metadata` lacks a field.
fn shipped_dependencies(metadata: &Value) -> Option<Vec<&Value>> {
    let packages = metadata["packages"].as_array()?.iter();
    let packages: BTreeMap<&str, &Value> =
        packages.map(|package| Some((package["id"].as_str()?, package))).collect::<Option<_>>()?;
    let nodes = metadata["resolve"]["nodes"].as_array()?.iter();
    let dependencies_by_id: BTreeMap<&str, &Value> =
        nodes.map(|node| Some((node["id"].as_str()?, &node["deps"]))).collect::<Option<_>>()?;
    let is_root = |package: &Value| SHIPPED_PACKAGES.iter().any(|name| package["name"] == *name);
    let roots = packages.iter().filter(|(_, package)| is_root(package));
    let mut reached: BTreeSet<&str> = roots.map(|(id, _)| *id).collect();
    let mut to_visit: Vec<&str> = reached.iter().copied().collect();
    while let Some(id) = to_visit.pop() {
        for dependency in dependencies_by_id.get(id)?.as_array()? {
            let id = dependency["pkg"].as_str()?;
            let is_macro = packages.get(id)?["targets"][0]["kind"][0] == "proc-macro";
            // A normal dependency has the kind `null`. The other kinds are "dev" and "build".
            let is_linked =
                dependency["dep_kinds"].as_array()?.iter().any(|kind| kind["kind"].is_null());
            if is_linked && !is_macro && reached.insert(id) {
                to_visit.push(id);
            }
        }
    }
    let mut shipped: Vec<&Value> = reached.into_iter().map(|id| packages[id]).collect();
    // Remove the packages of this workspace, whose `source` field is null.
    shipped.retain(|package| package["source"].is_string());
    shipped.sort_by_key(|package| (package["name"].as_str(), package["version"].as_str()));
    Some(shipped)
}

/// Returns the texts of the licence files in a package's folder. The Apache-2.0 text is left out if the package has
/// another licence file.
fn read_licence_files(package: &Value) -> Result<Vec<String>> {
    let manifest = Path::new(package["manifest_path"].as_str().unwrap_or_default());
    let folder = manifest.parent().context("A package has no folder.")?;
    let unreadable = |error| anyhow!("{} can't be read ({error}).", folder.display());
    let mut paths = Vec::new();
    for entry in fs::read_dir(folder).map_err(unreadable)? {
        let path = entry.map_err(unreadable)?.path();
        let name = path.file_name().unwrap_or_default().to_string_lossy().to_uppercase();
        if path.is_file() && LICENCE_FILE_PREFIXES.iter().any(|prefix| name.starts_with(prefix)) {
            paths.push(path);
        }
    }
    paths.sort();
    let texts: Vec<String> = paths.iter().map(|path| project::read(path)).collect::<Result<_>>()?;
    let (apache, others): (Vec<_>, Vec<_>) =
        texts.into_iter().partition(|text| text.trim_start().starts_with("Apache License"));
    Ok(if others.is_empty() { apache } else { others })
}

/// Returns a notice for a package that has no licence file. If the package lives in a subfolder of another package's
/// repository, the result is the other package's notice. Otherwise the result is a copyright line followed by
/// `mit_terms`. The copyright line comes from [`COPYRIGHT_OVERRIDES`], or names the package's authors.
fn fallback_notice(package: &Value, packages: &[&Value], mit_terms: &str) -> Result<String> {
    let name = package["name"].as_str().unwrap_or_default();
    let repository = package["repository"].as_str().unwrap_or_default();
    for other in packages.iter().filter(|other| other["name"] != package["name"]) {
        let other_repository = other["repository"].as_str().unwrap_or_default();
        if !other_repository.is_empty()
            && repository.starts_with(&format!("{other_repository}/"))
            && let Some(text) = read_licence_files(other)?.pop()
        {
            return Ok(text);
        }
    }
    if !package["license"].as_str().unwrap_or_default().contains("MIT") {
        bail!("The package {name} has no file with its licence. Add its notice to licences.rs.");
    }
    if let Some((_, copyright)) =
        COPYRIGHT_OVERRIDES.iter().find(|(package_name, _)| *package_name == name)
    {
        return Ok(format!("{copyright}\n\n{mit_terms}"));
    }
    let authors = package["authors"].as_array().into_iter().flatten().filter_map(Value::as_str);
    // Remove the email address from each `Name <address>`.
    let authors: Vec<&str> =
        authors.map(|author| author.split(" <").next().unwrap_or(author)).collect();
    Ok(format!("Copyright (c) {}\n\n{mit_terms}", authors.join(", ")))
}

/// Joins pairs of package name and notice into one text. Licence terms that several packages share appear only once,
/// after the names and copyright lines of those packages.
fn join_notices(notices: Vec<(String, String)>) -> String {
    let mut sections: Vec<Section> = Vec::new();
    for (name, text) in notices {
        // A licence other than MIT is not split: `copyright` is empty, and `terms` is the whole text.
        let (copyright, terms) = text.split_at(text.find(MIT_TERMS_START).unwrap_or_default());
        let flat_terms = collapse_whitespace(terms);
        let index = sections
            .iter()
            .position(|section| section.flat_terms == flat_terms)
            .unwrap_or_else(|| {
                sections.push(Section {
                    flat_terms,
                    terms: trim_lines(terms),
                    copyrights: Vec::new(),
                });
                sections.len() - 1
            });
        let section_copyrights = &mut sections[index].copyrights;
        match section_copyrights
            .iter_mut()
            .find(|(other, _)| collapse_whitespace(other) == collapse_whitespace(copyright))
        {
            Some((_, names)) => {
                names.insert(name);
            }
            None => section_copyrights.push((trim_lines(copyright), BTreeSet::from([name]))),
        }
    }
    let mut joined = HEADER.to_owned();
    for Section { terms, copyrights, .. } in sections {
        // Writing to a String can't fail.
        let _ = write!(joined, "\n{}\n", "=".repeat(80));
        for (copyright, names) in copyrights {
            let names = names.into_iter().collect::<Vec<_>>().join(", ");
            let _ = writeln!(joined, "\n{names}\n{copyright}");
        }
        let _ = write!(joined, "\n{terms}\n");
    }
    joined.replace("\n\n\n", "\n\n")
}

/// Replaces each run of whitespace, including line breaks, by one space.
fn collapse_whitespace(text: &str) -> String {
    text.split_whitespace().collect::<Vec<_>>().join(" ")
}

/// Removes the spaces at the ends of a text's lines, and the blank lines before and after the text.
fn trim_lines(text: &str) -> String {
    text.trim().lines().map(str::trim_end).collect::<Vec<_>>().join("\n")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn equal_terms_stand_once_after_all_that_they_are_for() {
        let of = |name: &str, holder: &str| {
            (name.to_owned(), format!("{holder}\n\n{MIT_TERMS_START}\n"))
        };
        let joined = join_notices(vec![
            of("b", "Copyright X"),
            of("c", "Copyright Y"),
            of("a", "Copyright  X"),
        ]);
        assert!(joined.contains("\na, b\nCopyright X\n\nc\nCopyright Y\n\nPermission"), "{joined}");
        assert_eq!(joined.matches(MIT_TERMS_START).count(), 1, "{joined}");
    }

    #[test]
    fn what_is_only_compiled_for_tests_or_macros_is_not_shipped() {
        let metadata = serde_json::json!({
            "packages": [
                { "id": "1", "name": "ringside-cli", "source": null, "targets": [{ "kind": ["bin"] }] },
                { "id": "2", "name": "linked", "source": "r", "targets": [{ "kind": ["lib"] }] },
                { "id": "3", "name": "tested", "source": "r", "targets": [{ "kind": ["lib"] }] },
                { "id": "4", "name": "derived", "source": "r", "targets": [{ "kind": ["proc-macro"] }] },
                { "id": "5", "name": "deeper", "source": "r", "targets": [{ "kind": ["lib"] }] },
            ],
            "resolve": { "nodes": [
                { "id": "1", "deps": [
                    { "pkg": "2", "dep_kinds": [{ "kind": null }] },
                    { "pkg": "3", "dep_kinds": [{ "kind": "dev" }] },
                    { "pkg": "4", "dep_kinds": [{ "kind": null }] },
                ]},
                { "id": "2", "deps": [{ "pkg": "5", "dep_kinds": [{ "kind": null }] }] },
                { "id": "3", "deps": [] }, { "id": "4", "deps": [] }, { "id": "5", "deps": [] },
            ]},
        });
        let names: Vec<_> = shipped_dependencies(&metadata)
            .unwrap()
            .iter()
            .map(|package| &package["name"])
            .collect();
        assert_eq!(names, ["deeper", "linked"]);
    }
}
