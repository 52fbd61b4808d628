//! The levels in which the player chooses the settings.

use ringside_lab::model_checking::ModelSetup;
use ringside_lab::scenario::{Clock, Skew};
use ringside_lab::{Lab, Scenario};
use ringside_language::{Label, text};
use ringside_store::NodeId;
use ringside_store::settings::{Order, ReadRepair};

use super::Requirement;

/// The clock that is wrong in a level about timestamps: B is a minute behind.
const SLOW_CLOCK: Clock = Clock { node: NodeId(1), skew: Skew(-60_000_000), drift_ppm: 0 };

/// The settings that the player has chosen.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Design {
    /// The size of the read quorum.
    pub r: u16,
    /// The size of the write quorum.
    pub w: u16,
    /// Whether the level's [`DesignSwitch`] is on.
    pub is_switched_on: bool,
}

/// A mechanism that the player may switch on.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum DesignSwitch {
    /// Blocking read repair, in place of none.
    BlockingReadRepair,
    /// Vector clocks, in place of timestamps. One node's clock is slow in such a level.
    VectorClocks,
}

impl DesignSwitch {
    /// Returns the words beside the switch.
    pub fn label(self) -> &'static str {
        match self {
            Self::BlockingReadRepair => text!("Blocking read repair"),
            Self::VectorClocks => text!("Vector clocks, not timestamps"),
        }
    }
}

/// What the engineer has to achieve, and what they may change.
#[derive(Debug)]
pub struct Brief {
    /// The number of nodes, all of which are replicas.
    pub n: u16,
    /// The settings with which the player begins.
    pub first_design: Design,
    /// Whether the player may change R. The player may always change W.
    pub can_change_r: bool,
    /// The mechanism that the player may switch on.
    pub switch: Option<DesignSwitch>,
    /// What the player's design must guarantee.
    pub requirements: &'static [Requirement],
    /// The task in a sentence or two.
    pub goal: Label,
    /// The hint.
    pub hint: Label,
    /// What the player reads after a win.
    pub idea: Label,
    /// The stored verdict on each design, with which solutions are scored without a search.
    pub(super) wins: fn(Design) -> bool,
}

impl Brief {
    /// Lists all designs that the player can choose.
    pub fn designs(&self) -> Vec<Design> {
        let mut designs = Vec::new();
        for r in (1..=self.n).filter(|r| self.can_change_r || *r == self.first_design.r) {
            for w in 1..=self.n {
                designs.push(Design { r, w, is_switched_on: false });
                designs.extend(self.switch.map(|_| Design { r, w, is_switched_on: true }));
            }
        }
        designs
    }

    /// Returns the cluster and the settings of one of the [designs](Brief::designs).
    ///
    /// # Panics
    ///
    /// Panics if R or W is not between 1 and N.
    pub fn setup(&self, design: Design) -> ModelSetup {
        let mut scenario = Scenario::default();
        let cluster = &mut scenario.cluster;
        [cluster.nodes, cluster.n, cluster.r, cluster.w] = [self.n, self.n, design.r, design.w];
        scenario.store.read_repair = ReadRepair::Off;
        match (self.switch, design.is_switched_on) {
            (Some(DesignSwitch::BlockingReadRepair), true) => {
                scenario.store.read_repair = ReadRepair::Blocking;
            }
            (Some(DesignSwitch::VectorClocks), false) => {
                scenario.store.versions.order = Order::LastWriteWins;
                cluster.clocks.push(SLOW_CLOCK);
            }
            // Vector clocks do not read the time, so the slow clock would only enlarge the search.
            _ => {}
        }
        let has_slow_clock = !cluster.clocks.is_empty();
        let lab = Lab::open(scenario).expect("the design is valid");
        // `of_run` would give the slow clock to the first node.
        let setup = if has_slow_clock {
            ModelSetup::of_scenario_nodes(&lab)
        } else {
            ModelSetup::of_run(&lab)
        };
        setup.expect("the model checker supports every level")
    }

    /// Returns a typed example in which a write and a read are made while `down_count` nodes are down.
    pub fn outage_example(&self, Design { r, w, .. }: Design, down_count: u16) -> String {
        let n = self.n;
        let down: Vec<String> = (n - down_count..n).map(|node| NodeId(node).to_string()).collect();
        let down = down.join(" ");
        format!(
            "N={n} R={r} W={w}\nx = blue\ncrash {down}\nAnn writes x = yellow via A\nBen reads x via A\n"
        )
    }
}
