//! Serialises a scenario and its cluster: as JSON for files, and in a binary form for links (shareable URLs).
//!
//! The binary form has no field names, only values in a fixed order, and old links must stay readable. Fields that were
//! added later are therefore announced by a marker: a leading zero, which the original encoding never begins with. If
//! the newer fields are unused, they and the marker are left out, which gives the original encoding.
//!
//! For JSON, the code below calls `Self::serialize`, `Scenario::deserialize` and `Cluster::deserialize`. These calls
//! are not recursive: they go to the inherent functions that `#[serde(remote = "Self")]` derives on the two types.

use std::fmt;

use ringside_sim::ClientPlacement;
use ringside_store::{Levels, Names};
use serde::de::value::MapAccessDeserializer;
use serde::de::{Deserialize, Deserializer, MapAccess, SeqAccess, Visitor};
use serde::{Serialize, Serializer, de};

use super::{Cluster, RequestSlo, Scenario};

fn next_field<'de, T: Deserialize<'de>, A: SeqAccess<'de>>(
    sequence: &mut A,
) -> Result<T, A::Error> {
    sequence.next_element()?.ok_or_else(|| de::Error::invalid_length(0, &"a further field"))
}

/// Announces a scenario's newer fields. The layout is then: marker, `names`, `keys`, `example`, original fields. The
/// original fields begin with the format number, which is never zero, so the two layouts cannot be confused.
const NEWER_SCENARIO_FIELDS_MARKER: u32 = 0;
/// Announces `request_slo`, which the rest of the scenario follows. No format has this number.
const REQUEST_SLO_MARKER: u32 = u32::MAX;
/// Announces `clients` in the same way.
const CLIENTS_MARKER: u32 = u32::MAX - 1;

impl Serialize for Scenario {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        if serializer.is_human_readable() {
            // Calls the derived inherent function, not this trait method.
            return Self::serialize(self, serializer);
        }
        if !self.clients.is_default() {
            let rest = Self { clients: ClientPlacement::default(), ..self.clone() };
            return (CLIENTS_MARKER, self.clients, rest).serialize(serializer);
        }
        if !self.request_slo.is_default() {
            let rest = Self { request_slo: RequestSlo::default(), ..self.clone() };
            return (REQUEST_SLO_MARKER, self.request_slo, rest).serialize(serializer);
        }
        let Self { format, title, description, seed, duration, cluster, .. } = self;
        let Self { store, network, workload, slo, events, names, keys, example, .. } = self;
        let original_fields = (
            format,
            title,
            description,
            seed,
            duration,
            cluster,
            store,
            network,
            workload,
            slo,
            events,
        );
        if names.is_empty() && keys.is_empty() && example.is_none() {
            return original_fields.serialize(serializer);
        }
        (NEWER_SCENARIO_FIELDS_MARKER, names, keys, example, original_fields).serialize(serializer)
    }
}

impl<'de> Deserialize<'de> for Scenario {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        if deserializer.is_human_readable() {
            deserializer.deserialize_map(ScenarioVisitor)
        } else {
            // 19 is the length of the longest layout: 3 markers, 5 newer fields and 11 original fields.
            deserializer.deserialize_tuple(19, ScenarioVisitor)
        }
    }
}

/// Deserialises a scenario from a JSON object or from a binary sequence. A JSON list is not accepted.
struct ScenarioVisitor;

impl<'de> Visitor<'de> for ScenarioVisitor {
    type Value = Scenario;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("struct Scenario")
    }

    fn visit_map<A: MapAccess<'de>>(self, fields: A) -> Result<Scenario, A::Error> {
        Scenario::deserialize(MapAccessDeserializer::new(fields))
    }

    fn visit_seq<A: SeqAccess<'de>>(self, mut sequence: A) -> Result<Scenario, A::Error> {
        let sequence = &mut sequence;
        let mut format = next_field(sequence)?;
        let mut clients = ClientPlacement::default();
        if format == CLIENTS_MARKER {
            clients = next_field(sequence)?;
            format = next_field(sequence)?;
        }
        let mut request_slo = RequestSlo::default();
        if format == REQUEST_SLO_MARKER {
            request_slo = next_field(sequence)?;
            format = next_field(sequence)?;
        }
        let mut names = Names::default();
        let mut keys = Vec::new();
        let mut example = None;
        if format == NEWER_SCENARIO_FIELDS_MARKER {
            names = next_field(sequence)?;
            keys = next_field(sequence)?;
            example = next_field(sequence)?;
            format = next_field(sequence)?;
        }
        // Rust evaluates these fields from top to bottom, so their order must match `original_fields` above.
        Ok(Scenario {
            format,
            title: next_field(sequence)?,
            description: next_field(sequence)?,
            seed: next_field(sequence)?,
            duration: next_field(sequence)?,
            cluster: next_field(sequence)?,
            store: next_field(sequence)?,
            network: next_field(sequence)?,
            workload: next_field(sequence)?,
            slo: next_field(sequence)?,
            events: next_field(sequence)?,
            clients,
            request_slo,
            names,
            keys,
            example,
            // A link omits the story, because the story does not affect the run.
            story: None,
            saved_at: None,
        })
    }
}

