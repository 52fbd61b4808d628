//! The sidebar, which has the headings of the table of contents, and the link at the start of each of their items.

use super::links::Links;
use super::{CONTENTS, escaped};
use crate::markdown::resolve;

/// The number of groups that are always open, because a new reader needs them.
const OPEN_GROUPS: usize = 2;

pub(super) struct Sidebar(Vec<Group>);

struct Group {
    title: String,
    /// The title of each entry, and the path of its file in the project.
    entries: Vec<(String, String)>,
}

impl Sidebar {
    pub(super) fn parse(contents: &str) -> Self {
        let entry = |line: &str| {
            let (title, rest) = line.strip_prefix("- [")?.split_once("](")?;
            Some((escaped(title).into_owned(), resolve(CONTENTS, rest.split_once(')')?.0)))
        };
        let group = |section: &str| Group {
            title: escaped(section.lines().next().unwrap_or_default()).into_owned(),
            entries: section.lines().filter_map(entry).collect(),
        };
        Self(contents.split("\n## ").skip(1).map(group).collect())
    }

    /// Returns the title of the group that lists a page, or `None` if no group does.
    pub(super) fn group_of(&self, page: &str) -> Option<&str> {
        let lists_page = |group: &&Group| group.entries.iter().any(|(_, path)| path == page);
        self.0.iter().find(lists_page).map(|group| group.title.as_str())
    }

    pub(super) fn html(&self, links: &Links<'_>) -> String {
        let item = |(title, path): &(String, String)| {
            let current = if path == links.page { " aria-current=\"page\"" } else { "" };
            Some(format!(
                "<li><a href=\"{}\"{current}>{title}</a></li>",
                links.address_of_file(path)?
            ))
        };
        // The guide to a lesson is listed only in the README of its folder.
        let nearby = [links.page, &resolve(links.page, "README.md")];
        let group = |(index, Group { title, entries }): (usize, &Group)| {
            let is_open = index < OPEN_GROUPS
                || entries.iter().any(|(_, path)| nearby.contains(&path.as_str()));
            let open = if is_open { " open" } else { "" };
            let items: String = entries.iter().filter_map(item).collect();
            format!("<details{open}><summary>{title}</summary><ul>{items}</ul></details>")
        };
        self.0.iter().enumerate().map(group).collect::<Vec<_>>().join("\n")
    }
}
