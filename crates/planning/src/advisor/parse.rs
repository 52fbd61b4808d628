//! Parses an SLO as people type it, for example:
//! `99,9 % of reads fresh within 10 ms; p99 read latency < 5ms and at least 2 replicas`.
//!
//! The text is split into requirements. In each requirement, keywords such as `fresh` or `read` decide its kind, filler
//! words are dropped, and the remaining words are its values.

use std::str::FromStr;

use ringside_store::Duration;

use super::error::{AdvisorSloError, RequirementProblem};
use super::slo::{AdvisorSlo, Requirement, percent_of};
use crate::latencies::{Unit, parse_quantile};

/// The highest latency percentile that an SLO may name. A Monte Carlo prediction runs too few trials to estimate a
/// higher percentile.
const MAX_PERCENTILE: f64 = 99.99;
/// Words that are ignored in a requirement.
const FILLER_WORDS: [&str; 22] = [
    "of",
    "all",
    "the",
    "are",
    "is",
    "be",
    "must",
    "should",
    "take",
    "takes",
    "at",
    "than",
    "after",
    "within",
    "in",
    "latency",
    "percentile",
    "rate",
    "a",
    "per",
    "keep",
    "=",
];
/// Words that introduce an upper limit.
const UPPER_LIMIT_WORDS: [&str; 6] = ["<", "under", "below", "less", "most", "max"];
/// Words that introduce a lower limit.
const LOWER_LIMIT_WORDS: [&str; 5] = [">", "over", "above", "least", "min"];

impl FromStr for AdvisorSlo {
    type Err = AdvisorSloError;

    fn from_str(text: &str) -> Result<Self, AdvisorSloError> {
        let text = normalize_decimal_commas(text)?.replace(" and ", ",").replace(" AND ", ",");
        let mut requirements = Vec::new();
        for phrase in
            text.split([',', ';', '&', '\n']).map(str::trim).filter(|part| !part.is_empty())
        {
            let parsed =
                parse_requirement(phrase).map_err(|problem| problem.in_requirement(phrase))?;
            requirements.extend(parsed);
        }
        if requirements.is_empty() {
            return Err(RequirementProblem::UnknownForm.in_requirement(""));
        }
        Ok(Self(requirements))
    }
}

/// Replaces each comma between two digits by a decimal point, so that the remaining commas only separate requirements.
/// Fails for a number such as `1,500`, which could mean either 1.5 or 1500.
fn normalize_decimal_commas(text: &str) -> Result<String, AdvisorSloError> {
    let is_digit = |character: char| character.is_ascii_digit();
    let mut pieces = text.split(',');
    let mut normalized = pieces.next().unwrap_or_default().to_owned();
    for piece in pieces {
        let integer_part = &normalized[normalized.trim_end_matches(is_digit).len()..];
        let (fraction, rest) =
            piece.split_at(piece.len() - piece.trim_start_matches(is_digit).len());
        let is_decimal = !integer_part.is_empty() && !fraction.is_empty();
        // Three digits after the comma could be a group of thousands, except in `0,001` or in a percentage.
        if is_decimal
            && fraction.len() == 3
            && integer_part != "0"
            && !rest.trim_start().starts_with('%')
        {
            let number = format!("{integer_part},{fraction}");
            return Err(RequirementProblem::AmbiguousComma.in_requirement(&number));
        }
        normalized.push(if is_decimal { '.' } else { ',' });
        normalized += piece;
    }
    Ok(normalized)
}

/// Splits a requirement into lower-case words. A number and its unit form one word, so `10 ms` becomes `10ms`. The
/// signs `<`, `>` and `=` become separate words.
fn split_words(text: &str) -> Vec<String> {
    // U+2264 and U+2265 are the signs for "at most" and "at least".
    let spaced = text.to_lowercase().replace(['<', '≤'], " < ").replace(['>', '≥'], " > ");
    let spaced = spaced
        .replace('=', " = ")
        .replace("stale-", "stale ")
        .replace([':', '_', '(', ')', '"', '\''], " ");
    let mut words: Vec<String> = Vec::new();
    for word in spaced.split_whitespace() {
        let unit = Unit::find(word)
            .map(Unit::symbol)
            .or_else(|| ["%", "min", "h", "d"].into_iter().find(|symbol| *symbol == word));
        match (words.last_mut(), unit) {
            (Some(last), Some(unit))
                if last.ends_with(|character: char| character.is_ascii_digit()) =>
            {
                *last += unit;
            }
            // The micro sign and the Greek letter mu both become `u`, as in `500us`.
            _ => words.push(word.replace(['\u{b5}', '\u{3bc}'], "u")),
        }
    }
    words
}