/// Announces a cluster's newer fields. The layout is then: marker, `placement`, `read_level`, `write_level`, original
/// fields. The original fields begin with the number of nodes, which is never zero, so the two layouts cannot be
/// confused.
const NEWER_CLUSTER_FIELDS_MARKER: u16 = 0;
/// Announces `time_of_day`, which the rest of the cluster follows. No cluster has this many nodes.
const TIME_OF_DAY_MARKER: u16 = u16::MAX;

impl Serialize for Cluster {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        if serializer.is_human_readable() {
            // Calls the derived inherent function, not this trait method.
            return Self::serialize(self, serializer);
        }
        if let Some(time_of_day) = self.time_of_day {
            let rest = Self { time_of_day: None, ..self.clone() };
            return (TIME_OF_DAY_MARKER, time_of_day, rest).serialize(serializer);
        }
        let Self { nodes, tokens, partitions, n, r, w, .. } = self;
        let Self { request_timeout, coordinator, service, clocks, .. } = self;
        let original_fields =
            (nodes, tokens, partitions, n, r, w, request_timeout, coordinator, service, clocks);
        if self.placement.is_none() && self.levels() == Levels::default() {
            return original_fields.serialize(serializer);
        }
        let Self { placement, read_level, write_level, .. } = self;
        (NEWER_CLUSTER_FIELDS_MARKER, placement, read_level, write_level, original_fields)
            .serialize(serializer)
    }
}

impl<'de> Deserialize<'de> for Cluster {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        if deserializer.is_human_readable() {
            deserializer.deserialize_map(ClusterVisitor)
        } else {
            // 16 is the length of the longest layout: 2 markers, 4 newer fields and 10 original fields.
            deserializer.deserialize_tuple(16, ClusterVisitor)
        }
    }
}

/// Deserialises a cluster from a JSON object or from a binary sequence. A JSON list is not accepted.
struct ClusterVisitor;

impl<'de> Visitor<'de> for ClusterVisitor {
    type Value = Cluster;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str("struct Cluster")
    }

    fn visit_map<A: MapAccess<'de>>(self, fields: A) -> Result<Cluster, A::Error> {
        Cluster::deserialize(MapAccessDeserializer::new(fields))
    }

    fn visit_seq<A: SeqAccess<'de>>(self, mut sequence: A) -> Result<Cluster, A::Error> {
        let sequence = &mut sequence;
        let mut nodes = next_field(sequence)?;
        let mut time_of_day = None;
        if nodes == TIME_OF_DAY_MARKER {
            time_of_day = Some(next_field(sequence)?);
            nodes = next_field(sequence)?;
        }
        let mut placement = None;
        let mut read_level = None;
        let mut write_level = None;
        if nodes == NEWER_CLUSTER_FIELDS_MARKER {
            placement = next_field(sequence)?;
            read_level = next_field(sequence)?;
            write_level = next_field(sequence)?;
            nodes = next_field(sequence)?;
        }
        // Rust evaluates these fields from top to bottom, so their order must match `original_fields` above.
        Ok(Cluster {
            nodes,
            tokens: next_field(sequence)?,
            partitions: next_field(sequence)?,
            n: next_field(sequence)?,
            r: next_field(sequence)?,
            w: next_field(sequence)?,
            request_timeout: next_field(sequence)?,
            coordinator: next_field(sequence)?,
            service: next_field(sequence)?,
            clocks: next_field(sequence)?,
            time_of_day,
            placement,
            read_level,
            write_level,
        })
    }
}
