//! The binary forms of a scenario and of its cluster, which links contain.
//!
//! The binary form has no field names. Newer fields therefore follow a marker: a number that no older link can have at
//! that position. A scenario that does not use the newer fields is encoded exactly as before.

use std::fmt;

use ringside_store::{Levels, Names};
use serde::de::value::MapAccessDeserializer;
use serde::de::{Deserialize, Deserializer, MapAccess, SeqAccess, Visitor};
use serde::{Serialize, Serializer, de};

use super::{Cluster, Scenario};

fn next_field<'de, T: Deserialize<'de>, A: SeqAccess<'de>>(
    sequence: &mut A,
) -> Result<T, A::Error> {
    sequence.next_element()?.ok_or_else(|| de::Error::invalid_length(0, &"a further field"))
}

/// This marker takes the position of the format number if the names, the declared keys and the example come first. The
/// original fields follow them.
const HAS_NAMES_MARKER: u32 = 0;

impl Serialize for Scenario {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        if serializer.is_human_readable() {
            return Self::serialize(self, serializer);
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
        (HAS_NAMES_MARKER, names, keys, example, original_fields).serialize(serializer)
    }
}

impl<'de> Deserialize<'de> for Scenario {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        if deserializer.is_human_readable() {
            deserializer.deserialize_map(ScenarioVisitor)
        } else {
            deserializer.deserialize_tuple(15, ScenarioVisitor)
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
        let mut names = Names::default();
        let mut keys = Vec::new();
        let mut example = None;
        if format == HAS_NAMES_MARKER {
            names = next_field(sequence)?;
            keys = next_field(sequence)?;
            example = next_field(sequence)?;
            format = next_field(sequence)?;
        }
        // The fields are read in this order.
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
            names,
            keys,
            example,
            story: None,
        })
    }
}

/// This marker takes the position of the number of nodes if the placement and the levels come first. The original
/// fields follow them. No cluster has zero nodes, so links from before data centres existed keep their meaning.
const HAS_PLACEMENT_MARKER: u16 = 0;

impl Serialize for Cluster {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        if serializer.is_human_readable() {
            return Self::serialize(self, serializer);
        }
        let Self { nodes, tokens, partitions, n, r, w, .. } = self;
        let Self { request_timeout, coordinator, service, clocks, .. } = self;
        let original_fields =
            (nodes, tokens, partitions, n, r, w, request_timeout, coordinator, service, clocks);
        if self.placement.is_none() && self.levels() == Levels::default() {
            return original_fields.serialize(serializer);
        }
        let Self { placement, read_level, write_level, .. } = self;
        (HAS_PLACEMENT_MARKER, placement, read_level, write_level, original_fields)
            .serialize(serializer)
    }
}

impl<'de> Deserialize<'de> for Cluster {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        if deserializer.is_human_readable() {
            deserializer.deserialize_map(ClusterVisitor)
        } else {
            deserializer.deserialize_tuple(14, ClusterVisitor)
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
        let mut placement = None;
        let mut read_level = None;
        let mut write_level = None;
        if nodes == HAS_PLACEMENT_MARKER {
            placement = next_field(sequence)?;
            read_level = next_field(sequence)?;
            write_level = next_field(sequence)?;
            nodes = next_field(sequence)?;
        }
        // The fields are read in this order.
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
            placement,
            read_level,
            write_level,
        })
    }
}
