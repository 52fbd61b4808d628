//! Changes of the cluster that need a new run. That run keeps all other settings, the present nodes and the user's keys.

use std::rc::Rc;

use ringside_lab::format::{first_few, short_key};
use ringside_lab::present::has_own_traffic;
use ringside_lab::scenario::{MAX_TOKENS, Shape, Tokens};
use ringside_lab::story::opening;
use ringside_lab::successor::Successor;
use ringside_lab::{Command, Duration, Instant, Lab, NodeId, Scenario, ScenarioError};
use ringside_language::{count, label, text};
use ringside_sorted::SortedMap;

use super::{open_lab, return_to_own_run};
use crate::session::{OwnRun, Session};
use crate::state::former_run::{ClusterSetting, FormerRun};
use crate::state::history::Origin;
use crate::state::notice::Notice;
use crate::state::tokens::TokenChoice;

/// The most keys or nodes that the notice names.
const MAX_NAMED: usize = 5;

/// Starts a new run with the present settings and one change.
///
/// # Errors
///
/// Fails if no such cluster is possible. The run stays then.
pub(crate) fn restart_with(
    session: &mut Session,
    setting: ClusterSetting,
) -> Result<(), ScenarioError> {
    let successor = Successor::of(session.lab());
    let setting = match setting {
        ClusterSetting::Weight(node, weight) => {
            ClusterSetting::Weight(successor.numbers.new_number(node), weight)
        }
        other => other,
    };
    let mut scenario = changed_scenario(session.lab(), &successor, Some(setting));
    // After any number of other rings, the first ring leads back to the run that the user has left.
    let is_ring = matches!(
        setting,
        ClusterSetting::Nodes(_) | ClusterSetting::Tokens(_) | ClusterSetting::Weight(..)
    );
    let first = session.run.stands_in_for.clone();
    let first = first.filter(|own| is_ring && own.settings.is_some() && !session.run.has_actions);
    if first.as_ref().is_some_and(|first| first.settings.as_deref() == Some(&scenario)) {
        return_to_own_run(session);
        return Ok(());
    }
    let has_commands = !session.lab().commands().is_empty() && !session.is_untouched_demo();

    // The Traffic switch starts the traffic again, so that it can also give the coordinators back.
    let has_traffic =
        std::mem::replace(&mut scenario.workload.on, has_own_traffic(&session.run.scenario));
    scenario.cluster.coordinator =
        session.choice_before_traffic().unwrap_or(scenario.cluster.coordinator);
    let is_opening = opening::is_opening_scenario(&scenario);
    let should_play = session.is_playing() && (has_traffic || !is_opening);
    let lab = Lab::open(scenario)?;
    let mut notice = vec![describe_restart(session.lab(), lab.scenario(), setting)];
    notice.extend(describe_differences(session.lab(), &lab, &successor));
    let former = FormerRun::new(session.lab(), setting);

    let own_run = first.or_else(|| {
        let settings = Some(Rc::new(changed_scenario(session.lab(), &successor, None)));
        (is_ring && has_commands).then_some(OwnRun { id: session.run.id, settings })
    });
    let layout = session.layout;
    let key = session.selection.key.clone();
    open_lab(session, lab, Origin::Own);
    session.run.stands_in_for = own_run;
    session.layout = layout;
    session.selection.set_key(key);
    if is_opening {
        session.advance_past_initial_write();
    } else if session
        .run
        .scenario
        .events
        .iter()
        .any(|event| matches!(event.command, Command::Preload { .. }))
    {
        session.run.timeline.advance_to(Instant::ZERO);
        session.dismiss_operation();
    }
    if session.lab().workload().on != has_traffic {
        session.switch_traffic(has_traffic);
        session.layout = layout;
        session.run.has_actions = false;
    }
    let command_count = session.lab().commands().len();
    session.run.former = former.map(|former| former.until_after(command_count));
    session.set_playing(should_play);
    session.notify(Notice::undoable(notice.join(" ")));
    Ok(())
}

fn changed_scenario(lab: &Lab, successor: &Successor, setting: Option<ClusterSetting>) -> Scenario {
    let mut scenario = successor.scenario.clone();
    opening::OWN_TITLE.english().clone_into(&mut scenario.title);
    label!("A cluster with the settings that you have chosen.")
        .english()
        .clone_into(&mut scenario.description);
    let mut shape = scenario.shape();
    let mut tokens = None;
    match setting {
        Some(ClusterSetting::Nodes(count)) => shape.nodes = count,
        Some(ClusterSetting::Centres(count)) => shape.centres = count,
        Some(ClusterSetting::Clients(centre)) => scenario.clients.centre = centre,
        Some(ClusterSetting::Zones(count)) => shape.zones = count,
        Some(ClusterSetting::Replicas(count)) => shape.replicas = count,
        Some(ClusterSetting::Tokens(choice)) => tokens = Some(choice),
        Some(ClusterSetting::Weight(..)) => {
            tokens = Some(TokenChoice::Random(
                random_token_count(&scenario).unwrap_or(TokenChoice::MANY),
            ));
        }
        Some(ClusterSetting::Timeout(timeout)) => {
            scenario.cluster.request_timeout = timeout;
            let twice = Duration::from_us(timeout.as_us().saturating_mul(2));
            scenario.network.client_timeout = scenario.network.client_timeout.max(twice);
        }
        None => {}
    }
    scenario.reshape(shape);
    let has_other_nodes =
        scenario.cluster.nodes != lab.scenario().cluster.nodes || !successor.numbers.is_unchanged();
    // Equal partitions and random tokens serve any nodes, but positions and replicas that were chosen by hand do not.
    let random = random_token_count(&scenario).map(TokenChoice::Random);
    let fits_any_nodes = scenario.cluster.partitions.is_some() || random.is_some();
    let needs_tokens = (has_other_nodes && !fits_any_nodes) || scenario.check().is_err();
    // Random tokens are set again, which drops the sizes of the nodes that are gone.
    if let Some(choice) = tokens.or(random).or(needs_tokens.then(|| nearest_choice(lab))) {
        let weight_of = |node| match setting {
            Some(ClusterSetting::Weight(changed, weight)) if changed == node => weight,
            _ => scenario.cluster.tokens.weight_of(node),
        };
        let weights = (0..scenario.cluster.nodes).map(NodeId).map(weight_of).collect();
        scenario.replace_tokens(match choice {
            TokenChoice::Random(count) => Tokens::weighted(count, weights),
            TokenChoice::Even => Tokens::evenly_spaced(scenario.cluster.nodes),
        });
    }
    scenario
}

