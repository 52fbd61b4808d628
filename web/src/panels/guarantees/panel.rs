//! The list of invariants, each with what the run has shown of it.

use std::rc::Rc;

use ringside_lab::Quorum;
use ringside_lab::guarantees::{Finding, InvariantStatus, Outcome};
use ringside_lab::guarantees::{ReadGuarantee, Strength};
use ringside_lab::model_checking::Question;
use ringside_language::text;
use ringside_viewer::panels::find::FindMessage;
use ringside_viewer::panels::guarantees::ModelCheckResults;
use ringside_viewer::state::layout::SidePanel;
use ringside_viewer::state::view::ViewKind;
use ringside_viewer::{LayoutMessage, SelectionMessage, TimeMessage, format};
use yew::prelude::*;

use crate::panels::guarantees::model_checking::Proof;
use crate::runtime::{Runtime, use_runtime};
use crate::widgets::{Icon, Panel, client_text, icon, manual_link};

/// The props of `InvariantsPanel`.
#[derive(PartialEq, Properties)]
pub(crate) struct InvariantsPanelProps {
    /// The invariants at the moment shown, or `None` before the first list.
    pub(crate) list: Option<Rc<Vec<InvariantStatus>>>,
    /// The selected key.
    pub(crate) selected: String,
    /// The results of model checking.
    pub(crate) proofs: Rc<ModelCheckResults>,
    /// The N, R and W in force.
    pub(crate) quorum: Quorum,
    /// The guarantee that reads have now.
    pub(crate) guarantee: ReadGuarantee,
}

/// The guarantees of this configuration, and whether they have held up to the shown time, both for all keys and for the
/// selected key.
#[component]
pub(crate) fn InvariantsPanel(props: &InvariantsPanelProps) -> Html {
    let runtime = use_runtime();
    let list = props.list.as_deref().map_or(&[][..], Vec::as_slice);
    let (of_key, of_all): (Vec<_>, Vec<_>) =
        list.iter().partition(|status| status.invariant.is_per_key());
    let on_find = runtime.send_callback(FindMessage::Open(None));
    html! {
        <Panel name="invariants" title={SidePanel::Guarantees.title()}>
            <div class="invariants-body">
                <p>
                    <b>{ props.guarantee.describe_simply() }</b>{ " " }
                    <Proof answer={props.proofs.get(props.quorum, Question::StaleRead).cloned()} question={Question::StaleRead}
                        is_brief=true is_excepted={props.guarantee.strength() != Strength::Kept} />
                </p>
                if props.quorum.overlap() > 0 {
                    { exceptions() }
                }
                <h3>{ text!("All keys, up to now") }</h3>
                <ul aria-label={text!("Guarantees for all keys")}>
                    { for of_all.into_iter().map(|status| row(&runtime, status, props)) }
                </ul>
                if of_key.is_empty() {
                    <p class="invariants-note">{ no_key(&props.selected) }</p>
                } else {
                    <h3>{ text!("Key “") }{ client_text(&props.selected) }{ text!("”") }</h3>
                    <ul aria-label={text!("Guarantees for the selected key")}>
                        { for of_key.into_iter().map(|status| row(&runtime, status, props)) }
                    </ul>
                }
                <button type="button" class="invariants-find" aria-haspopup="dialog" onclick={on_find}>
                    { text!("Find a run in which…") }
                </button>
            </div>
        </Panel>
    }
}

/// Lists the limits of "Every read sees the last write", the guarantee whose link opens this panel.
fn exceptions() -> Html {
    let cases = [
        text!("the quorum is sloppy, and fallbacks vote"),
        text!("a write used other quorum sizes, or a disk was lost"),
        text!("nodes disagree about who is in the ring"),
        text!("clocks are wrong, and they order or expire values"),
        text!("a tombstone is dropped before every replica has it"),
    ];
    html! {
        <>
            <h3>{ text!("With R + W > N, a read sees the last acknowledged write, except when:") }</h3>
            <ul class="invariants-exceptions">{ for cases.into_iter().map(|case| html! { <li>{ case }</li> }) }</ul>
        </>
    }
}

fn no_key(selected: &str) -> &'static str {
    if selected.is_empty() {
        return text!("Select a key to check its history too.");
    }
    text!("The selected key’s history is checked once a client has used the key.")
}

fn row(runtime: &Runtime, status: &InvariantStatus, props: &InvariantsPanelProps) -> Html {
    let invariant = status.invariant;
    let (class, picture, sign) = match status.outcome() {
        Outcome::Kept => ("is-fine", Icon::Fine, text!("guaranteed, and held")),
        Outcome::Broken => ("is-page", Icon::SevereAlert, text!("broken")),
        Outcome::HeldWithoutGuarantee => {
            ("is-unknown", Icon::HeldWithoutGuarantee, text!("not guaranteed here"))
        }
        Outcome::Undecided => ("is-warning", Icon::Unknown, text!("undecided")),
    };
    html! {
        <li key={invariant.id()} class="invariant">
            <span class={classes!("invariant-sign", class)}>{ icon(picture) }</span>
            // Only a broken guarantee is unfolded at first.
            <details open={status.outcome() == Outcome::Broken}>
                <summary><b>{ invariant.name() }</b>{ " " }<small>{ sign }</small></summary>
                <p class="invariant-reason">{ invariant.meaning() }</p>
                <p>{ finding(runtime, status) }</p>
                if status.outcome() != Outcome::Kept {
                    <p class="invariant-reason">{ status.describe_guarantee() }</p>
                    if status.is_bug() { { manual_link("about.html#source-and-bug-reports", text!("How to report a bug")) } }
                }
                if let Some(question) = Question::of_invariant(invariant) {
                    <div class="invariant-reason">
                        <Proof answer={props.proofs.get(props.quorum, question).cloned()} {question}
                            is_excepted={status.outcome() == Outcome::Broken} />
                    </div>
                }
                if invariant.violation_trigger().is_some() && status.finding == Finding::Holds {
                    <button type="button" class="link-button" aria-haspopup="dialog"
                        aria-label={text!("Find a run that breaks it: {name}", name = invariant.name())}
                        onclick={runtime.send_callback(FindMessage::Open(Some(invariant)))}>
                        { text!("Find a run that breaks it") }
                    </button>
                }
            </details>
        </li>
    }
}

/// Renders what the run has shown; evidence is a button that leads to it.
fn finding(runtime: &Runtime, status: &InvariantStatus) -> Html {
    let runtime = runtime.clone();
    let invariant = status.invariant;
    match status.finding.clone() {
        Finding::Broken(evidence) => {
            let at = text!("First broken at {moment}", moment = format::moment(evidence.at));
            let why = evidence.why.clone();
            let on_click =
                runtime.send_callback(TimeMessage::ToEvidence(invariant, evidence.clone()));
            html! {
                <>
                    <button type="button" class="link-button" title={text!("Go there, and see why")} onclick={on_click}>
                        { at }
                    </button>
                    { ": " }{ why }
                </>
            }
        }
        Finding::Differs { key, .. } => {
            let on_click = Callback::from(move |_: MouseEvent| {
                runtime.send(SelectionMessage::SetKey(key.clone()));
                runtime.send(LayoutMessage::ShowView(ViewKind::Versions));
            });
            html! {
                <button type="button" class="link-button" title={text!("See the versions on each replica")}
                    onclick={on_click}>
                    { status.describe_finding() }
                </button>
            }
        }
        Finding::Holds | Finding::Unknown(_) => html! { status.describe_finding() },
    }
}
