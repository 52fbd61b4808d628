//! Data centres and consistency levels of a prediction.

use clap::builder::{PossibleValuesParser, TypedValueParser};
use clap::{Args, ValueEnum};
use ringside_lab::Duration;
use ringside_lab::pbs;
use ringside_lab::pbs::{Layout, Legs, Level, Wars};
use ringside_planning::latencies::Coordinators;
use serde::Serialize;

use crate::values;

// The options of `ringside predict` for several data centres. (Clap would take a doc comment for the help of
// the whole command.)
#[derive(Args, Debug, Serialize)]
pub(crate) struct Centres {
    /// The number of replicas in each data centre, such as 3,3; replaces -n
    #[arg(
        help_heading = "Data centres",
        id = "centres",
        long = "centres",
        value_name = "REPLICAS,...",
        value_delimiter = ',',
        value_parser = values::centre,
        allow_negative_numbers = true,
        conflicts_with_all = ["n", "nodes"]
    )]
    #[serde(rename = "centres", skip_serializing_if = "Vec::is_empty")]
    replicas: Vec<u16>,

    /// The extra one-way delay between data centres, such as 30ms [default: from --latency]
    #[arg(
        help_heading = "Data centres",
        long,
        value_name = "TIME",
        value_parser = values::apart,
        allow_hyphen_values = true,
        requires = "centres"
    )]
    #[serde(skip)]
    apart: Option<Duration>,

    /// The consistency level of reads; replaces -r
    #[arg(
        help_heading = "Data centres",
        long,
        value_name = "LEVEL",
        value_parser = level(),
        ignore_case = true,
        conflicts_with = "r"
    )]
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) read_level: Option<Level>,

    /// The consistency level of writes; replaces -w
    #[arg(
        help_heading = "Data centres",
        long,
        value_name = "LEVEL",
        value_parser = level(),
        ignore_case = true,
        conflicts_with = "w"
    )]
    #[serde(skip_serializing_if = "Option::is_none")]
    pub(crate) write_level: Option<Level>,

    /// Where the writer and the reader of a key are
    #[arg(help_heading = "Data centres", long, value_enum, default_value_t = Clients::Anywhere)]
    #[serde(skip_serializing_if = "Clients::is_anywhere")]
    clients: Clients,
}

/// The data centres of the clients that write and read a key.
#[derive(Clone, Copy, Debug, PartialEq, Eq, ValueEnum, Serialize)]
#[serde(rename_all = "snake_case")]
enum Clients {
    /// Each in a random data centre
    Anywhere,
    /// Both in the same data centre
    SameCentre,
}

/// Returns a parser of levels, which lists their names in the help and in errors.
fn level() -> impl TypedValueParser<Value = Level> {
    PossibleValuesParser::new(Level::LEVELS.map(Level::name)).try_map(|name| name.parse::<Level>())
}

impl Clients {
    #[expect(clippy::trivially_copy_pass_by_ref, reason = "serde passes a reference")]
    fn is_anywhere(&self) -> bool {
        *self == Self::Anywhere
    }
}

impl Centres {
    /// Returns the number of replicas in all data centres, or `otherwise` if none are given.
    pub(crate) fn n(&self, otherwise: u16) -> u16 {
        let sum = |n: u16, replicas: &u16| n.saturating_add(*replicas);
        if self.replicas.is_empty() { otherwise } else { self.replicas.iter().fold(0, sum) }
    }

    /// Places the replicas in the data centres, if any are given, with one more node in each, which
    /// coordinates where coordinators are no replicas.
    pub(crate) fn place_replicas(&self, legs: Legs) -> Legs {
        if self.replicas.is_empty() {
            return legs;
        }
        let of = |(centre, &replicas): (u16, &u16)| std::iter::repeat_n(centre, replicas.into());
        let replicas = (0..u16::MAX).zip(&self.replicas).flat_map(of);
        let regions = replicas.chain(0..self.replicas.len() as u16).collect();
        let layouts = vec![Layout { weight: 1.0, regions }];
        let remote_ms = self.apart.map_or(legs.remote_ms, Duration::as_ms);
        Legs { remote_ms, layouts, ..legs }
    }

    /// Gives a scenario's cluster the nodes of [`Self::place_replicas`], if data centres are given.
    pub(crate) fn resize(&self, mut coordinators: Coordinators) -> Coordinators {
        if let Coordinators::Scenario { nodes, .. } = &mut coordinators
            && !self.replicas.is_empty()
        {
            *nodes = self.n(0).saturating_add(self.replicas.len() as u16);
        }
        coordinators
    }

    /// Sets the consistency levels, if they are given, and the clients.
    pub(crate) fn apply(&self, wars: Wars) -> Wars {
        let clients = match self.clients {
            Clients::Anywhere => pbs::Clients::Anywhere,
            Clients::SameCentre => pbs::Clients::SameRegion,
        };
        wars.preferring_own_region(!self.replicas.is_empty())
            .with_clients(clients)
            .with_levels(self.read_level, self.write_level)
    }

    /// Returns N, R and W as text, with the levels where there is no R or W, such as
    /// `N = 3 + 3, R = 1, writes at EACH_QUORUM`.
    pub(crate) fn describe_quorum_sizes(&self, n: u16, r: Option<u16>, w: Option<u16>) -> String {
        let centres: Vec<String> = self.replicas.iter().map(u16::to_string).collect();
        let n = if centres.is_empty() { n.to_string() } else { centres.join(" + ") };
        let read = self.read_level.map(|level| format!("reads at {level}"));
        let write = self.write_level.map(|level| format!("writes at {level}"));
        let same = !self.clients.is_anywhere();
        let parts = [
            Some(format!("N = {n}")),
            read.or_else(|| Some(format!("R = {}", r?))),
            write.or_else(|| Some(format!("W = {}", w?))),
            same.then(|| "clients in one data centre".to_owned()),
        ];
        parts.into_iter().flatten().collect::<Vec<_>>().join(", ")
    }
}
