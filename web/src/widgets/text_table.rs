//! A table of plain text.

use yew::prelude::*;

/// The most bytes of a cell that is kept on one line, such as a number with its unit.
const SHORT: usize = 12;

/// Renders a table under a title. The first cell of each row is its head. The table scrolls sideways if it has to.
pub(crate) fn text_table(title: &str, heads: &[&str], rows: Vec<Vec<String>>) -> Html {
    let row = |cells: Vec<String>| {
        let mut cells = cells.into_iter();
        html! {
            <tr>
                <th scope="row">{ cells.next() }</th>
                { for cells.map(|cell| html! { <td class={(cell.len() <= SHORT).then_some("is-short")}>{ cell }</td> }) }
            </tr>
        }
    };
    html! {
        <div class="view-table" tabindex="0" role="group" aria-label={title.to_owned()}>
            <table>
                <caption>{ title }</caption>
                <thead><tr>{ for heads.iter().map(|head| html! { <th scope="col">{ *head }</th> }) }</tr></thead>
                <tbody>{ for rows.into_iter().map(row) }</tbody>
            </table>
        </div>
    }
}
