//! The field for the name with which a student signs what they hand in.

use ringside_language::text;
use ringside_viewer::runs::navigation::RunMessage;
use yew::prelude::*;

use crate::browser::styles;
use crate::runtime::Runtime;
use crate::shell::controls::TextField;

/// The most characters of a name. They suffice for the names of a group.
const MAX_NAME_LENGTH: usize = 120;

/// Renders the field, which stands on each screen with a button that hands in.
pub(super) fn name_field(runtime: &Runtime) -> Html {
    styles::add(include_str!("../../../static/styles/name-field.css"));
    let text = runtime.model().own_name.clone();
    let runtime = runtime.clone();
    let on_text = move |name| runtime.send(RunMessage::SetStudent(name));
    html! {
        <div class="name-field">
            <TextField label={text!("Your name")} {text} max_length={MAX_NAME_LENGTH} placeholder={text!("optional")} {on_text} />
        </div>
    }
}
