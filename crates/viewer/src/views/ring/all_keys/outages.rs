//! The words for the outages of a range: who cannot use it, for what, and why.

use ringside_lab::format::list;
use ringside_lab::frame::{Frame, NodeGroup};
use ringside_lab::views::ring::Side;
use ringside_lab::views::ring::all_keys::{Outage, Stops};
use ringside_lab::{Level, Levels};
use ringside_language::{count, text};

/// Words the outages of one moment of a run.
#[derive(Clone, Copy)]
pub(crate) struct OutageWords<'view> {
    pub(crate) frame: &'view Frame,
    pub(crate) sides: &'view [Side],
}

impl OutageWords<'_> {
    /// Names a side by its person: `Ben’s side`.
    pub(crate) fn side_name(self, side: usize) -> String {
        match self.sides[side].person {
            Some(person) => text!("{name}’s side", name = person.name()),
            None => text!("Side {number}", number = side + 1),
        }
    }

    /// Names the clients that have an outage, or returns `None` if these are all clients.
    pub(crate) fn clients(self, outage: Outage) -> Option<String> {
        let side = self.sides.get(outage.side).map(|side| match side.person {
            Some(person) => person.name(),
            None => self.side_name(outage.side),
        });
        let centre =
            outage.centre.map(|centre| NodeGroup { centre: Some(centre), zone: None }.title());
        match (side, centre) {
            (Some(side), Some(centre)) => Some(format!("{side} ({centre})")),
            (side, centre) => side.or(centre),
        }
    }

    /// Returns what the stopped requests need: `2`, `QUORUM`, or `R 2, W 3`.
    pub(crate) fn need(self, stops: Stops) -> String {
        let Frame { quorum, levels: Levels { read, write }, .. } = self.frame;
        let name = |level: Option<Level>, size: u16| {
            level.map_or(size.to_string(), |level| level.name().to_owned())
        };
        let reads = name(*read, quorum.r());
        let writes = name(*write, quorum.w());
        match stops {
            Stops::Reads => reads,
            Stops::Both if reads != writes => format!("R {reads}, W {writes}"),
            Stops::Both | Stops::Writes => writes,
        }
    }

    /// Says how many replicas are reached. Under a sloppy quorum, it counts the nodes.
    fn count(self, outage: Outage) -> String {
        if self.frame.settings.quorum.sloppy {
            count!(outage.reached as u64, "# node", "# nodes")
        } else {
            text!("{part} of {cases}", part = outage.reached, cases = self.frame.quorum.n())
        }
    }

    /// Describes one outage in full: `no writes: Ben reaches 1 of 3, needs 2`.
    fn in_full(self, outage: Outage) -> String {
        let count = self.count(outage);
        let need = self.need(outage.stops);
        let reason = match self.clients(outage) {
            Some(clients) => text!("{clients} reaches {count}, needs {need}"),
            None if self.frame.cuts.is_empty() => text!("{count} up, needs {need}"),
            None => text!("at most {count} in reach, needs {need}"),
        };
        if outage.stops == Stops::Both {
            reason
        } else {
            format!("{}: {reason}", harm(outage.stops))
        }
    }

    /// Says only who cannot do what: `no writes for Ann and Ben`.
    fn briefly(self, outages: &[Outage]) -> String {
        let of_kind = |stops: Stops| {
            let mut same = outages.iter().filter(|outage| outage.stops == stops).peekable();
            same.peek()?;
            let names: Vec<String> = same.filter_map(|outage| self.clients(*outage)).collect();
            let harm = harm(stops);
            Some(match names.len() {
                0 => harm.to_owned(),
                1..=2 => text!("{harm} for {clients}", clients = list(&names)),
                number => text!("{harm} for {number} groups of clients"),
            })
        };
        let kinds = [Stops::Both, Stops::Writes, Stops::Reads];
        kinds.into_iter().filter_map(of_kind).collect::<Vec<_>>().join("; ")
    }

    /// Lists the descriptions of a range's outages, from the longest to the shortest.
    pub(crate) fn forms(self, outages: &[Outage]) -> Vec<String> {
        let mut forms = Vec::new();
        if outages.len() <= 2 {
            let full: Vec<String> = outages.iter().map(|outage| self.in_full(*outage)).collect();
            forms.push(full.join("; "));
        }
        if let [outage] = *outages {
            let count = self.count(outage);
            forms.push(match self.clients(outage).filter(|_| outage.stops == Stops::Both) {
                Some(clients) => {
                    text!("{clients}: {count}, needs {need}", need = self.need(outage.stops))
                }
                None => format!("{}: {count}", self.briefly(outages)),
            });
        }
        forms.push(self.briefly(outages));
        forms
    }
}

fn harm(stops: Stops) -> &'static str {
    match stops {
        Stops::Reads => text!("no reads"),
        Stops::Writes => text!("no writes"),
        Stops::Both => text!("no quorum"),
    }
}
