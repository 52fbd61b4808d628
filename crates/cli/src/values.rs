//! Values of options, with errors that name the bounds.

use std::num::NonZero;

use anyhow::{Context as _, Result, anyhow, bail, ensure};
use ringside_lab::Duration;
use ringside_lab::scenario::MAX_DURATION;

/// Reads a whole number within bounds.
fn whole<T: TryFrom<u64>>(text: &str, least: u64, most: u64) -> Result<T> {
    let text = text.trim();
    let digits = text.trim_prefix('+');
    if digits.is_empty() || !digits.bytes().all(|byte| byte.is_ascii_digit()) {
        let is_negative =
            text.strip_prefix('-').is_some_and(|magnitude| magnitude.parse::<f64>().is_ok());
        if is_negative {
            bail!("the minimum is {least}");
        }
        bail!("this is not a whole number: write digits only, such as 1000");
    }
    // Only digits are left, so that a number that can't be parsed is too large.
    let number = digits.parse().ok().filter(|number| *number <= most);
    let number: u64 = number.with_context(|| format!("the maximum is {most}"))?;
    if number < least {
        bail!("the minimum is {least}");
    }
    T::try_from(number).map_err(|_| anyhow!("the maximum is {most}"))
}

/// Reads a seed.
pub(crate) fn seed(text: &str) -> Result<u64> {
    whole(text, 0, u64::MAX)
}

/// Reads a number of seeds or trials.
pub(crate) fn count(text: &str) -> Result<u32> {
    whole(text, 1, u32::MAX.into())
}

/// Reads a number of replicas.
pub(crate) fn replicas(text: &str) -> Result<u16> {
    whole(text, 0, u16::MAX.into())
}

/// Reads the number of replicas in a data centre.
pub(crate) fn centre(text: &str) -> Result<u16> {
    whole(text, 1, 64)
}

/// Reads the delay between data centres.
pub(crate) fn apart(text: &str) -> Result<Duration> {
    let apart: Duration = text.parse()?;
    ensure!(apart <= MAX_DURATION, "the maximum delay is {MAX_DURATION}");
    Ok(apart)
}

/// Reads a number of runs at the same time.
pub(crate) fn jobs(text: &str) -> Result<NonZero<usize>> {
    let jobs: usize = whole(text, 1, u16::MAX.into())?;
    NonZero::new(jobs).context("the minimum is 1")
}

/// Reads the virtual time at which a run ends.
pub(crate) fn until(text: &str) -> Result<Duration> {
    let until: Duration = text.parse()?;
    ensure!(until <= MAX_DURATION, "the maximum duration is {MAX_DURATION}");
    Ok(until)
}

/// Parses the URL of a web page.
pub(crate) fn url(text: &str) -> Result<String> {
    let text = text.trim();
    let is_page = ["https://", "http://", "file://"].iter().any(|scheme| {
        text.get(..scheme.len()).is_some_and(|start| start.eq_ignore_ascii_case(scheme))
            && text.len() > scheme.len()
    });
    ensure!(is_page, "an address must begin with https://, http:// or file://");
    Ok(text.to_owned())
}

/// Reads a time with a unit, or a plain number of milliseconds.
pub(crate) fn ms(text: &str) -> Result<f64> {
    let plain = text.trim().parse().ok().filter(|ms: &f64| ms.is_finite());
    let ms = plain.or_else(|| text.parse().ok().map(Duration::as_ms));
    ms.context("this is not a time: write 2.5ms or 1s, or a number of milliseconds")
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_error_for_a_value_out_of_bounds_names_the_bound() {
        let error = |result: Result<u32>| result.expect_err("out of bounds").to_string();
        assert_eq!(count("1").ok(), Some(1));
        assert_eq!(count(" +4294967295 ").ok(), Some(u32::MAX));
        assert_eq!(error(count("0")), "the minimum is 1");
        assert_eq!(error(count("-1")), "the minimum is 1");
        for large in ["4294967296", "99999999999999999999999999"] {
            assert_eq!(error(count(large)), "the maximum is 4294967295");
        }
        for odd in ["", "-", "1e6", "1,000,000", "1.5", "0x10", "many"] {
            assert!(error(count(odd)).starts_with("this is not a whole number"), "{odd}");
        }
        assert_eq!(seed("18446744073709551615").ok(), Some(u64::MAX));
    }

    #[test]
    fn a_run_ends_after_a_thousand_days_at_most() {
        assert_eq!(until("1000d").ok(), Some(MAX_DURATION));
        let error = until("1001d").expect_err("too long").to_string();
        assert_eq!(error, "the maximum duration is 1000d");
        for (text, expected) in
            [("-5s", "is negative"), ("99999999999999999999s", "too long"), ("5", "unit")]
        {
            let error = until(text).expect_err(text).to_string();
            assert!(error.contains(expected), "{error}");
        }
    }
}
