//! Signed links, which name their student in `student=`.

use std::collections::{BTreeMap, BTreeSet};
use std::mem;

use percent_encoding::percent_decode_str;
use ringside_lab::clean_link;
use ringside_lab::format::first_few;
use ringside_language::text;

use super::Submission;
use super::links::{assignment_name, is_homework_link};
use super::names::{are_similar, names_person, personal_words};
use super::submission::Source;

/// The number of files or lines that a doubt names.
const MAX_NAMED_ORIGINS: usize = 10;

/// Returns the name in a signed link. The homework must follow the name, which shows that the name is whole.
pub(super) fn signature(link: &str) -> Option<String> {
    if !link.contains("student") {
        return None;
    }
    let link = clean_link(link);
    let mut parameters = link.split_once('?')?.1.split('&');
    let name = parameters.find_map(|parameter| parameter.strip_prefix("student="))?;
    parameters.find(|next| next.starts_with("lesson=") || next.starts_with("puzzle="))?;
    let name = percent_decode_str(name).decode_utf8_lossy().replace(char::is_control, " ");
    let words: Vec<&str> = name.split_whitespace().collect();
    (!words.is_empty()).then(|| words.join(" "))
}

/// Lists the different names in some links, in lower case.
pub(super) fn signers(links: &[String]) -> BTreeSet<String> {
    links.iter().filter_map(|link| Some(signature(link)?.to_lowercase())).collect()
}

/// Whether a word is somebody's homework without a name. A line of dashes also has the form of a link.
pub(super) fn is_unsigned_homework(link: &str) -> bool {
    is_homework_link(link) && link.contains(char::is_alphanumeric) && signature(link).is_none()
}

/// Whether the signatures of some links leave no row for the person whom their line names.
pub(super) fn replaces_name(links: &[String], name: &str) -> bool {
    let words = personal_words(name);
    let signers = signers(links);
    names_person(name)
        && !signers.is_empty()
        && !links.iter().any(|link| is_unsigned_homework(link))
        && signers.iter().all(|signer| personal_words(signer).is_disjoint(&words))
}

/// Moves each signed link to the row of its name. The students of a platform or a table keep their links, and the rows
/// of the teacher's layout stay apart.
pub(super) fn assign_by_name(mut rows: Vec<Submission>) -> Vec<Submission> {
    mark_cut_links(&mut rows);
    mark_other_names(&mut rows);
    mark_shared_signatures(&mut rows);
    let mut rows: Vec<Submission> = rows.into_iter().flat_map(split).collect();
    let mut listed_rows = listed_rows_by(&rows, |row| {
        let number = format!(" ({})", row.id.as_deref().unwrap_or_default());
        let mut names = signers(&row.links);
        names.insert(row.name.trim_end_matches(&number).to_lowercase());
        names
    });
    listed_rows.retain(|_, indices| indices.len() == 1);
    let mut homes: BTreeMap<_, _> =
        listed_rows.into_iter().map(|(name, indices)| (name, indices[0])).collect();
    let mut merged = BTreeSet::new();
    for index in 0..rows.len() {
        if rows[index].source != Source::Signature || rows[index].is_declared {
            continue;
        }
        let home = *homes.entry(rows[index].name.to_lowercase()).or_insert(index);
        if home != index {
            let row = mem::take(&mut rows[index]);
            rows[home].merge(row);
            rows[home].is_joined_by_name = true;
            merged.insert(index);
        }
    }
    let kept = rows.into_iter().enumerate().filter(|(index, _)| !merged.contains(index));
    let mut rows: Vec<Submission> = kept.map(|(_, row)| row).collect();
    mark_several_origins(&mut rows);
    rows
}

/// Marks the rows whose signature is found in several files or named lines, which may be those of several students.
fn mark_several_origins(rows: &mut [Submission]) {
    let mut namesakes: BTreeMap<String, Vec<&mut Submission>> = BTreeMap::new();
    for row in
        rows.iter_mut().filter(|row| row.source == Source::Signature || row.is_joined_by_name)
    {
        namesakes.entry(row.name.to_lowercase()).or_default().push(row);
    }
    for rows in namesakes.into_values() {
        let origins: BTreeSet<&String> = rows.iter().flat_map(|row| &row.origins).collect();
        if origins.len() < 2 {
            continue;
        }
        let origins = first_few(&Vec::from_iter(origins), MAX_NAMED_ORIGINS);
        let doubt =
            text!("links with this name come from {origins}, and may be from different students");
        for row in rows {
            // With `doubt`, the teacher is asked what one student is.
            row.doubt = Some(doubt.clone());
            row.signature_doubt = Some(doubt.clone());
        }
    }
}

