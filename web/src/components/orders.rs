//! What the search through all orders of messages has found, in a sentence.

use ringside_lab::orders::{Answer, Question, Setting};
use ringside_language::text;
use yew::prelude::*;

use crate::engine::{use_orders, use_run};

/// The question of a [`Proof`].
#[derive(PartialEq, Properties)]
pub(crate) struct Props {
    /// The setting, or `None` if its orders are not tried.
    pub(crate) setting: Option<Setting>,
    pub(crate) question: Question,
    /// Whether the sentence stands under one that says what can happen, and only adds what that rests on.
    #[prop_or_default]
    pub(crate) is_brief: bool,
    /// Whether "never" is left unsaid, because the run is in a state that is not among those tried.
    #[prop_or_default]
    pub(crate) is_excepted: bool,
}

/// The answer to a question, with the way to the shortest run if there is one.
#[component]
pub(crate) fn Proof(Props { setting, question, is_brief, is_excepted }: &Props) -> Html {
    let (engine, question) = (use_run(), *question);
    let answer = use_orders(vec![setting.clone().map(|it| (it, question))]).pop().flatten();
    let operations = question.operation_words();
    match answer {
        Some(Answer::Never { .. }) if *is_excepted => Html::default(),
        Some(never @ Answer::Never { .. }) if *is_brief => {
            html! { <span title={text!("Every order of {operations}, without faults")}>{ never.words() }</span> }
        }
        Some(never @ Answer::Never { .. }) => {
            html! { <>{ text!("Without faults it holds in every order of {operations}.") }{ " " }{ never.words() }</> }
        }
        Some(ref possible @ Answer::Possible { ref run, .. }) => {
            let run = run.clone();
            html! {
                <>
                    if !*is_brief { { text!("It can break.") }{ " " } }
                    { possible.words() }{ " " }
                    <button type="button" class="link" aria-label={text!("Show me: {what}", what = question.words())}
                        onclick={engine.on(move |engine| engine.show_shortest(question, &run))}>{ text!("Show me") }</button>
                </>
            }
        }
        Some(open) => open.words().into(),
        None => Html::default(),
    }
}
