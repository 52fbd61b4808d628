//! The list "Virtual nodes" and the number of nodes. Each opens the same cluster with another ring.

use ringside_lab::scenario::Tokens;
use ringside_lab::story::opening;
use ringside_lab::{Duration, Lab, Scenario};

use super::{open_scenario, open_with_undo, return_to_previous_run};
use crate::session::Session;
use crate::state::history::Origin;
use crate::state::tokens::TokenChoice;

pub(super) fn set_virtual_nodes(session: &mut Session, choice: TokenChoice) {
    session.complete_seek();
    let scenario = present_scenario(session.lab());
    open_with_tokens(session, scenario, choice);
}

pub(super) fn set_node_count(session: &mut Session, count: u16) {
    session.complete_seek();
    let mut scenario = present_scenario(session.lab());
    // Later events were written for the old number of nodes.
    scenario.events.retain(|event| event.at == Duration::ZERO);
    scenario.names.nodes.clear();
    let cluster = &mut scenario.cluster;
    cluster.nodes = count;
    cluster.n = cluster.n.min(count);
    cluster.r = cluster.r.min(count);
    cluster.w = cluster.w.min(count);
    open_with_tokens(session, scenario, nearest_choice(session.lab()));
}

fn open_with_tokens(session: &mut Session, mut scenario: Scenario, choice: TokenChoice) {
    replace_tokens(&mut scenario, choice);
    let is_opening = opening::is_opening_scenario(&scenario);
    let layout = session.layout;
    let key = session.selection.key.clone();
    let should_play = session.is_playing() && !is_opening;
    // After any number of other rings, Undo and the first ring lead back to the run that the user has left.
    let first = session
        .url_state
        .previous
        .take_if(|previous| session.run.is_other_ring && previous.is_undoable);
    let was_opened = if let Some(mut first) = first {
        let first_lab = first.run.timeline.lab();
        if present_scenario(first_lab).cluster.nodes == scenario.cluster.nodes
            && TokenChoice::of(first_lab.scenario()) == Some(choice)
        {
            session.url_state.previous = Some(first);
            return return_to_previous_run(session);
        }
        let was_opened = open_scenario(session, scenario, Origin::Own);
        first.is_reachable_by_back &= !was_opened;
        session.url_state.previous = Some(first);
        session.run.is_other_ring = true;
        session.set_playing(should_play);
        was_opened
    } else {
        let has_actions = !session.lab().commands().is_empty() && !session.is_untouched_demo();
        let was_opened = open_with_undo(session, scenario, Origin::Own, should_play);
        session.run.is_other_ring = was_opened && has_actions;
        was_opened
    };
    if was_opened {
        session.layout = layout;
        session.selection.set_key(key);
        if is_opening {
            session.advance_past_initial_write();
        }
    }
}

/// Returns the run's choice of tokens, or a similar one if its own positions cannot serve another number of nodes.
fn nearest_choice(lab: &Lab) -> TokenChoice {
    let has_several = lab.tokens().len() > lab.cluster().ring().nodes().len();
    let similar = if has_several { TokenChoice::Random(8) } else { TokenChoice::Even };
    TokenChoice::of(lab.scenario()).unwrap_or(similar)
}

/// Returns the run's scenario with the present nodes and settings.
fn present_scenario(lab: &Lab) -> Scenario {
    // A story or a typed example would name the wrong replicas.
    let mut scenario = Scenario { story: None, example: None, ..lab.scenario().clone() };
    let cluster = &mut scenario.cluster;
    // The nodes and settings that the user has chosen stay, unless later events of the scenario rely on the first ones.
    if cluster.placement.is_none() && scenario.events.iter().all(|event| event.at == Duration::ZERO)
    {
        let quorum = lab.cluster().quorum();
        cluster.nodes = cluster.nodes.max(lab.members().len() as u16).max(quorum.n());
        cluster.n = quorum.n();
        cluster.r = quorum.r();
        cluster.w = quorum.w();
        scenario.store = lab.cluster().settings().clone();
    }
    scenario
}

fn replace_tokens(scenario: &mut Scenario, choice: TokenChoice) {
    let cluster = &mut scenario.cluster;
    cluster.partitions = None;
    cluster.tokens = match choice {
        TokenChoice::Random(count) => Tokens::Random(count),
        TokenChoice::Even => Tokens::evenly_spaced(cluster.nodes),
    };
    // Positions and replicas that were chosen by hand belong to the old tokens.
    scenario.keys.retain_mut(|key| {
        key.at = None;
        key.on.clear();
        key.data_type.is_some()
    });
}