/// Splits a row into one for each signature, and one for whatever may be somebody else's.
fn split(mut row: Submission) -> Vec<Submission> {
    if row.is_listed() || signers(&row.links).is_empty() {
        return vec![row];
    }
    let mut signed_rows: Vec<Submission> = Vec::new();
    let mut indices = BTreeMap::new();
    // A doubt about a link without a name stays with that link.
    let has_unsigned = row.links.iter().any(|link| is_unsigned_homework(link));
    for link in &row.links {
        let Some(name) = signature(link) else { continue };
        let index = *indices.entry(name.to_lowercase()).or_insert(signed_rows.len());
        if let Some(earlier) = signed_rows.get_mut(index) {
            earlier.links.push(link.clone());
            earlier.link_count += 1;
            earlier.is_joined_by_name = true;
            continue;
        }
        signed_rows.push(Submission {
            longer_name: row.origins.first().map(|origin| format!("{name} ({origin})")),
            name,
            links: vec![link.clone()],
            link_count: 1,
            files: row.files.clone(),
            origins: row.origins.clone(),
            is_declared: row.is_declared,
            signature_doubt: row.signature_doubt.clone().filter(|_| !has_unsigned),
            source: Source::Signature,
            ..Submission::default()
        });
    }
    row.links.retain(|link| is_unsigned_homework(link));
    if !row.links.is_empty() {
        signed_rows.push(Submission { link_count: row.links.len(), ..row });
    } else if let [only] = &mut signed_rows[..] {
        only.texts = row.texts;
        only.unread = row.unread;
        only.email = row.email;
    }
    signed_rows
}

/// Returns, for each name, the indices of the rows of platforms and tables that have it.
fn listed_rows_by(
    rows: &[Submission],
    names: fn(&Submission) -> BTreeSet<String>,
) -> BTreeMap<String, Vec<usize>> {
    let mut indices: BTreeMap<String, Vec<usize>> = BTreeMap::new();
    for (index, row) in rows.iter().enumerate().filter(|(_, row)| row.is_listed()) {
        for name in names(row) {
            indices.entry(name).or_default().push(index);
        }
    }
    indices
}

/// Marks the rows whose link is signed with another name than their own, if most of the other rows match their
/// signatures. Otherwise the rows are probably named by numbers or accounts.
fn mark_other_names(rows: &mut [Submission]) {
    let is_one_students = |row: &Submission| match signers(&row.links).len() {
        0 => false,
        1 => true,
        _ => row.is_listed(),
    };
    let other_name = |row: &Submission| {
        let mut signatures = row.links.iter().filter_map(|link| signature(link));
        signatures.find(|signature| !are_similar(signature, &row.name))
    };
    let named = rows.iter_mut().filter(|row| names_person(&row.name) && is_one_students(row));
    let (matching, others): (Vec<_>, Vec<_>) = named.partition(|row| other_name(row).is_none());
    if matching.len() < others.len() {
        return;
    }
    for row in others {
        row.signature_doubt = other_name(row)
            .map(|signer| text!("the link of “{name}” is signed “{signer}”", name = row.name));
    }
}

fn mark_shared_signatures(rows: &mut [Submission]) {
    for indices in listed_rows_by(rows, |row| signers(&row.links)).into_values() {
        let [first, second, ..] = indices[..] else { continue };
        for index in indices {
            let other = &rows[if index == first { second } else { first }].name;
            rows[index].signature_doubt =
                Some(text!("the row “{other}” has a link with the same name"));
        }
    }
}

/// In a class that signs its links, marks the links that end before their homework, and so may have lost their name.
fn mark_cut_links(rows: &mut [Submission]) {
    if !rows.iter().flat_map(|row| &row.links).any(|link| link.contains("student=")) {
        return;
    }
    let is_cut = |link: &String| is_unsigned_homework(link) && assignment_name(link).is_none();
    for row in rows.iter_mut().filter(|row| !row.is_listed() && row.links.iter().any(is_cut)) {
        row.signature_doubt =
            Some(text!("the link may have been cut off, and have lost its name").to_owned());
    }
}
