//! Signed links, which name their student in `student=`.

use std::collections::{BTreeMap, BTreeSet};
use std::mem;

use percent_encoding::percent_decode_str;
use ringside_lab::clean_link;
use ringside_language::text;

use super::Submission;
use super::links::{assignment_name, is_homework_link};
use super::submission::Source;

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

/// Moves each signed link to the row of its name. The students of a platform or a table keep their links.
pub(super) fn assign_by_name(mut rows: Vec<Submission>) -> Vec<Submission> {
    mark_cut_links(&mut rows);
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
        if rows[index].source != Source::Signature {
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
    kept.map(|(_, row)| row).collect()
}

/// Splits a row into one for each signed link, and one for whatever may be somebody else's.
fn split(mut row: Submission) -> Vec<Submission> {
    let signer_count = signers(&row.links).len();
    if row.is_listed() || signer_count == 0 {
        return vec![row];
    }
    let signed_row = |link: &String| {
        Some(Submission {
            name: signature(link)?,
            links: vec![link.clone()],
            link_count: 1,
            files: row.files.clone(),
            source: Source::Signature,
            ..Submission::default()
        })
    };
    let mut rows: Vec<Submission> = row.links.iter().filter_map(signed_row).collect();
    row.links.retain(|link| is_unsigned_homework(link));
    if !row.links.is_empty() {
        rows.push(Submission { link_count: row.links.len(), ..row });
    } else if signer_count == 1 {
        rows[0].texts = row.texts;
        rows[0].unread = row.unread;
        rows[0].email = row.email;
    }
    rows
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
