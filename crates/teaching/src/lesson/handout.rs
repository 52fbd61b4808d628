//! A worksheet for the class, with the questions, and the answer key on a separate page.

use ringside_lab::ScenarioError;
use ringside_lab::escape::escaped;
use ringside_language::{text, translated};

use super::handout_pictures::picture;
use super::{HomeworkTask, Lesson, LessonRun, Question, Text, built_in};

/// The styles of an element with the class `worksheet`: plain, with room to write.
pub const HANDOUT_STYLES: &str = ".worksheet{font:11pt/1.3 Georgia,serif;max-width:48em;margin:2em auto;padding:0 1em;overflow-wrap:anywhere}\
.worksheet h1{font-size:1.5em;margin:0}.worksheet h2{font-size:1.1em}.worksheet :is(h2,p,ul,li){margin:.25em 0}\
.worksheet :is(ul,ol){padding-left:1.6em;list-style:revert}.worksheet .choices{padding:0;list-style:inside '\\2610  '}\
.worksheet .choices li{float:left;margin-right:1.5em}.worksheet svg{float:right;width:22em;max-width:100%;background:white;font-size:12px}\
.worksheet .room{clear:left;height:6em;border-bottom:1px solid;overflow:hidden}.worksheet section{clear:both;break-inside:avoid;margin-top:.8em}\
.worksheet .key{break-before:page}.worksheet .key strong{display:block}@media print{.worksheet{margin-block:0}}";

/// Returns the worksheet as a web page in one file.
///
/// # Errors
///
/// The errors of [`handout_body`].
pub fn handout(lesson: &Lesson, has_key: bool) -> Result<String, ScenarioError> {
    Ok(format!(
        "<!doctype html>\n<html lang=\"en\"><head><meta charset=\"utf-8\">{}<style>{HANDOUT_STYLES}</style></head>\n\
         <body class=\"worksheet\">{}</body></html>\n",
        element("title", lesson.text.get("title")),
        handout_body(lesson, has_key, None)?
    ))
}

/// Returns the HTML of the worksheet, in which every text is escaped. `app_url` is the address of the app, if it is known.
///
/// # Errors
///
/// Fails if the key is wanted, and the run of a question does not give it exactly one answer.
pub fn handout_body(
    lesson: &Lesson,
    has_key: bool,
    app_url: Option<&str>,
) -> Result<String, ScenarioError> {
    let text = &lesson.text;
    let mut parts = vec![
        element("p", text!("Name:")),
        element("h1", text.get("title")),
        element("p", text.get("goal")),
    ];
    let mut last_picture = None;
    for ((run, question), number) in questions(lesson).zip(1_u32..) {
        // Questions about one picture share it.
        let drawn = picture(question, &run.scenario(text)?)
            .filter(|drawn| last_picture.as_ref() != Some(drawn));
        last_picture = drawn.clone().or(last_picture);
        let choices: String =
            question.choices.iter().map(|choice| element("li", text.get(&choice.id))).collect();
        parts.push(format!(
            "<section>{}{}{}<p>{}</p><ul class=\"choices\">{choices}</ul><p class=\"room\">{}</p></section>\n",
            drawn.unwrap_or_default(),
            element("h2", &text!("Question {number}")),
            element("p", &facts(run, question, text)?),
            element("b", text.get(&question.id)),
            text!("Why?")
        ));
    }
    if let Some(HomeworkTask { description, goals, fragment, .. }) = lesson.homework() {
        let goals: String = goals.iter().map(|goal| element("li", goal)).collect();
        let way = match app_url {
            Some(url) => format!("{url}{fragment}"),
            None => text!("To open it, append {fragment} to the address of Ringside."),
        };
        let file_note = match built_in(&lesson.name) {
            Some(_) => String::new(),
            None => element("p", text!("The app then asks for the file of this lesson.")),
        };
        parts.push(format!(
            "<section>{}{}<ul>{goals}</ul>{}{file_note}</section>\n",
            element("h2", text!("Challenge")),
            element("p", &description),
            element("p", &way)
        ));
    }
    if has_key {
        parts.push(key_page(lesson)?);
    }
    Ok(parts.concat())
}

fn questions(lesson: &Lesson) -> impl Iterator<Item = (&LessonRun, &Question)> {
    lesson.runs.iter().flat_map(|run| run.questions.iter().map(move |question| (run, question)))
}

/// Returns what a reader needs in place of the picture: the author's facts, or else the captions since the last question.
fn facts(run: &LessonRun, question: &Question, text: &Text) -> Result<String, ScenarioError> {
    if let Some(facts) = text.find(&format!("{}.facts", question.id)) {
        return Ok(facts.to_owned());
    }
    let scenario = run.scenario(text)?;
    let last = question.asked_after_step;
    let told = run
        .questions
        .iter()
        .map(|other| other.asked_after_step)
        .filter(|step| *step < last)
        .max()
        .unwrap_or(0);
    let steps =
        scenario.story.iter().flat_map(|story| &story.steps).take(last.into()).skip(told.into());
    let captions: Vec<&str> = steps
        .map(|step| step.caption.as_str())
        .chain(text.setup(question))
        .map(translated)
        .collect();
    let cluster = &scenario.cluster;
    let sizes = text!(
        "At first, N = {n}, R = {r} and W = {w}.",
        n = cluster.n,
        r = cluster.r,
        w = cluster.w
    );
    Ok(format!("{sizes} {}", captions.join(" ")))
}

/// Returns the key. It includes the hints and the rules to remember, which give answers away.
fn key_page(lesson: &Lesson) -> Result<String, ScenarioError> {
    let text = &lesson.text;
    let answer = |(run, question): (&LessonRun, &Question)| {
        let right = &question.choices[run.correct_index(question, text)?].id;
        let reason = escaped(translated(text.get(&format!("{right}.why"))));
        Ok(format!("<li>{} {reason}</li>\n", element("strong", text.get(right))))
    };
    let hints = lesson.homework().into_iter().flat_map(|task| task.hints);
    let mut hints: String = hints.map(|hint| element("p", &hint)).collect();
    if !hints.is_empty() {
        hints.insert_str(0, &element("h2", text!("Hints for the challenge")));
    }
    Ok(format!(
        "<section class=\"key\">{}<ol>{}</ol>{hints}{}<ul>{}</ul></section>\n",
        element("h1", &text!("{title}: the key", title = translated(text.get("title")))),
        questions(lesson).map(answer).collect::<Result<String, ScenarioError>>()?,
        element("h2", text!("To remember")),
        text.list("rule").map(|rule| element("li", rule)).collect::<String>()
    ))
}

fn element(tag: &str, text: &str) -> String {
    format!("<{tag}>{}</{tag}>", escaped(translated(text)))
}
