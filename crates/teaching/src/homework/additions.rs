//! Adds files to a class, and removes them again.

use std::collections::BTreeSet;
use std::path::PathBuf;

use ringside_lab::format::first_few;
use ringside_language::text;

use super::files::{Content, Item};

/// The path and the digest of a file. An empty folder has no digest.
type Identity = (PathBuf, Option<u64>);

/// Adds new items, without the files that have the path and the bytes of an earlier file. Returns a note about those.
pub fn add_items(items: &mut Vec<Item>, new: Vec<Item>) -> Option<String> {
    let mut known: BTreeSet<Identity> = items.iter().flat_map(identities).collect();
    let mut repeated = Vec::new();
    for mut item in new {
        let own = identities(&item);
        let again = own.intersection(&known).map(|(path, _)| path.display().to_string());
        let count_before = repeated.len();
        repeated.extend(again);
        // A folder that has only gained files replaces its earlier state, so that it is still read as one class.
        let is_earlier_state = |earlier: &&mut Item| {
            earlier.is_folder() && earlier.path == item.path && identities(earlier).is_subset(&own)
        };
        let has_grown = item.is_folder() && repeated.len() > count_before;
        if has_grown && let Some(earlier) = items.iter_mut().find(is_earlier_state) {
            *earlier = item;
        } else if retain(&mut item, &|leaf| {
            identity(leaf).is_none_or(|file| !known.contains(&file))
        }) {
            items.push(item);
        }
        known.extend(own);
    }
    (!repeated.is_empty())
        .then(|| text!("added again, and counted once: {files}", files = first_few(&repeated, 3)))
}

/// Removes an item, or else only the file with this label from it. A folder goes with its last file.
pub fn remove_item(items: &mut Vec<Item>, index: usize, file: Option<&str>) {
    let is_kept = |leaf: &Item| file.is_some_and(|label| leaf.label() != label);
    if items.get_mut(index).is_some_and(|item| !retain(item, &is_kept)) {
        items.remove(index);
    }
}

/// Keeps some leaves of an item, and returns whether any remain.
fn retain(item: &mut Item, is_kept: &dyn Fn(&Item) -> bool) -> bool {
    match &mut item.content {
        Content::Folder(entries) if !entries.is_empty() => {
            entries.retain_mut(|entry| retain(entry, is_kept));
            !entries.is_empty()
        }
        _ => is_kept(item),
    }
}

fn identity(leaf: &Item) -> Option<Identity> {
    (leaf.digest.is_some() || leaf.is_folder())
        .then(|| (leaf.path.strip_prefix(".").unwrap_or(&leaf.path).to_owned(), leaf.digest))
}

fn identities(item: &Item) -> BTreeSet<Identity> {
    item.leaves().into_iter().filter_map(identity).collect()
}