/// Whether a lower limit excludes its own value, as in `> 1` or `above 1`.
fn is_strict_lower_limit(text: &str, words: &[String]) -> bool {
    (text.contains('>') && !text.contains(">="))
        || words.iter().any(|word| word == "over" || word == "above")
}

/// Whether the words put an upper limit on a percentage, as in `at most 99%`.
fn limits_percentage_from_above(words: &[String]) -> bool {
    let words: Vec<&str> =
        words.iter().map(String::as_str).filter(|word| !FILLER_WORDS.contains(word)).collect();
    words.windows(2).any(|pair| UPPER_LIMIT_WORDS.contains(&pair[0]) && pair[1].ends_with('%'))
}

/// Parses one requirement, or returns the reason why it is invalid. The result is a list, because a latency limit that
/// applies to both reads and writes becomes two requirements.
fn parse_requirement(text: &str) -> Result<Vec<Requirement>, RequirementProblem> {
    let mut words = split_words(text);
    let is_strict = is_strict_lower_limit(text, &words);
    let has_maximum_percentage = limits_percentage_from_above(&words);
    // Removes all of the keywords from `words`, and returns whether any of them was present.
    let mut remove_any = |keywords: &[&str]| {
        let count_before = words.len();
        words.retain(|word| !keywords.contains(&word.as_str()));
        words.len() < count_before
    };
    let [mentions_fresh, mentions_stale, mentions_replicas] =
        [&["fresh", "consistent"][..], &["stale"], &["replicas", "replica", "copies", "copy"]]
            .map(&mut remove_any);
    let [mentions_reads, mentions_writes] =
        [["read", "reads"], ["write", "writes"]].map(|keywords| remove_any(&keywords));
    let is_upper_limit = remove_any(&UPPER_LIMIT_WORDS);
    let is_lower_limit = remove_any(&LOWER_LIMIT_WORDS);
    let mentions_immediately = remove_any(&["once", "immediately"]);
    remove_any(&FILLER_WORDS);
    if mentions_immediately {
        words.push("0s".to_owned());
    }
    let values: Vec<&str> = words.iter().map(String::as_str).collect();
    Ok(match ([mentions_fresh, mentions_stale, mentions_replicas], &values[..]) {
        ([true, false, false], [one, other]) if !has_maximum_percentage => {
            // The percentage and the duration may come in either order.
            let (percent_text, duration_text) =
                if other.ends_with('%') { (other, one) } else { (one, other) };
            let percent = parse_percent(percent_text)?;
            let after = parse_duration(duration_text)?;
            if percent <= 0.0 {
                return Err(RequirementProblem::NoFreshReads);
            }
            vec![Requirement::Fresh { percent, after }]
        }
        ([false, true, false], [percent_text]) if !is_lower_limit => {
            vec![Requirement::Stale { percent: parse_percent(percent_text)? }]
        }
        // Refuse `replicas > 1` and `replicas above 1`, which do not mean "at least 1".
        ([false, false, true], [min_text]) if !is_upper_limit && !is_strict => {
            let min = min_text.parse().ok().filter(|count| *count > 0);
            vec![Requirement::Replicas { min: min.ok_or(RequirementProblem::UnknownForm)? }]
        }
        ([false, false, false], [percentile_text, duration_text])
            if !is_lower_limit && (is_upper_limit || mentions_reads || mentions_writes) =>
        {
            let percentile = parse_percentile(percentile_text)?;
            let within = parse_duration(duration_text)?;
            // Keep only the limit on reads if the text mentions only reads, and likewise for writes. If the text
            // mentions both or neither, keep both limits.
            let mut requirements = Vec::new();
            if mentions_reads || !mentions_writes {
                requirements.push(Requirement::ReadLatency { percentile, within });
            }
            if mentions_writes || !mentions_reads {
                requirements.push(Requirement::WriteLatency { percentile, within });
            }
            requirements
        }
        _ => return Err(RequirementProblem::UnknownForm),
    })
}

