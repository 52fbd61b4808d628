//! The versions that the picture shows: the current versions, and as many of their ancestors as fit.

use std::rc::Rc;

use ringside_lab::story::Detail;
use ringside_lab::views::versions::{Lineage, WriteOutcome};
use ringside_lab::{ClientId, Dot, NodeId, Person};
use ringside_language::text;

/// The maximum number of versions of one generation that are drawn.
pub(crate) const MAX_SIDE_BY_SIDE: usize = 3;
/// The maximum number of clock entries that are drawn.
pub(crate) const MAX_ENTRIES: usize = 4;
/// The maximum number of versions in the history. There are as many shapes for their values.
const MAX_HISTORY: usize = 8;

/// The data that the Versions view draws. Indices refer to the versions of the lineage.
#[derive(Clone, Debug, PartialEq)]
pub struct VersionsFrame {
    /// All known versions of the key.
    pub lineage: Lineage,
    /// The current versions and the losers that are drawn.
    pub newest: Vec<usize>,
    /// The generations of the newest versions alone. A wrong clock can make several.
    pub newest_generations: Vec<Vec<usize>>,
    /// The generations of the versions that matter most: the newest versions, their parents, and a common ancestor.
    pub generations: Vec<Vec<usize>>,
    /// The latest generations without omissions, oldest first. Each version comes before all that replace it.
    pub history: Vec<Vec<usize>>,
    /// The number of newest versions that are not drawn.
    pub hidden_newest_count: usize,
    /// The versions that the store drops or has dropped, although no later writer has seen them. They are drawn among
    /// the newest versions. Only some of them are lost writes.
    pub losers: Vec<usize>,
    /// Whether the user can merge the siblings now.
    pub can_merge: bool,
    /// Whether the picture says how siblings are related. It does not while a lesson asks a question.
    pub compares_clocks: bool,
    /// The details that a step leaves out.
    pub(super) hidden: Vec<Detail>,
    /// The nodes on each side of a partition.
    pub(super) sides: Vec<Vec<NodeId>>,
    /// The frame from which the cards move, while a version is born.
    pub(super) earlier: Option<Rc<Self>>,
    /// The client of the last read, and the versions that it got.
    pub(super) last_read: Option<(ClientId, Vec<Dot>)>,
}

impl VersionsFrame {
    pub(super) fn shows(&self, detail: Detail) -> bool {
        !self.hidden.contains(&detail)
    }

    pub(super) fn new(lineage: Lineage) -> Self {
        let all = || 0..lineage.versions.len();
        let is_current = |index: &usize| lineage.current.contains(index);
        let is_dropped = |index: &usize| {
            lineage.last_write_wins.did_drop.iter().any(|dropped| {
                dropped.dot == lineage.versions[*index].dot
                    && lineage.find(dropped.by).as_ref().is_some_and(is_current)
            })
        };
        let is_loser = |index: &usize| {
            !is_current(index) && (lineage.heads.contains(index) || is_dropped(index))
        };
        let losers: Vec<usize> = all().filter(is_loser).collect();
        let front: Vec<usize> = losers.iter().chain(&lineage.current).copied().collect();
        let mut newest = latest(&front);
        sort_by_lane(&lineage, &mut newest);

        let is_parent = |index: &usize| {
            !front.contains(index)
                && newest.iter().any(|child| lineage.edges.contains(&(*index, *child)))
        };
        let parents = latest(&all().filter(is_parent).collect::<Vec<_>>());
        let is_common = |index: &usize| {
            !front.contains(index) && parents.iter().all(|parent| lineage.descends(*parent, *index))
        };
        let ancestor = if parents.is_empty() { None } else { all().rfind(is_common) };

        let hidden_newest = front.len() - newest.len();
        let history = history(&lineage, &newest);
        let newest_generations = generations(&lineage, newest.clone());
        let generations = generations(&lineage, [ancestor.as_slice(), &parents, &newest].concat());
        Self {
            lineage,
            newest,
            newest_generations,
            generations,
            history,
            hidden_newest_count: hidden_newest,
            losers,
            can_merge: false,
            compares_clocks: true,
            hidden: Vec::new(),
            sides: Vec::new(),
            earlier: None,
            last_read: None,
        }
    }

    pub(super) fn dots(&self, versions: &[usize]) -> Vec<Dot> {
        versions.iter().map(|version| self.lineage.versions[*version].dot).collect()
    }

