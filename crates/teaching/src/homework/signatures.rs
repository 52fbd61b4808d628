//! Signed links, which name their student in `student=`.
//!
//! Anybody can type any name, and a shared computer remembers the last one. So a signature never joins two rows, and it
//! names only a row that has no name of its own.

use std::collections::{BTreeMap, BTreeSet};

use percent_encoding::percent_decode_str;
use ringside_lab::clean_link;
use ringside_language::text;

use super::Submission;
use super::links::{assignment_name, is_homework_link};
use super::names::{comparable, fit, names_person, plain_words};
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
    (!words.is_empty() && !name.contains(char::REPLACEMENT_CHARACTER)).then(|| words.join(" "))
}

/// Lists the different names in some links, in lower case.
pub(super) fn signers(links: &[String]) -> BTreeSet<String> {
    links.iter().filter_map(|link| Some(signature(link)?.to_lowercase())).collect()
}

/// Whether a word is somebody's homework without a name. A line of dashes also has the form of a link.
fn is_unsigned_homework(link: &str) -> bool {
    is_homework_link(link) && link.contains(char::is_alphanumeric) && signature(link).is_none()
}

/// Splits the rows that hold several students, and names the rows without a name.
pub(super) fn name_rows(rows: Vec<Submission>) -> Vec<Submission> {
    let mut rows: Vec<Submission> = rows.into_iter().flat_map(split).collect();
    for (row, number) in rows.iter_mut().zip(1..) {
        if let Some(name) = row.links.iter().find_map(|link| signature(link))
            && is_nameless(row)
        {
            let origin = match &row.files[..] {
                [file, ..] if !file.is_empty() && row.source != Source::Row => file.clone(),
                _ => text!("row {number}"),
            };
            row.longer_name = Some(format!("{name} ({origin})"));
            row.name = name;
            row.source = Source::Signature;
        }
    }
    rows
}

/// Marks the rows whose signatures are cut off, shared or somebody else's.
pub(super) fn check(rows: &mut [Submission]) {
    mark_cut_links(rows);
    mark_shared_signatures(rows);
    rows.iter_mut().for_each(mark_other_name);
}

/// Whether all links are signed with one name.
pub(super) fn have_one_signer(links: &[String]) -> bool {
    signers(links).len() == 1 && !links.iter().any(|link| is_unsigned_homework(link))
}

/// Whether a row has no name, or a generic one such as `submission (1)`.
fn is_nameless(row: &Submission) -> bool {
    row.name.is_empty() || (!row.is_listed() && !names_person(&row.name))
}

/// Splits a file or a line into a row for each signature, and one for its links without a signature. A row that has a
/// name keeps that name, with those links and with the first signature that matches it.
fn split(mut row: Submission) -> Vec<Submission> {
    let signer_count = signers(&row.links).len();
    let has_name = !is_nameless(&row);
    let is_one_student = row.is_listed() || (row.source == Source::Folder && has_name);
    if is_one_student || signer_count <= usize::from(has_name) {
        return vec![row];
    }
    let signer_of = |link: &String| signature(link).map(|name| name.to_lowercase());
    let mut names = row.links.iter().filter_map(signer_of);
    let own_signer = names.find(|name| has_name && fit(name, &row.name));
    // A doubt about a link without a name stays with that link.
    let has_unsigned = row.links.iter().any(|link| is_unsigned_homework(link));
    let mut signed_rows: Vec<Submission> = Vec::new();
    let mut indices = BTreeMap::new();
    for link in &row.links {
        let Some(name) = signer_of(link).filter(|name| Some(name) != own_signer.as_ref()) else {
            continue;
        };
        let index = *indices.entry(name).or_insert(signed_rows.len());
        if index == signed_rows.len() {
            signed_rows.push(Submission {
                files: row.files.clone(),
                identity_doubt: row.identity_doubt.clone().filter(|_| !has_unsigned),
                source: row.source,
                ..Submission::default()
            });
        }
        signed_rows[index].links.push(link.clone());
        signed_rows[index].link_count += 1;
    }
    row.links.retain(|link| {
        signer_of(link).map_or(is_homework_link(link), |name| Some(name) == own_signer)
    });
    if has_name || has_unsigned {
        signed_rows.push(Submission { link_count: row.links.len(), ..row });
    } else if let [only] = &mut signed_rows[..] {
        only.texts = row.texts;
        only.unread = row.unread;
        only.email = row.email;
    }
    signed_rows
}

/// Marks a row whose link is signed with another name than its own, or else than its first link. Any member may sign
/// for a group.
fn mark_other_name(row: &mut Submission) {
    let signatures: Vec<String> = row.links.iter().filter_map(|link| signature(link)).collect();
    let own = comparable(&row.name).or_else(|| signatures.first().map(String::as_str));
    if let Some(own) = own.filter(|_| row.group.is_none())
        && let Some(signer) = signatures.iter().find(|signer| !fit(signer, own))
    {
        row.identity_doubt = Some(if comparable(&row.name).is_some() {
            text!("the link of “{name}” is signed “{signer}”", name = row.name)
        } else {
            text!("its links are signed “{one}” and “{other}”", one = own, other = signer)
        });
    }
}

/// Marks the rows whose links have one signature.
fn mark_shared_signatures(rows: &mut [Submission]) {
    let mut indices_by_signer: BTreeMap<Vec<String>, BTreeSet<usize>> = BTreeMap::new();
    for (index, row) in rows.iter().enumerate() {
        for signer in signers(&row.links) {
            indices_by_signer.entry(plain_words(&signer)).or_default().insert(index);
        }
    }
    for indices in indices_by_signer.into_values().map(Vec::from_iter) {
        let [first, second, ..] = indices[..] else { continue };
        for index in indices {
            let other = &rows[if index == first { second } else { first }];
            let is_named_by_signature = other.source == Source::Signature;
            let other =
                other.longer_name.as_ref().filter(|_| is_named_by_signature).unwrap_or(&other.name);
            rows[index].identity_doubt =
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
        row.identity_doubt =
            Some(text!("the link may have been cut off, and have lost its name").to_owned());
    }
}
