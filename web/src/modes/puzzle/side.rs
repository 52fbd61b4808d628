//! The cards beside the board: the goals, the settings and the buttons.

use ringside_lab::NodeId;
use ringside_lab::model_checking::Standing;
use ringside_language::text;
use ringside_teaching::puzzle::{Brief, Design};
use ringside_viewer::modes::puzzle::{Action, PuzzleMessage, Table};
use yew::prelude::*;

use crate::modes::name_field::name_field;
use crate::panels::guarantees::model_checking::scope_details;
use crate::runtime::Runtime;
use crate::widgets::Stepper;

pub(super) fn side(runtime: &Runtime, table: &Table) -> Html {
    let [n, r, w] = table.quorum;
    let is_picking = table.claims.len() > 1;
    html! {
        <div class="puzzle-side">
            <section class="card puzzle-goals">
                <h2>{ &table.role.headline }</h2>
                <p class="puzzle-rule">{ &table.role.detail }</p>
                if !table.goals.is_empty() {
                    <ul>{ for table.goals.iter().map(goal) }</ul>
                }
                if table.design.is_none() {
                    <p class="puzzle-quorum">
                        <span><b>{ format!("N = {n}") }</b>{ " " }{ text!("replicas") }</span>{ " " }
                        <span><b>{ format!("R = {r}") }</b>{ " " }{ text!("must answer a read") }</span>{ " " }
                        <span><b>{ format!("W = {w}") }</b>{ " " }{ text!("must store a write") }</span>
                    </p>
                }
                <>{ for table.facts.iter().map(|fact| html! { <p class="puzzle-fact">{ fact }</p> }) }</>
            </section>
            <section class="card puzzle-controls" aria-label={text!("Controls")}>
                { table.design.map(|(brief, design)| design_controls(runtime, brief, design)) }
                if table.design.is_none() {
                    <p class="puzzle-sizes" aria-hidden="true">{ format!("N = {n}, R = {r}, W = {w}") }</p>
                }
                <p class="puzzle-status" role={table.is_solved.then_some("status")}>{ &table.status }</p>
                { table.overlap.as_ref().map(|quorums| overlap(n, quorums)) }
                { buttons(runtime, "puzzle-faults".into(), &table.faults) }
                { buttons(runtime, "puzzle-actions".into(), &table.actions) }
                if table.actions.iter().any(Action::hands_in) { { name_field(runtime) } }
                { buttons(runtime, classes!("puzzle-claims", is_picking.then_some("is-open")), &table.claims) }
                { table.scope.as_ref().map(|scope| scope_details(text!("What was checked"), scope)) }
            </section>
        </div>
    }
}

fn goal((sentence, standing): &(String, Standing)) -> Html {
    let (class, mark, spoken) = match standing {
        Standing::Open => ("is-open", "○", text!("Open:" in "goal")),
        Standing::Won => ("is-met", "✓", text!("Met:" in "goal")),
        Standing::Lost => ("is-missed", "✗", text!("Missed:" in "goal")),
    };
    html! {
        <li {class}>
            <span aria-hidden="true">{ mark }</span><span class="visually-hidden">{ spoken }{ " " }</span>{ sentence }
        </li>
    }
}

/// Renders a row of buttons. A button that is replaced by another gets a new element, so that a second press of Enter
/// does not hit the wrong one.
fn buttons(runtime: &Runtime, class: Classes, actions: &[Action]) -> Html {
    let button = |(index, action): (usize, &Action)| {
        let class =
            classes!(action.is_primary.then_some("primary"), action.is_lit.then_some("is-lit"));
        let onclick = action.message.clone().map(|message| runtime.send_callback(message));
        html! {
            <button key={format!("{index} {}", actions.len())} type="button" data-repeats="" {class} disabled={onclick.is_none()} {onclick}>{ &action.label }</button>
        }
    };
    html! { <div {class}>{ for actions.iter().enumerate().map(button) }</div> }
}

fn design_controls(runtime: &Runtime, brief: &Brief, design: Design) -> Html {
    let set = |change: fn(Design, u16) -> Design| {
        let runtime = runtime.clone();
        Callback::from(move |size| runtime.send(PuzzleMessage::SetDesign(change(design, size))))
    };
    let fixed_r = (!brief.can_change_r)
        .then(|| AttrValue::from(text!("This level does not let you change R.")));
    let switched = Design { is_switched_on: !design.is_switched_on, ..design };
    html! {
        <div class="steppers">
            <Stepper name="R" meaning={text!("must answer a read")} value={design.r} most={brief.n} fixed={fixed_r}
                on_set={set(|design, r| Design { r, ..design })} />
            <Stepper name="W" meaning={text!("must store a write")} value={design.w} most={brief.n}
                on_set={set(|design, w| Design { w, ..design })} />
            if let Some(switch) = brief.switch {
                <button type="button" class="switch" role="switch" aria-checked={design.is_switched_on.to_string()}
                    onclick={runtime.send_callback(PuzzleMessage::SetDesign(switched))}>
                    <span class="switch-track"><span class="switch-thumb" /></span>
                    { switch.label() }
                </button>
            }
        </div>
    }
}

/// Renders two quorums that lie as far apart as they can, and still share a replica.
fn overlap(
    n: u16,
    [(first_name, first_size), (second_name, second_size)]: &[(String, u16); 2],
) -> Html {
    let second_start = n - second_size;
    let bar = |name: &String, start: u16, size: u16| {
        html! { <span class="overlap-quorum" style={format!("grid-column:{} / span {size}", start + 1)}>{ name }</span> }
    };
    let replica = |index: u16| {
        let is_shared = (second_start..*first_size).contains(&index);
        html! { <b class={classes!(is_shared.then_some("is-shared"))} style={format!("grid-area:2 / {}", index + 1)}>{ NodeId(index).to_string() }</b> }
    };
    html! {
        <figure class="overlap">
            <div>
                { bar(first_name, 0, *first_size) }
                <>{ for (0..n).map(replica) }</>
                { bar(second_name, second_start, *second_size) }
            </div>
            <figcaption>{ text!("However you choose them, the two quorums share a replica.") }</figcaption>
        </figure>
    }
}
