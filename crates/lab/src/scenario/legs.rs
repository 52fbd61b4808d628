//! The delays of the legs of writes and reads, as scenario files specify them.
//!
//! A leg is one of the four messages between a coordinator and a replica: the write (W), its acknowledgement (A), the
//! read (R), and its answer (S). The PBS paper (Bailis et al., 2012) calls this the WARS model.

use std::fmt;

use ringside_language::text;
use ringside_random::Latency;
use ringside_sim::{Legs as SimLegs, MAX_NODES, Regions};
use ringside_staleness::pbs;
use ringside_staleness::pbs::{Delay, Preset};
use ringside_store::Duration;
use serde::de::value::MapAccessDeserializer;
use serde::de::{Deserialize, Deserializer, MapAccess, Visitor};
use serde::{Serialize, Serializer, de};

use super::bounds::{CheckResult, check_max_duration, check_range};
use super::latency::LatencyModel;
use crate::format::{duration, joined, rounded};
use crate::scenario::ScenarioError;

/// The number of regions in the WAN preset: one for each of the PBS paper's three replicas.
const WAN_REGION_COUNT: u16 = 3;

/// The delays of the four legs. In files this is either a preset's name, such as `"LNKD-DISK"`, or an object, such as
/// `{"w": {"exponential": {"mean": "20ms"}}}`.
// The JSON form needs the handwritten trait implementations below. A shareable link uses a binary form, for which the
// derived serde code is right. `remote = "Self"` turns the derived code into inherent functions, which the handwritten
// implementations can call.
#[derive(Clone, Debug, PartialEq, Serialize, serde::Deserialize)]
#[serde(remote = "Self")]
pub enum Legs {
    /// The delays that the PBS paper fitted to a production system. The preset WAN also puts the nodes into three
    /// regions, 75 ms apart, unless the scenario defines its own regions.
    Preset(Preset),
    /// A custom latency model for each leg.
    #[serde(rename = "Own")]
    Custom(LegModels),
    /// The models of a latency file, which does not say whether the cluster's coordinators are replicas. In files, this
    /// is the object with `"measured": true`.
    Measured(LegModels),
}

/// The JSON form of legs that are not a preset.
#[derive(Default, Serialize, serde::Deserialize)]
#[serde(default, deny_unknown_fields)]
struct LegsObject {
    w: Option<LatencyModel>,
    a: Option<LatencyModel>,
    r: Option<LatencyModel>,
    s: Option<LatencyModel>,
    measured: bool,
}

/// A latency model for each leg. If a leg has no model, its messages take as long as other messages between nodes.
#[derive(Clone, Debug, Default, PartialEq, Serialize, serde::Deserialize)]
pub struct LegModels {
    /// The delay of a write from its coordinator to a replica.
    pub w: Option<LatencyModel>,
    /// The delay of an acknowledgement from a replica to the coordinator.
    pub a: Option<LatencyModel>,
    /// The delay of a read from its coordinator to a replica.
    pub r: Option<LatencyModel>,
    /// The delay of an answer from a replica to the coordinator.
    pub s: Option<LatencyModel>,
}

impl Legs {
    /// Returns the simulator's form of the legs.
    ///
    /// # Errors
    ///
    /// Returns the invalid leg and the reason.
    pub(crate) fn to_sim(&self) -> Result<SimLegs, ScenarioError> {
        match self {
            Self::Preset(preset) => Ok(preset_to_sim(&preset.legs())),
            Self::Custom(models) | Self::Measured(models) => models.to_sim(),
        }
    }

    /// Returns the regions of the preset, or `None` if the preset has no regions or the legs are custom.
    pub fn regions(&self) -> Option<Regions> {
        let Self::Preset(preset) = self else { return None };
        // `remote_ms` is the preset's extra delay between regions. It is zero if the preset has no regions.
        let apart = duration(preset.legs().remote_ms);
        (apart > Duration::ZERO).then_some(Regions { count: WAN_REGION_COUNT, apart })
    }
}

