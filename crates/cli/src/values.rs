//! Values of options, with errors that name the bounds.

use std::num::NonZero;

use ringside_lab::Duration;
use ringside_lab::scenario::MAX_DURATION;

/// Reads a whole number within bounds.
fn whole<T: TryFrom<u64>>(text: &str, least: u64, most: u64) -> Result<T, String> {
    let text = text.trim();
    let digits = text.strip_prefix('+').unwrap_or(text);
    if digits.is_empty() || !digits.bytes().all(|byte| byte.is_ascii_digit()) {
        let is_negative =
            text.strip_prefix('-').is_some_and(|magnitude| magnitude.parse::<f64>().is_ok());
        return Err(if is_negative {
            format!("the minimum is {least}")
        } else {
            "this is not a whole number: write digits only, such as 1000".to_owned()
        });
    }
    // Only digits are left, so that a number that can't be parsed is too large.
    let number = digits.parse().ok().filter(|number| *number <= most);
    let number: u64 = number.ok_or_else(|| format!("the maximum is {most}"))?;
    if number < least {
        return Err(format!("the minimum is {least}"));
    }
    T::try_from(number).map_err(|_| format!("the maximum is {most}"))
}

/// Reads a seed.
pub(crate) fn seed(text: &str) -> Result<u64, String> {
    whole(text, 0, u64::MAX)
}

/// Reads a number of seeds or trials.
pub(crate) fn count(text: &str) -> Result<u32, String> {
    whole(text, 1, u32::MAX.into())
}

/// Reads a number of replicas.
pub(crate) fn replicas(text: &str) -> Result<u16, String> {
    whole(text, 0, u16::MAX.into())
}

/// Reads the number of replicas in a data centre.
pub(crate) fn centre(text: &str) -> Result<u16, String> {
    whole(text, 1, 64)
}

/// Reads the delay between data centres.
pub(crate) fn apart(text: &str) -> Result<Duration, String> {
    let apart: Duration = text.parse().map_err(|error| format!("{error}"))?;
    if apart > MAX_DURATION {
        Err(format!("the maximum delay is {MAX_DURATION}"))
    } else {
        Ok(apart)
    }
}

/// Reads a number of runs at the same time.
pub(crate) fn jobs(text: &str) -> Result<NonZero<usize>, String> {
    whole(text, 1, u16::MAX.into())
        .and_then(|jobs: usize| NonZero::new(jobs).ok_or_else(|| "the minimum is 1".to_owned()))
}

/// Reads the virtual time at which a run ends.
pub(crate) fn until(text: &str) -> Result<Duration, String> {
    let until: Duration = text.parse().map_err(|error| format!("{error}"))?;
    if until > MAX_DURATION {
        Err(format!("the maximum duration is {MAX_DURATION}"))
    } else {
        Ok(until)
    }
}

/// Parses the URL of a web page.
pub(crate) fn url(text: &str) -> Result<String, String> {
    let text = text.trim();
    let is_page = ["https://", "http://", "file://"].iter().any(|scheme| {
        text.get(..scheme.len()).is_some_and(|start| start.eq_ignore_ascii_case(scheme))
            && text.len() > scheme.len()
    });
    if is_page {
        Ok(text.to_owned())
    } else {
        Err("an address must begin with https://, http:// or file://".to_owned())
    }
}

/// Reads a time with a unit, or a plain number of milliseconds.
pub(crate) fn ms(text: &str) -> Result<f64, String> {
    let plain = text.trim().parse().ok().filter(|ms: &f64| ms.is_finite());
    let ms = plain.or_else(|| text.parse().ok().map(Duration::as_ms));
    ms.ok_or_else(|| {
        "this is not a time: write 2.5ms or 1s, or a number of milliseconds".to_owned()
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_error_for_a_value_out_of_bounds_names_the_bound() {
        let error = |result: Result<u32, String>| result.expect_err("out of bounds");
        assert_eq!(count("1"), Ok(1));
        assert_eq!(count(" +4294967295 "), Ok(u32::MAX));
        assert_eq!(error(count("0")), "the minimum is 1");
        assert_eq!(error(count("-1")), "the minimum is 1");
        for large in ["4294967296", "99999999999999999999999999"] {
            assert_eq!(error(count(large)), "the maximum is 4294967295");
        }
        for odd in ["", "-", "1e6", "1,000,000", "1.5", "0x10", "many"] {
            assert!(error(count(odd)).starts_with("this is not a whole number"), "{odd}");
        }
        assert_eq!(seed("18446744073709551615"), Ok(u64::MAX));
    }

    #[test]
    fn a_run_ends_after_a_thousand_days_at_most() {
        assert_eq!(until("1000d"), Ok(MAX_DURATION));
        assert_eq!(until("1001d"), Err("the maximum duration is 1000d".to_owned()));
        for (text, expected) in
            [("-5s", "is negative"), ("99999999999999999999s", "too long"), ("5", "unit")]
        {
            let error = until(text).expect_err(text);
            assert!(error.contains(expected), "{error}");
        }
    }
}
