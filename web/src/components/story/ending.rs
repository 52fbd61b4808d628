//! The end of a story: the rules to remember, and one thing to try.

use ringside_lab::story::Story;
use ringside_language::{text, translated};
use yew::prelude::*;

/// Renders the end of a story, which is hidden before. It has the room of the captions, so that the bar does not grow.
pub(super) fn ending(story: &Story, is_shown: bool) -> Html {
    html! {
        <div class={classes!("story-ending", (!is_shown).then_some("is-away"))}>
            <div>
                <h2>{ text!("To remember") }</h2>
                <ul>{ for story.rules.iter().map(|rule| html! { <li>{ translated(rule) }{ " " }</li> }) }</ul>
            </div>
            <div>
                <h2>{ text!("To try") }</h2>
                <p>{ translated(&story.suggestion) }</p>
            </div>
        </div>
    }
}

/// Returns the end of a story as one text, for the announcement.
pub(super) fn spoken(story: &Story) -> String {
    let rules: Vec<&str> = story.rules.iter().map(|rule| translated(rule)).collect();
    text!(
        "The end. To remember: {rules} To try: {suggestion}",
        rules = rules.join(" "),
        suggestion = translated(&story.suggestion)
    )
}
