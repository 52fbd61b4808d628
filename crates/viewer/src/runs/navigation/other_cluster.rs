//! Changes of the cluster that need a new run. That run keeps all other settings.

use std::rc::Rc;

use ringside_lab::present::{has_own_traffic, present_scenario};
use ringside_lab::scenario::{Shape, Tokens};
use ringside_lab::story::opening;
use ringside_lab::{Duration, Lab, Scenario, ScenarioError};
use ringside_language::{label, text};

use super::{open_lab, return_to_own_run};
use crate::session::{OwnRun, Session};
use crate::state::former_run::{ClusterSetting, FormerRun};
use crate::state::history::Origin;
use crate::state::notice::Notice;
use crate::state::tokens::TokenChoice;

/// Starts a new run with the present settings and one change.
///
/// # Errors
///
/// Fails if no such cluster is possible. The run stays then.
pub(crate) fn restart_with(
    session: &mut Session,
    setting: ClusterSetting,
) -> Result<(), ScenarioError> {
    session.catch_up();
    let mut scenario = changed_scenario(session.lab(), Some(setting));
    // After any number of other rings, Undo and the first ring lead back to the run that the user has left.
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
    let notice = describe_restart(session.lab(), &scenario, setting);

    // The Traffic switch starts the traffic again, so that it can also give the coordinators back.
    let has_traffic =
        std::mem::replace(&mut scenario.workload.on, has_own_traffic(&session.run.scenario));
    scenario.cluster.coordinator =
        session.choice_before_traffic().unwrap_or(scenario.cluster.coordinator);
    let is_opening = opening::is_opening_scenario(&scenario);
    let should_play = session.is_playing() && (has_traffic || !is_opening);
    let lab = Lab::open(scenario)?;
    let former = FormerRun::new(session.lab(), setting);

    if first.is_some() {
        session.undo.skip_entry();
    }
    let own_run = first.or_else(|| {
        let settings = Some(Rc::new(changed_scenario(session.lab(), None)));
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
    }
    if session.lab().workload().on != has_traffic {
        session.switch_traffic(has_traffic);
        session.layout.ring_picture = layout.ring_picture;
        session.run.has_actions = false;
    }
    let command_count = session.lab().commands().len();
    session.run.former = former.map(|former| former.until_after(command_count));
    session.set_playing(should_play);
    session.notify(Notice::undoable(notice));
    Ok(())
}

fn changed_scenario(lab: &Lab, setting: Option<ClusterSetting>) -> Scenario {
    let mut scenario = present_scenario(lab);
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
        Some(ClusterSetting::Weight(node, weight)) => {
            let random = random_token_count(&scenario).unwrap_or(TokenChoice::MANY);
            scenario.replace_tokens(scenario.cluster.tokens.with_weight(random, node, weight));
        }
        Some(ClusterSetting::Timeout(timeout)) => {
            scenario.cluster.request_timeout = timeout;
            let twice = Duration::from_us(timeout.as_us().saturating_mul(2));
            scenario.network.client_timeout = scenario.network.client_timeout.max(twice);
        }
        None => {}
    }
    scenario.reshape(shape);
    let has_other_nodes = scenario.cluster.nodes != lab.scenario().cluster.nodes;
    if has_other_nodes {
        scenario.names.nodes.clear();
    }
    // Equal partitions and random tokens serve any number of nodes, but positions and replicas that were chosen by hand do not.
    let fits_any_nodes =
        scenario.cluster.partitions.is_some() || random_token_count(&scenario).is_some();
    let needs_tokens = (has_other_nodes && !fits_any_nodes) || scenario.check().is_err();
    if let Some(choice) = tokens.or(needs_tokens.then(|| nearest_choice(lab))) {
        scenario.replace_tokens(match choice {
            TokenChoice::Random(count) => Tokens::Random(count),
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
    } else {
        text!("A new run has started with your settings.").to_owned()
    }
}

/// Returns the run's choice of tokens, or a similar one if its own positions cannot serve another number of nodes.
fn nearest_choice(lab: &Lab) -> TokenChoice {
    let has_several = lab.tokens().len() > lab.cluster().ring().nodes().len();
    let similar = if has_several { TokenChoice::Random(8) } else { TokenChoice::Even };
    TokenChoice::of(lab.scenario()).unwrap_or(similar)
}
