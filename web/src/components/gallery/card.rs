//! A card of the gallery.

use ringside_language::translated;
use ringside_teaching::gallery::Card;
use yew::prelude::*;

use crate::browser::address::with_fragment;
use crate::parts::file_address;
use crate::state::view_params::ViewParams;

/// Renders a card: its picture, the title of the scenario as a link to it, and one sentence. `on_follow` is called when
/// the link is followed on this page.
pub(super) fn card(card: &Card, on_follow: &Callback<()>) -> Html {
    let Card { scenario, shows, .. } = card;
    // A test ensures that each card has a scenario.
    let built_in = card.built_in().and_then(|it| it.scenario().ok());
    let Some(title) = built_in.map(|it| it.title) else { return Html::default() };
    let params = ViewParams { scenario: Some(scenario.clone()), ..ViewParams::default() };
    let address = with_fragment(&params.behind(""));
    let picture = format!("gallery/{scenario}.svg");
    let picture = file_address(&picture).unwrap_or(picture);
    let on_click = on_follow.reform(|_: MouseEvent| ());
    html! {
        <li key={scenario.clone()} class="gallery-card">
            // The sentence says what the picture shows.
            <img src={picture} width="320" height="216" alt="" loading="lazy" />
            <h4><a href={address} onclick={on_click}>{ translated(&title) }</a></h4>
            <p>{ translated(shows) }</p>
        </li>
    }
}
