//! The first story: what "Start" tells on a first visit, and the cluster of it at rest, which is shown before.

use ringside_lab::scenario::{Cluster, FORMAT, LatencyModel, Load, Network, Service, Tokens};
use ringside_lab::slo::Slo;
use ringside_lab::{BuiltIn, CoordinatorChoice, Duration, Scenario, ScenarioError, Settings};
use ringside_language::label;

use super::Engine;
use crate::state::{Notice, Origin};

/// The name of the built-in scenario whose story is the first.
const FIRST: &str = "first-look";

/// Reads the scenario of the first story.
fn first() -> Result<Scenario, ScenarioError> {
    let built_in = BuiltIn::find(FIRST);
    built_in.unwrap_or_else(|| unreachable!("{FIRST} is built in")).scenario()
}

/// Returns the cluster of the first story without its requests, so that only the user acts.
///
/// It is written out here, because the first visit would otherwise have to load all that reads scenarios.
pub(super) fn at_rest() -> Scenario {
    let between = |min, max| LatencyModel::Uniform {
        min: Duration::from_ms(min),
        max: Duration::from_ms(max),
    };
    Scenario {
        format: FORMAT,
        title: label!("A cluster at rest").english().to_owned(),
        description: label!("Nothing happens here but what you do.").english().to_owned(),
        seed: 4,
        duration: Duration::from_secs(10),
        cluster: Cluster {
            nodes: 5,
            tokens: Tokens::Random(8),
            partitions: None,
            n: 3,
            r: 1,
            w: 1,
            request_timeout: Duration::from_ms(500),
            coordinator: CoordinatorChoice::default(),
            service: Service::default(),
            clocks: Vec::new(),
            placement: None,
            read_level: None,
            write_level: None,
        },
        store: Settings::default(),
        network: Network {
            latency: between(4, 40),
            legs: None,
            regions: None,
            client_latency: LatencyModel::Constant(Duration::from_ms(3)),
            client_timeout: Duration::from_secs(1),
            loss: 0.0,
            duplication: 0.0,
            reordering: 0.0,
            links: Vec::new(),
        },
        load: Load::default(),
        slo: Slo::default(),
        events: Vec::new(),
        story: None,
    }
}

impl Engine {
    /// Opens the scenario of the first story and tells it.
    pub(super) fn open_first_story(&self) {
        match first() {
            Ok(scenario) => {
                if self.open_scenario(scenario, Origin::BuiltIn(FIRST), false) {
                    self.tell_story();
                }
            }
            Err(error) => self.say(Notice::refused(error.to_string())),
        }
    }
}

#[cfg(test)]
mod tests {
    use ringside_lab::{Instant, Lab};

    use super::*;

    #[test]
    fn it_is_the_cluster_of_the_first_story() {
        let first = first().expect("a scenario");
        let Scenario { title, description, .. } = at_rest();
        assert_eq!(at_rest(), Scenario { title, description, events: Vec::new(), ..first });
    }

    #[test]
    fn nothing_happens_before_the_user_acts() {
        let mut lab = Lab::open(at_rest()).expect("a run");
        lab.advance_to(Instant::ZERO + Duration::from_secs(30));
        assert_eq!(lab.written(), 0);
        assert_eq!(BuiltIn::of(lab.scenario()), None, "it has no story");
    }
}
