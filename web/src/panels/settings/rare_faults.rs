//! The rare faults of the network: duplication, reordering, random faults, and one slow or lossy link.

use std::rc::Rc;

use ringside_lab::frame::Frame;
use ringside_lab::{Command, NodeId};
use ringside_language::{count, text};
use ringside_viewer::{Snapshot, format};
use yew::prelude::*;

use crate::runtime::use_runtime;
use crate::widgets::{
    CHAOS, Choice, DetentSlider, LINK_DELAY, MESSAGE_FAULT_SHARE, Select, duration,
};

#[derive(PartialEq, Properties)]
pub(super) struct RareFaultsProps {
    pub(super) snapshot: Rc<Snapshot>,
}

#[component]
pub(super) fn RareFaults(RareFaultsProps { snapshot }: &RareFaultsProps) -> Html {
    let runtime = use_runtime();
    let send = Callback::from(move |command: Command| runtime.send(command));
    let frame = &snapshot.frame;
    html! {
        <>
            <DetentSlider label={text!("Duplication")} scale={&MESSAGE_FAULT_SHARE} value={frame.duplication} on_set={send.reform(Command::Duplication)} />
            <DetentSlider label={text!("Reordering")} scale={&MESSAGE_FAULT_SHARE} value={frame.reordering} on_set={send.reform(Command::Reordering)} />
            <DetentSlider label={text!("Chaos")} scale={&CHAOS} value={frame.chaos} described_by="chaos-text" on_set={send.reform(Command::Chaos)} />
            <p class="sentence" id="chaos-text">{ describe_chaos(frame) }</p>
            <LinkFaults snapshot={snapshot.clone()} />
        </>
    }
}

/// Sliders that make one direction of a link slow or lossy. Heal restores it.
#[component]
fn LinkFaults(RareFaultsProps { snapshot }: &RareFaultsProps) -> Html {
    let runtime = use_runtime();
    let send = Callback::from(move |command: Command| runtime.send(command));
    let sender = use_state(|| None);
    let receiver = use_state(|| None);
    let members = &snapshot.members;
    let choose = |chosen: Option<NodeId>, nodes: &[NodeId]| {
        chosen.filter(|node| nodes.contains(node)).or(nodes.first().copied())
    };
    let from = choose(*sender, members);
    let others: Vec<NodeId> = members.iter().copied().filter(|node| Some(*node) != from).collect();
    let (Some(from), Some(to)) = (from, choose(*receiver, &others)) else { return Html::default() };
    let select = |label: &'static str,
                  nodes: &[NodeId],
                  node: NodeId,
                  state: &UseStateHandle<Option<NodeId>>| {
        let choices: Vec<Choice> =
            nodes.iter().map(|node| Choice::new(node.0.to_string(), node.to_string())).collect();
        let on_choose =
            state.setter().to_callback().reform(|number: String| number.parse().ok().map(NodeId));
        html! { <Select {label} {choices} value={node.0.to_string()} {on_choose} /> }
    };
    let frame = &snapshot.frame;
    let impairment = frame.impairments.iter().find(|(link, _)| *link == (from, to));
    let impairment = impairment.map_or_default(|(_, impairment)| *impairment);
    let own_loss = frame.link_losses.iter().find(|(link, _)| *link == (from, to));
    let usual_loss = own_loss.map_or(frame.loss, |(_, loss)| *loss);
    let set_loss = move |share: f64| Command::LossyLink {
        from,
        to,
        share: (share.to_bits() != usual_loss.to_bits()).then_some(share),
    };
    html! {
        <section class="one-link" aria-label={text!("One direction of a link")}>
            <h3>{ text!("One direction of a link") }</h3>
            { select(text!("From"), members, from, &sender) }
            { select(text!("To"), &others, to, &receiver) }
            <DetentSlider label={text!("Slower by")} scale={&LINK_DELAY} value={impairment.slower.as_ms()}
                on_set={send.reform(move |ms| Command::SlowLink { from, to, by: duration(ms) })} />
            <DetentSlider label={text!("Loses")} scale={&MESSAGE_FAULT_SHARE} value={impairment.loss.unwrap_or(usual_loss)}
                on_set={send.reform(set_loss)} />
        </section>
    }
}

/// Describes what chaos does at its current level.
fn describe_chaos(frame: &Frame) -> String {
    let what = text!(
        "It crashes, pauses and slows nodes, cuts and clogs links, and loses and duplicates messages"
    );
    match frame.mean_fault_interval {
        None => text!("Above zero, chaos causes random faults. {what}. Zero ends its faults."),
        Some(gap) => text!(
            "A fault strikes about every {gap}, and ends by itself. Active now: {faults}. {what}.",
            gap = format::configured_duration(gap),
            faults = count!(frame.active_random_faults as u64, "# fault", "# faults"),
        ),
    }
}