/// Returns the number of tokens of a usual node, if the ring has only random ones.
fn random_token_count(scenario: &Scenario) -> Option<u16> {
    match TokenChoice::of(scenario)? {
        TokenChoice::Random(count) => Some(count),
        TokenChoice::Even => None,
    }
}

/// Says that a new run has started, and what had to change besides the chosen setting.
fn describe_restart(old: &Lab, new: &Scenario, setting: ClusterSetting) -> String {
    let Shape { nodes, replicas, .. } = new.shape();
    let quorum = old.cluster().quorum();
    let cluster = &new.cluster;
    let is_smaller = cluster.r < quorum.r() || cluster.w < quorum.w() || nodes < quorum.n();
    let asked_tokens = match setting {
        ClusterSetting::Tokens(TokenChoice::Random(count)) => Some(count),
        _ => random_token_count(old.scenario()),
    };
    if usize::from(nodes) != old.members().len() && !matches!(setting, ClusterSetting::Nodes(_)) {
        text!("A new run has started. It needs {nodes} nodes.")
    } else if cluster.levels() != old.cluster().levels()
        || (is_smaller && cluster.read_level.is_none())
    {
        text!(
            "A new run has started. It allows only N {replicas}, R {r}, W {w}.",
            r = cluster.r,
            w = cluster.w
        )
    } else if matches!(setting, ClusterSetting::Weight(..))
        && random_token_count(old.scenario()).is_none()
    {
        text!(
            "A new run has started. A larger node needs random tokens, so a usual one now has {number}.",
            number = TokenChoice::MANY
        )
    } else if let Tokens::Weighted(weighted) = &cluster.tokens
        && asked_tokens.is_some_and(|count| count > weighted.random)
    {
        text!(
            "A new run has started. A node has at most {MAX_TOKENS} tokens, so a usual one now has {number}.",
            number = weighted.random
        )
    } else {
        text!("A new run has started with your settings.").to_owned()
    }
}

/// Lists what a new run could not keep of the old one.
fn describe_differences(old: &Lab, new: &Lab, successor: &Successor) -> Vec<String> {
    let new_number = |node| successor.numbers.new_number(node);
    let mut sentences = Vec::new();
    let positions: SortedMap<_, _> =
        new.tokens().iter().map(|token| ((token.node, token.ordinal), token.position)).collect();
    let has_moved = old.tokens().iter().any(|token| {
        positions
            .get(&(new_number(token.node), token.ordinal))
            .is_some_and(|at| *at != token.position)
    });
    if has_moved {
        sentences.push(text!("Tokens have moved.").to_owned());
    }
    if let (Tokens::Weighted(_), Tokens::Placed(_)) =
        (&successor.scenario.cluster.tokens, &new.scenario().cluster.tokens)
    {
        sentences.push(text!("With evenly spaced tokens, all machines have one size.").to_owned());
    }
    let centres = old.scenario().shape().centres;
    let mut moved = old.members();
    moved.retain(|node| new_number(*node).0 % centres != node.0 % centres);
    if !moved.is_empty() && centres == new.scenario().shape().centres {
        sentences.push(count!(
            moved.len() as u64,
            "{nodes} is now in another data centre.",
            "{nodes} are now in other data centres.",
            nodes = first_few(&moved, MAX_NAMED)
        ));
    }
    if !successor.omitted_keys.is_empty() {
        let keys: Vec<String> = successor.omitted_keys.iter().map(|key| short_key(key)).collect();
        sentences.push(text!(
            "Your writes of {keys} are left out: a starting value cannot have siblings, expire, or count below zero.",
            keys = first_few(&keys, MAX_NAMED)
        ));
    }
    sentences
}

/// Returns the run's choice of tokens, or a similar one if its own positions cannot serve another number of nodes.
fn nearest_choice(lab: &Lab) -> TokenChoice {
    let has_several = lab.tokens().len() > lab.cluster().ring().nodes().len();
    let similar = if has_several { TokenChoice::Random(8) } else { TokenChoice::Even };
    TokenChoice::of(lab.scenario()).unwrap_or(similar)
}
