//! A handout for the class, with the questions, and the answer key on a separate page.

use std::fmt::Write as _;

use anyhow::Result;
use ringside_teaching::lesson::{Lesson, challenge_parameter_value};

use super::guide::find_correct_answers;

/// The styles of the handout: plain, black on white, with room to write.
const STYLES: &str = "body{font:12pt/1.45 Georgia,serif;max-width:42em;margin:2em auto;padding:0 1em;color:#000;background:#fff}\
h1{font-size:1.5em}li{margin:.3em 0}.choices{list-style:'\\2610  '}.room{height:3.5em;border-bottom:1px solid #888}\
section{break-inside:avoid;margin-top:1.6em}.key{break-before:page}";

/// Returns the handout as a web page in one file. The key includes the rules to remember, which give answers away.
pub(super) fn handout(lesson: &Lesson, has_key: bool) -> Result<String> {
    let text = |key: &str| escaped(lesson.text.get(key));
    let mut questions = String::new();
    let mut key = String::new();
    let mut number = 0;
    for run in &lesson.runs {
        for answered in find_correct_answers(lesson, run)? {
            number += 1;
            let question = answered.question;
            let choices =
                question.choices.iter().map(|choice| format!("<li>{}</li>", text(&choice.id)));
            // Writing into a string can't fail.
            let _ = writeln!(
                questions,
                "<section><h2>{number}. {}</h2><p>First think, and write down what you expect.</p><div class=\"room\"></div>\
                 <ul class=\"choices\">{}</ul></section>",
                text(&question.id),
                choices.collect::<String>()
            );
            let right = &question.choices[answered.correct_index].id;
            let _ = writeln!(
                key,
                "<li><strong>{}</strong> {}</li>",
                text(right),
                text(&format!("{right}.why")),
            );
        }
    }
    let rules = lesson.text.list("rule").map(|rule| format!("<li>{}</li>", escaped(rule)));
    let challenge = lesson.challenge.as_ref().map_or_else(String::new, |challenge| {
        let goals = challenge
            .goals
            .iter()
            .map(|goal| ["<li>", &text(&goal.description_key), "</li>"].concat());
        format!(
            "<section><h2>Challenge</h2><p>{}</p><ul>{}</ul>\
             <p>To open it, append <code>#?lesson={}</code> to the address of Ringside.</p></section>", text("challenge"), goals.collect::<String>(), challenge_parameter_value(&lesson.name)
        )
    });
    let title = text("title");
    let key_page = if has_key {
        format!(
            "<section class=\"key\"><h1>{title}: the key</h1><ol>{key}</ol><h2>To remember</h2><ul>{}</ul></section>\n",
            rules.collect::<String>()
        )
    } else {
        String::new()
    };
    Ok(format!(
        "<!doctype html>\n<html lang=\"en\"><head><meta charset=\"utf-8\"><title>{title}</title><style>{STYLES}</style></head>\n\
         <body><h1>{title}</h1><p>{}</p>\n{questions}\
         {challenge}\n\
         {key_page}</body></html>\n",
        text("goal"),
    ))
}

/// Returns a text in which no character has a meaning in HTML.
fn escaped(text: &str) -> String {
    text.replace('&', "&amp;").replace('<', "&lt;").replace('>', "&gt;").replace('"', "&quot;")
}
