//! The keyboard focus follows the lesson, from each button to the next.

use yew::prelude::*;

use crate::widgets::{focus, is_focus_lost};

#[derive(PartialEq, Properties)]
pub(super) struct FocusFollowerProps {
    /// A text that changes with each place in the lesson.
    pub(super) place: String,
    /// Whether the news at this place is in the caption and the picture, and not in the lesson's card.
    pub(super) begins_at_top: bool,
}

/// Focuses the way on at each new place, unless the user is busy outside the lesson.
#[component]
pub(super) fn FocusFollower(
    FocusFollowerProps { place, begins_at_top }: &FocusFollowerProps,
) -> Html {
    use_effect_with((place.clone(), *begins_at_top), |(_, begins_at_top)| {
        let document = gloo::utils::document();
        let may_move = document
            .active_element()
            .is_none_or(|focused| is_focus_lost() || focused.matches(".lesson *") == Ok(true));
        let targets = [
            ".lesson-buttons .primary:enabled",
            "#lesson-next:enabled",
            "#lesson-question",
            "#lesson-file button",
        ];
        let target = targets.into_iter().find_map(|target| document.query_selector(target).ok()?);
        focus(target.filter(|_| may_move));
        if may_move && *begins_at_top {
            gloo::utils::document_element().set_scroll_top(0);
        }
    });
    Html::default()
}
