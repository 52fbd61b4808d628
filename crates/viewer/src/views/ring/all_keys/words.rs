//! The words for a range: who can use it, who cannot, and why.

use ringside_lab::format::list;
use ringside_lab::frame::{Frame, NodeGroup};
use ringside_lab::views::ring::Side;
use ringside_lab::views::ring::all_keys::{Access, Coordinators, KeyRange, Outage, Stops};
use ringside_lab::{Level, Levels, Person};
use ringside_language::{count, text};

use crate::format;
use crate::model::Snapshot;

/// Words the ranges at one moment of a run.
#[derive(Clone, Copy)]
pub struct RangeWords<'view> {
    frame: &'view Frame,
    pub(crate) sides: &'view [Side],
}

impl<'view> RangeWords<'view> {
    pub fn new(snapshot: &'view Snapshot) -> Self {
        Self { frame: &snapshot.frame, sides: &snapshot.ring.topology.sides }
    }

    /// Names a side by its person: `Ben’s side`.
    pub(crate) fn side_name(self, side: usize) -> String {
        match self.sides[side].person {
            Some(person) => text!("{name}’s side", name = person.name()),
            None => text!("Side {number}", number = side + 1),
        }
    }

    /// Names a side briefly: `Ben`.
    pub(crate) fn person_name(self, side: usize) -> String {
        self.sides[side].person.map_or_else(|| self.side_name(side), Person::name)
    }

    /// Names the clients of some coordinators, or returns `None` if these are all clients.
    pub(super) fn clients(self, Coordinators { side, centre }: Coordinators) -> Option<String> {
        let side = (!self.sides.is_empty()).then(|| self.person_name(side));
        let centre = centre.map(|centre| NodeGroup { centre: Some(centre), zone: None }.title());
        match (side, centre) {
            (Some(side), Some(centre)) => Some(format!("{side} ({centre})")),
            (side, centre) => side.or(centre),
        }
    }

    /// Returns what some requests need: `2`, `QUORUM`, or `R 2, W 3`.
    pub(super) fn need(self, requests: Stops) -> String {
        let Frame { quorum, levels: Levels { read, write }, .. } = self.frame;
        let name = |level: Option<Level>, size: u16| {
            level.map_or(size.to_string(), |level| level.name().to_owned())
        };
        let reads = name(*read, quorum.r());
        let writes = name(*write, quorum.w());
        match requests {
            Stops::Reads => reads,
            Stops::Both if reads != writes => format!("R {reads}, W {writes}"),
            Stops::Both | Stops::Writes => writes,
        }
    }

    /// Says who can use a range, in full and briefly. Returns `None` if the band has no word for it.
    pub(crate) fn access(self, range: &KeyRange) -> Option<[String; 2]> {
        let only = |words: String| [words.clone(), words];
        Some(match range.access {
            Access::Unmarked => return None,
            Access::Nobody(Stops::Reads) => only(text!("no reads").to_owned()),
            Access::Nobody(Stops::Writes) => only(text!("no writes").to_owned()),
            Access::Nobody(Stops::Both) => {
                [text!("no reads or writes"), text!("no quorum")].map(str::to_owned)
            }
            Access::BothSides => only(text!("both sides").to_owned()),
            Access::OnlySide(side) => [self.side_name(side), self.person_name(side)]
                .map(|name| text!("only {name}" in "a side")),
            Access::OneSideWrites(side) => {
                let name = self.person_name(side);
                [text!("both read; {name} writes"), text!("{name} writes" in "a range")]
            }
            Access::OneSideReads(side) => {
                let name = self.person_name(side);
                [text!("both write; {name} reads"), text!("{name} reads" in "a range")]
            }
            Access::SomeSides { readers, writers } => {
                let sides = self.sides.len();
                only(if readers == writers {
                    text!("{readers} of {sides} sides")
                } else {
                    count!(
                        readers as u64,
                        "reads on # side, writes on {writers}",
                        "reads on # sides, writes on {writers}"
                    )
                })
            }
            Access::AllButOutages => only(self.exclusions(&range.outages)),
        })
    }

    /// Says who cannot do what: `not for Ben; no writes for Ann`.
    fn exclusions(self, outages: &[Outage]) -> String {
        let of_kind = |stops: Stops| {
            let same = outages.iter().filter(|outage| outage.stops == stops);
            let names: Vec<String> =
                same.filter_map(|outage| self.clients(outage.coordinators)).collect();
            let clients = match names.len() {
                0 => return None,
                1..=2 => list(&names),
                number => text!("{number} groups of clients"),
            };
            Some(match stops {
                Stops::Reads => text!("no reads for {clients}"),
                Stops::Writes => text!("no writes for {clients}"),
                Stops::Both => text!("not for {clients}"),
            })
        };
        let kinds = [Stops::Both, Stops::Writes, Stops::Reads];
        kinds.into_iter().filter_map(of_kind).collect::<Vec<_>>().join("; ")
    }

    /// Gives the reason of an outage: `Ben reaches 1 of 3, needs 2`.
    pub(crate) fn reason(self, outage: Outage) -> String {
        let count = if self.frame.settings.uses_fallbacks() {
            count!(outage.reached as u64, "# node", "# nodes")
        } else {
            text!("{part} of {cases}", part = outage.reached, cases = self.frame.quorum.n())
        };
        let need = self.need(outage.stops);
        match self.clients(outage.coordinators) {
            Some(clients) => text!("{clients} reaches {count}, needs {need}"),
            None if self.frame.cuts.is_empty() => text!("{count} up, needs {need}"),
            None => text!("at most {count} in reach, needs {need}"),
        }
    }

    /// Describes a range for a screen reader.
    pub fn describe(self, range: &KeyRange) -> String {
        let replicas = text!(
            "{share} of the ring, on {nodes}",
            share = rough_percent(range.share()),
            nodes = list(&range.replicas)
        );
        let access = self.access(range).map(|[full, _]| full);
        let reasons = range.outages.iter().map(|outage| self.reason(*outage));
        [replicas].into_iter().chain(access).chain(reasons).collect::<Vec<_>>().join("; ")
    }
}

/// Formats a share in whole per cent. A small part is not rounded to nothing, nor a large part to all.
pub(crate) fn rough_percent(share: f64) -> String {
    if (0.01..=0.99).contains(&share) {
        format::whole_percent(share)
    } else {
        format::percent(share)
    }
}
