//! The calculators: two clocks compared, and what N, R and W buy.

use ringside_lab::promises::QuorumFacts;
use ringside_language::{count, text};
use ringside_teaching::clocks::Clocks;
use web_sys::HtmlInputElement;
use yew::prelude::*;

use crate::engine::use_run;
use crate::format;
use crate::state::lens::Lens;

/// Compares two version vectors.
#[component]
pub(crate) fn ClockCalculator() -> Html {
    let engine = use_run();
    let typed = use_state(|| ["A:2,B:7".to_owned(), "A:1,B:8".to_owned()]);
    let clocks = Clocks::parse(&typed[0], &typed[1]);
    let field = |index, label| field(&typed, index, label, "text");
    let answer = match &clocks {
        Err(error) => html! { <p>{ error.to_string() }</p> },
        Ok(clocks) => {
            let merged: Vec<String> =
                clocks.merged().iter().map(|(name, counter)| format!("{name}:{counter}")).collect();
            html! {
                <>
                    <p>{ clocks.words() }</p>
                    <p>{ text!("Merged: {clock}", clock = merged.join(", ")) }</p>
                </>
            }
        }
    };
    let on_run = clocks.ok().map(|clocks| {
        Callback::from(move |_: MouseEvent| {
            engine.open_calculated(clocks.scenario(), Lens::Versions);
        })
    });
    html! {
        <fieldset class="calculator">
            <legend>{ text!("Clock calculator") }</legend>
            <div class="calculator-fields">{ field(0, text!("First clock")) }{ field(1, text!("Second clock")) }</div>
            <div role="status">{ answer }</div>
            <button type="button" disabled={on_run.is_none()} onclick={on_run}>
                { text!("Show a run with these clocks") }
            </button>
        </fieldset>
    }
}

/// Computes the facts about N, R and W.
#[component]
pub(crate) fn QuorumCalculator() -> Html {
    let engine = use_run();
    let typed = use_state(|| ["3", "2", "2"].map(str::to_owned));
    let facts = facts(&typed);
    let field = |index, label| field(&typed, index, label, "number");
    let answer = match &facts {
        Err(reason) => html! { <p>{ reason }</p> },
        Ok(facts) => answer(facts, engine.stale_with(facts)),
    };
    let on_run = facts.ok().map(|facts| {
        Callback::from(move |_: MouseEvent| {
            engine.open_calculated(engine.scenario_with(&facts), Lens::Staleness);
        })
    });
    html! {
        <fieldset class="calculator">
            <legend>{ text!("Quorum calculator") }</legend>
            <div class="calculator-fields">{ field(0, "N") }{ field(1, "R") }{ field(2, "W") }</div>
            <div role="status">{ answer }</div>
            <button type="button" disabled={on_run.is_none()} onclick={on_run}>{ text!("Measure it in a run") }</button>
        </fieldset>
    }
}

fn facts(typed: &[String; 3]) -> Result<QuorumFacts, String> {
    let number = |text: &String, name: &str| {
        text.trim().parse::<u16>().map_err(|_| text!("{name} takes a whole number."))
    };
    let (n, r, w) = (number(&typed[0], "N")?, number(&typed[1], "R")?, number(&typed[2], "W")?);
    QuorumFacts::new(n, r, w).map_err(|error| format!("{}.", error.reason))
}

fn answer(facts: &QuorumFacts, p_stale: Option<f64>) -> Html {
    let copies = |number: u32| count!(number, "# copy", "# copies");
    let meets = match u32::try_from(facts.overlap) {
        Ok(overlap @ 1..) => text!(
            "A read meets every acknowledged write, in at least {copies}.",
            copies = copies(overlap)
        ),
        _ => text!(
            "A read can miss an acknowledged write: with a chance of {chance} if both use copies at \
             random.",
            chance = format::percent(facts.p_miss)
        ),
    };
    let survives = text!(
        "Reads go on without {spared_reads}, and writes without {spared_writes}.",
        spared_reads = copies(facts.reads_survive.into()),
        spared_writes = copies(facts.writes_survive.into())
    );
    html! {
        <>
            <p><b>{ format!("R + W \u{2212} N = {}.", facts.overlap) }</b>{ " " }{ meets }</p>
            <p>{ survives }</p>
            if let Some(p_stale) = p_stale {
                <p>
                    { text!("With the delays of the run that is open, {share} of the reads right after a write are \
                             stale.", share = format::percent(p_stale)) }
                </p>
            }
        </>
    }
}

/// Renders a field with one of the texts that the user types.
fn field<const N: usize>(
    typed: &UseStateHandle<[String; N]>,
    index: usize,
    label: &'static str,
    kind: &'static str,
) -> Html {
    let value = typed[index].clone();
    let typed = typed.clone();
    let on_type = Callback::from(move |event: InputEvent| {
        let mut next = (*typed).clone();
        next[index] = event.target_unchecked_into::<HtmlInputElement>().value();
        typed.set(next);
    });
    html! {
        <label>
            { label }
            <input type={kind} min="1" max="100" {value} oninput={on_type} spellcheck="false" />
        </label>
    }
}