impl Legs {
    /// Describes the mean delay of each leg that has a model, in one sentence. Empty if no leg has a model.
    pub fn describe(&self) -> String {
        // The legs were validated when they were set, so the conversion does not fail.
        let SimLegs { w, a, r, s } = self.to_sim().unwrap_or_default();
        let legs = [
            (text!("a write"), w),
            (text!("an acknowledgement"), a),
            (text!("a read"), r),
            (text!("an answer"), s),
        ];
        let describe_leg = |(name, leg): (&str, Option<Latency>)| {
            let mean_ms = leg?.mean_us() / 1e3;
            Some(if mean_ms.is_finite() {
                format!("{name} {} ms", rounded(mean_ms, 1))
            } else {
                text!("{name} without a finite mean")
            })
        };
        let parts: Vec<String> = legs.into_iter().filter_map(describe_leg).collect();
        if parts.is_empty() {
            return String::new();
        }
        text!("Mean delays: {parts}.", parts = joined(&parts))
    }
}

impl LegModels {
    fn to_sim(&self) -> Result<SimLegs, ScenarioError> {
        let convert_leg = |name: &str, model: &Option<LatencyModel>| {
            let latency = model.as_ref().map(LatencyModel::to_latency).transpose();
            latency.map_err(|error| error.within(name))
        };
        Ok(SimLegs {
            w: convert_leg("w", &self.w)?,
            a: convert_leg("a", &self.a)?,
            r: convert_leg("r", &self.r)?,
            s: convert_leg("s", &self.s)?,
        })
    }
}

fn preset_to_sim(legs: &pbs::Legs) -> SimLegs {
    let convert_leg = |delay: &Delay| -> Option<Latency> { delay.to_latency() };
    SimLegs {
        w: convert_leg(&legs.w),
        a: convert_leg(&legs.a),
        r: convert_leg(&legs.r),
        s: convert_leg(&legs.s),
    }
}

/// Returns the simulator's form of optional legs. With `None`, writes and reads take as long as other messages.
pub(crate) fn to_sim(legs: Option<&Legs>) -> Result<SimLegs, ScenarioError> {
    legs.map_or(Ok(SimLegs::default()), Legs::to_sim)
}

/// Returns the regions that apply: the explicit regions if there are any, or else the regions of the legs' preset.
pub(crate) fn effective_regions(
    legs: Option<&Legs>,
    explicit_regions: Option<Regions>,
) -> Option<Regions> {
    explicit_regions.or_else(|| legs.and_then(Legs::regions))
}

pub(crate) fn check_regions(regions: Option<Regions>) -> CheckResult {
    let Some(Regions { count, apart }) = regions else { return Ok(()) };
    check_range("count", count, 1..=MAX_NODES)?;
    check_max_duration("apart", apart)
}

impl Serialize for Legs {
    fn serialize<S: Serializer>(&self, serializer: S) -> Result<S::Ok, S::Error> {
        match self {
            // This is not recursion: it calls the inherent function that `remote = "Self"` derives.
            _ if !serializer.is_human_readable() => Self::serialize(self, serializer),
            Self::Preset(preset) => serializer.collect_str(preset),
            Self::Custom(models) => models.serialize(serializer),
            Self::Measured(models) => {
                let LegModels { w, a, r, s } = models.clone();
                LegsObject { w, a, r, s, measured: true }.serialize(serializer)
            }
        }
    }
}

impl<'de> Deserialize<'de> for Legs {
    fn deserialize<D: Deserializer<'de>>(deserializer: D) -> Result<Self, D::Error> {
        if deserializer.is_human_readable() {
            deserializer.deserialize_any(LegsVisitor)
        } else {
            // This is not recursion: it calls the inherent function that `remote = "Self"` derives.
            Self::deserialize(deserializer)
        }
    }
}

/// A visitor that accepts a preset's name or an object with models.
struct LegsVisitor;

impl<'de> Visitor<'de> for LegsVisitor {
    type Value = Legs;

    fn expecting(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(text!("the name of a preset, such as \"LNKD-DISK\", or the legs w, a, r and s"))
    }

    fn visit_str<E: de::Error>(self, name: &str) -> Result<Legs, E> {
        name.parse().map(Legs::Preset).map_err(E::custom)
    }

    fn visit_map<A: MapAccess<'de>>(self, map: A) -> Result<Legs, A::Error> {
        let LegsObject { w, a, r, s, measured } =
            Deserialize::deserialize(MapAccessDeserializer::new(map))?;
        let models = LegModels { w, a, r, s };
        Ok(if measured { Legs::Measured(models) } else { Legs::Custom(models) })
    }
}
