//! Turns the HTML in which learning platforms store answers into plain text.

use html5gum::{Token, Tokenizer};

use super::link_repair::is_intact;
use super::links::is_homework_link;

/// The elements that begin and end a line.
const BLOCKS: [&str; 10] = ["p", "br", "div", "li", "pre", "body", "title", "h1", "h2", "h3"];

/// Whether a text has tags. A link in angle brackets is not a tag.
pub(super) fn has_tags(text: &str) -> bool {
    let text = text.to_ascii_lowercase();
    ["</", "<p>", "<br", "<a ", "<meta "].iter().any(|tag| text.contains(tag))
}

/// Returns the text of a page, with the homework links that its tags point to. Tabs separate the cells of a table.
pub(super) fn to_text(html: &str) -> String {
    let mut text = String::new();
    let mut is_in_row = false;
    let mut is_hidden = false;
    // The target of the open link, which follows the link's text. It replaces a text that is only a shortened address.
    let mut target = None;
    for token in Tokenizer::new(html).flatten() {
        let (name, is_start) = match token {
            Token::String(content) if !is_hidden => {
                let content = String::from_utf8_lossy(&content).replace(char::is_whitespace, " ");
                text += &target
                    .take_if(|_| content.contains("://") && !is_intact(&content))
                    .unwrap_or(content);
                continue;
            }
            Token::StartTag(tag) => {
                let values = tag.attributes.values().map(|value| String::from_utf8_lossy(value));
                let values: Vec<_> = values.collect();
                let mut words = values.iter().flat_map(|value| value.split_whitespace());
                let link = words.find(|word| word.contains("://") && is_homework_link(word));
                target = link.map(|link| format!(" {link} ")).or(target);
                (tag.name, true)
            }
            Token::EndTag(tag) => (tag.name, false),
            _ => continue,
        };
        match &*String::from_utf8_lossy(&name) {
            "style" | "script" => is_hidden = is_start,
            "a" if !is_start => text.extend(target.take()),
            "meta" => text.extend(target.take()),
            "td" | "th" if !is_start => text.push('\t'),
            "tr" => {
                is_in_row = is_start;
                text.push('\n');
            }
            name if BLOCKS.contains(&name) => text.push(if is_in_row { ' ' } else { '\n' }),
            _ => {}
        }
    }
    text.extend(target);
    text
}