fn parse_percent(text: &str) -> Result<f64, RequirementProblem> {
    let digits = text.strip_suffix('%').filter(|number| {
        number.chars().all(|character| character.is_ascii_digit() || character == '.')
    });
    digits
        .and_then(|number| number.parse().ok())
        .filter(|percent| *percent <= 100.0)
        .ok_or_else(|| RequirementProblem::NotAPercentage { text: text.to_owned() })
}

/// Parses a percentile such as `p99.9` or `95th`, and returns it in percent.
fn parse_percentile(text: &str) -> Result<f64, RequirementProblem> {
    parse_quantile(text)
        .map(percent_of)
        .filter(|percentile| *percentile > 0.0 && *percentile <= MAX_PERCENTILE)
        .ok_or_else(|| RequirementProblem::NotAPercentile {
            text: text.to_owned(),
            max: MAX_PERCENTILE,
        })
}

fn parse_duration(text: &str) -> Result<Duration, RequirementProblem> {
    text.parse().map_err(RequirementProblem::NotADuration)
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn an_slo_is_read_as_people_type_it() {
        for (typed, plain) in [
            (" 95% Fresh after 500 ms,stale<=0.1 %,", "95% fresh after 500ms, stale <= 0.1%"),
            (
                "99,9 % of reads fresh within 1,5 s; stale-read rate < 0,001%",
                "99.9% fresh after 1500ms, stale <= 0.001%",
            ),
            (
                "read p99.9 ≤ 20ms and p50 write latency under 500 \u{b5}s",
                "read p99.9 <= 20ms, write p50 <= 500us",
            ),
            (
                "99% of writes below 2 seconds\nreads: p999=<1ms",
                "write p99 <= 2s, read p99.9 <= 1ms",
            ),
            ("95th percentile < 5ms", "read p95 <= 5ms, write p95 <= 5ms"),
            ("at least 2 copies & >= 90% fresh at once", "replicas >= 2, 90% fresh after 0s"),
            ("over 99% fresh in under 10ms", "99% fresh after 10ms"),
            ("replicas >= 3", "replicas >= 3"),
        ] {
            assert_eq!(
                typed.parse::<AdvisorSlo>().map(|slo| slo.to_string()),
                Ok(plain.to_owned()),
                "{typed}"
            );
        }
    }

    #[test]
    fn a_part_at_fault_is_named_with_the_reason() {
        for (text, expected) in [
            ("", "\"\": each part must look like"),
            ("stale <= 1%, quick", "\"quick\": each part must look like"),
            ("stale <= 1", "\"stale <= 1\": \"1\" is not a percentage"),
            ("stale <= 101%", "\"101%\" is not a percentage"),
            ("stale <= -1%", "\"-1%\" is not a percentage"),
            ("read p99 <= 1,500ms", "\"1,500\": this comma may separate decimals or thousands"),
            ("copies > 1", "each part must look like"),
            ("replicas above 1", "each part must look like"),
            ("over 2 copies", "each part must look like"),
            ("at most 99% fresh after 1s", "each part must look like"),
            ("0% fresh after 1s", "the share of fresh reads must be above 0%"),
            ("95% fresh after 500", "\"500\" is not a valid duration"),
            ("read p100 <= 1s", "\"p100\" is not a percentile"),
            ("read 99 <= 1s", "\"99\" is not a percentile"),
            ("write p1e1 <= 1s", "\"p1e1\" is not a percentile"),
            ("write p99 >= 1s", "each part must look like"),
        ] {
            let error = text.parse::<AdvisorSlo>().expect_err(text).to_string();
            assert!(error.contains(expected), "{error} does not say {expected}");
        }
    }
}