    /// Names the reader of a version, if the last read has returned it.
    pub(super) fn describe_reader(&self, version: usize) -> Option<String> {
        let (client, dots) = self.last_read.as_ref()?;
        let who = Person::of(*client).map_or(text!("client").to_owned(), Person::name);
        dots.contains(&self.lineage.versions[version].dot).then(|| text!("read by {who}"))
    }

    /// Lists what has gone wrong with a version: its write has failed, its clock was truncated, or it has a part in the
    /// return of a removed item.
    pub(super) fn warnings(&self, version: usize) -> Vec<String> {
        let lineage = &self.lineage;
        let has_failed = lineage.versions[version].outcome == WriteOutcome::Failed;
        let mut warnings = Vec::from_iter(has_failed.then(|| text!("write failed").to_owned()));
        for (entry, actor) in
            lineage.actors.iter().enumerate().filter(|_| self.newest.contains(&version))
        {
            warnings.extend(
                lineage.dropped_counter(version, entry).map(|_| text!("entry {actor} dropped")),
            );
        }
        for merge in &self.newest {
            let Some((item, remover)) = returned_item(lineage, *merge) else { continue };
            let item = crate::format::short_key(item);
            warnings.extend((*merge == version).then(|| text!("{item} is back")));
            warnings.extend((remover == version).then(|| text!("without {item}")));
        }
        warnings
    }
}

/// Returns an item that a merge of lists has brought back, with the merged sibling that had removed it.
fn returned_item(lineage: &Lineage, merge: usize) -> Option<(&str, usize)> {
    let items = |version: usize| -> Vec<&str> {
        let value = lineage.versions[version].value.as_deref().unwrap_or_default();
        value.trim_matches(['[', ']', '{', '}']).split([',', '+']).map(str::trim).collect()
    };
    let edges = lineage.edges.iter().filter(|(_, child)| *child == merge);
    let parents: Vec<usize> = edges.map(|(parent, _)| *parent).collect();
    let is_common = |older: &usize| parents.iter().all(|parent| lineage.descends(*parent, *older));
    let list = items((0..lineage.versions.len()).rfind(is_common).filter(|_| parents.len() > 1)?);
    let mut kept = items(merge).into_iter().filter(|item| list.len() > 1 && list.contains(item));
    kept.find_map(|item| {
        Some((item, *parents.iter().find(|parent| !items(**parent).contains(&item))?))
    })
}

/// Sorts versions from the top lane to the bottom lane. Of two branches, the one that began first stays on top, however
/// many versions each of them gets.
fn sort_by_lane(lineage: &Lineage, versions: &mut [usize]) {
    ringside_sorted::sort_few_by_key(versions, |version| {
        let is_off_its_branch = |other| other != *version && !lineage.descends(*version, other);
        (0..lineage.versions.len()).map(is_off_its_branch).collect::<Vec<bool>>()
    });
}

/// Groups versions into generations, oldest first. Each version is in the latest generation that precedes all its descendants,
/// but the siblings of a false conflict stand side by side, as the store sees them.
fn generations(lineage: &Lineage, mut versions: Vec<usize>) -> Vec<Vec<usize>> {
    sort_by_lane(lineage, &mut versions);
    let mut generations = Vec::new();
    loop {
        let (older, generation): (Vec<usize>, Vec<usize>) = versions.iter().partition(|index| {
            let is_sibling = lineage.current.len() > 1 && lineage.current.contains(index);
            !is_sibling && versions.iter().any(|other| lineage.descends(*other, **index))
        });
        if generation.is_empty() {
            return generations;
        }
        generations.insert(0, generation);
        versions = older;
    }
}

fn history(lineage: &Lineage, newest: &[usize]) -> Vec<Vec<usize>> {
    let is_ancestor = |index: &usize| {
        !newest.contains(index)
            && !lineage.current.contains(index)
            && newest.iter().any(|child| lineage.descends(*child, *index))
    };
    let ancestors = (0..lineage.versions.len()).filter(is_ancestor);
    let mut history = generations(lineage, ancestors.chain(newest.iter().copied()).collect());
    while history.iter().map(Vec::len).sum::<usize>() > MAX_HISTORY {
        history.remove(0);
    }
    history
}

fn latest(versions: &[usize]) -> Vec<usize> {
    versions[versions.len().saturating_sub(MAX_SIDE_BY_SIDE)..].to_vec()
}

/// Names a version by its value.
pub fn value_name(lineage: &Lineage, version: usize) -> String {
    let value = lineage.versions[version].value.as_deref();
    value.map_or_else(|| text!("deleted").to_owned(), crate::format::short_key)
}
