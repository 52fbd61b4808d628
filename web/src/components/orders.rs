//! What the search through all orders of messages has found, in a sentence.

use std::rc::Rc;

use ringside_lab::orders::{Answer, Question};
use ringside_language::text;
use ringside_viewer::features::navigation::RunMessage;
use yew::prelude::*;

use crate::runtime::use_runtime;

/// The question of a [`Proof`].
#[derive(PartialEq, Properties)]
pub(crate) struct Props {
    /// The answer, or `None` if there is none yet.
    pub(crate) answer: Option<Rc<Answer>>,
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
pub(crate) fn Proof(Props { answer, question, is_brief, is_excepted }: &Props) -> Html {
    let (runtime, question) = (use_runtime(), *question);
    let operations = question.operation_words();
    match answer.as_deref() {
        Some(Answer::Never { .. }) if *is_excepted => Html::default(),
        Some(never @ Answer::Never { .. }) if *is_brief => {
            html! { <span title={text!("Every order of {operations}, without faults")}>{ never.words() }</span> }
        }
        Some(never @ Answer::Never { .. }) => {
            html! { <>{ text!("Without faults it holds in every order of {operations}.") }{ " " }{ never.words() }</> }
        }
        Some(possible @ Answer::Possible { run, .. }) => {
            let on_show =
                runtime.sends(RunMessage::OpenShortest(question, Rc::new((**run).clone())));
            html! {
                <>
                    if !*is_brief { { text!("It can break.") }{ " " } }
                    { possible.words() }{ " " }
                    <button type="button" class="link" aria-label={text!("Show me: {what}", what = question.words())}
                        onclick={on_show}>{ text!("Show me") }</button>
                </>
            }
        }
        Some(open) => open.words().into(),
        None => Html::default(),
    }
}
