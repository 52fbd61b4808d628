//! The result of model checking in a sentence, and the scope of a "never".

use std::rc::Rc;

use ringside_lab::model_checking::{ModelCheckResult, Question, Scope};
use ringside_language::text;
use ringside_viewer::modes::puzzle::PuzzleMessage;
use ringside_viewer::runs::navigation::RunMessage;
use yew::prelude::*;

use crate::runtime::use_runtime;

/// The question of a [`Proof`].
#[derive(PartialEq, Properties)]
pub(crate) struct ProofProps {
    /// The answer, or `None` if there is none yet.
    pub(crate) answer: Option<Rc<ModelCheckResult>>,
    pub(crate) question: Question,
    /// Whether the sentence stands under one that says what can happen, and only adds what that rests on. "Show me"
    /// then plays the run on the board of the puzzles.
    #[prop_or_default]
    pub(crate) is_brief: bool,
    /// Whether the run is in a state that model checking does not cover.
    #[prop_or_default]
    pub(crate) is_excepted: bool,
}

/// The answer to a question, with the way to the shortest run if there is one.
#[component]
pub(crate) fn Proof(ProofProps { answer, question, is_brief, is_excepted }: &ProofProps) -> Html {
    let runtime = use_runtime();
    let question = *question;
    let operations = question.describe_operations();
    match answer.as_deref() {
        Some(ModelCheckResult::Never { .. }) if *is_brief && *is_excepted => Html::default(),
        Some(ModelCheckResult::Never { scope, .. }) if *is_brief => {
            let parts = scope
                .sections()
                .map(|(heading, clauses)| format!("{heading}: {}", clauses.join("; ")));
            html! { <span title={parts.join("\n")}>{ text!("Model checked for {operations}, without faults.") }</span> }
        }
        Some(never @ ModelCheckResult::Never { scope, .. }) => html! {
            <>
                { text!("Without faults, the guarantee holds in every interleaving of {operations}.") }{ " " }{ never.describe() }
                if *is_excepted { { " " }{ text!("This run is outside the checked scope.") } }
                { scope_details(text!("What was checked"), scope) }
            </>
        },
        Some(possible @ ModelCheckResult::Possible { run, .. }) => {
            let on_show = if *is_brief {
                runtime.send_callback(PuzzleMessage::ShowMe(question))
            } else {
                runtime
                    .send_callback(RunMessage::OpenShortestRun(question, Rc::new((**run).clone())))
            };
            html! {
                <>
                    if !*is_brief { { text!("It can break.") }{ " " } }
                    { possible.describe() }{ " " }
                    <button type="button" class="link" aria-label={text!("Show me: {what}", what = question.describe())}
                        onclick={on_show}>{ text!("Show me") }</button>
                </>
            }
        }
        Some(open) => open.describe().into(),
        None => Html::default(),
    }
}

/// Renders the scope of a "never" as a list that opens on demand.
pub(crate) fn scope_details(summary: &str, scope: &Scope) -> Html {
    let part = |(heading, clauses): (&'static str, &[String])| {
        html! { <><dt>{ heading }</dt><dd>{ clauses.join("; ") }</dd></> }
    };
    html! {
        <details class="proof-scope">
            <summary>{ summary }</summary>
            <dl>{ for scope.sections().map(part) }</dl>
        </details>
    }
}
