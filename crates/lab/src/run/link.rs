//! Links: a run packed into the fragment of a URL.
//!
//! ```text
//!   base64url( format: 1 byte | checksum: 4 bytes | deflate( postcard( LinkContent ) ) ) [?anything]
//! ```
//!
//! This file calls the base64url text the "run" part of a link. The optional part after the question mark is the "view"
//! part. It says how the app shows the run, such as which key is selected, and does not affect the run.

use base64::Engine as _;
use base64::engine::general_purpose::URL_SAFE_NO_PAD;
use percent_encoding::{NON_ALPHANUMERIC, percent_decode_str, utf8_percent_encode};
use ringside_store::{Instant, RequestId};
use serde::{Deserialize, Serialize};
use twox_hash::XxHash3_64;

use crate::run::LinkError;
use crate::scenario::Command;
use crate::scenario::Scenario;

/// The version of the link format. It covers only the encoding, not the behaviour of the run: a fix in the store may
/// change a run's journal, and the run's link still opens. Raise the version only if the decoder cannot tell a new
/// encoding from the old encoding in any other way. The decoder must always be able to read version 3.
pub const FORMAT: u8 = 3;

/// The maximum length of a link that is accepted.
const MAX_LINK_BYTES: usize = 200_000;
/// The maximum size of a link's content after decompression.
const MAX_UNPACKED_BYTES: usize = 4_000_000;

/// The content of a link: everything that determines a run, and the time at which the link was copied.
#[derive(Clone, Debug, PartialEq, Serialize, Deserialize)]
pub(crate) struct LinkContent {
    pub(crate) scenario: Scenario,
    pub(crate) commands: Vec<(Instant, Command)>,
    #[serde(rename = "moment")]
    pub(crate) copied_at: Instant,
}

impl LinkContent {
    /// Packs a run into URL-safe text.
    pub(crate) fn pack(&self) -> String {
        compress(FORMAT, &self.to_bytes())
    }

    /// Like [`LinkContent::pack`], but fails if the link would exceed the size limits of [`LinkContent::unpack`].
    pub(crate) fn try_pack(&self) -> Result<String, LinkError> {
        pack_bytes(FORMAT, &self.to_bytes())
    }

    fn to_bytes(&self) -> Vec<u8> {
        // Serialisation can only fail when memory runs out, which aborts the program.
        postcard::to_vec(self).unwrap_or_default()
    }

    /// Unpacks a link's text, in any form that [`clean_link`] reads.
    ///
    /// # Errors
    ///
    /// Fails if the link is damaged or has an unsupported format. This does not validate the scenario.
    pub(crate) fn unpack(link: &str) -> Result<Self, LinkError> {
        let link = clean_link(link);
        // Drop the view part, which only the app reads.
        let run_part = link.split_once('?').map_or(&*link, |(run_part, _)| run_part);
        match postcard::take_from_bytes(&unpack_bytes(FORMAT, run_part)?) {
            Ok((content, [])) => Ok(content),
            _ => Err(LinkError::Damaged),
        }
    }
}

/// Compresses bytes into URL-safe text, with a format number and a checksum.
///
/// # Errors
///
/// Fails if the text would exceed the size limits of [`unpack_bytes`].
pub fn pack_bytes(format: u8, bytes: &[u8]) -> Result<String, LinkError> {
    let text = (bytes.len() <= MAX_UNPACKED_BYTES).then(|| compress(format, bytes));
    text.filter(|text| text.len() <= MAX_LINK_BYTES)
        .ok_or(LinkError::TooLong { most: MAX_LINK_BYTES })
}

fn compress(format: u8, uncompressed: &[u8]) -> String {
    let body = miniz_oxide::deflate::compress_to_vec(uncompressed, 9);
    let mut bytes = vec![format];
    bytes.extend(checksum(&body));
    bytes.extend(body);
    URL_SAFE_NO_PAD.encode(bytes)
}

/// Reads what [`pack_bytes`] wrote.
///
/// # Errors
///
/// Fails if the text is damaged, or has another format number.
pub fn unpack_bytes(format: u8, text: &str) -> Result<Vec<u8>, LinkError> {
    if text.len() > MAX_LINK_BYTES {
        return Err(LinkError::Damaged);
    }
    let bytes = URL_SAFE_NO_PAD.decode(text).map_err(|_| LinkError::Damaged)?;
    // The header is the format byte and the four bytes of the checksum.
    let (header, body) = bytes.split_at_checked(5).ok_or(LinkError::Damaged)?;
    if header[1..] != checksum(body) {
        return Err(LinkError::Damaged);
    }
    if header[0] != format {
        return Err(LinkError::Format { found: header[0] });
    }
    miniz_oxide::inflate::decompress_to_vec_with_limit(body, MAX_UNPACKED_BYTES)
        .map_err(|_| LinkError::Damaged)
}

/// Returns the URL fragment that opens a link with a key selected, and optionally an operation on that key.
pub fn url_fragment(link: &str, key: Option<&str>, operation: Option<RequestId>) -> String {
    let key = key.map(|key| format!("key={}", utf8_percent_encode(key, NON_ALPHANUMERIC)));
    let operation =
        operation.filter(|_| key.is_some()).map(|request| format!("operation={}", request.0));
    let view_parameters: Vec<String> = key.into_iter().chain(operation).collect();
    let separator = if view_parameters.is_empty() { "" } else { "?" };
    format!("#{link}{separator}{}", view_parameters.join("&"))
}

/// Recovers a link from text that was passed on by mail or chat. The text may include the app's URL before the `#`. The
/// result is the run part, followed by `?` and the view part if there is one.
///
/// This removes the redirect URL that a mail service may have wrapped around the link. From the run part, it also
/// removes spaces, line breaks, the `>` of quoted mail, invisible characters and percent-encoding. Punctuation or a
/// closing bracket ends the link. The result may still be incomplete, which the checksum reveals when the link is
/// unpacked.
///
/// ```
/// use ringside_lab::clean_link;
///
/// assert_eq!(clean_link("Look: <http://localhost:8080/#AbC-\n  1_x>."), "AbC-1_x");
/// assert_eq!(clean_link("http://localhost:8080/#AbC?lens=ring."), "AbC?lens=ring");
/// assert_eq!(clean_link("AbC%3Flens%3Dring"), "AbC?lens=ring");
/// assert_eq!(clean_link("https://mail.example/?url=http%3A%2F%2Flocalhost%2F%23AbC&data=1"), "AbC");
/// ```
pub fn clean_link(text: &str) -> String {
    let unwrapped = unwrap_redirect(text);
    let link = fragment(unwrapped.as_deref().unwrap_or(text));
    match link.split_once('?') {
        Some((run_part, view_part)) => {
            clean_run_and_view(&percent_decode_str(run_part).decode_utf8_lossy(), view_part)
        }
        // The question mark may be hidden as `%3F` if the whole link was percent-encoded, so decode it and look again.
        None => match percent_decode_str(link).decode_utf8_lossy().split_once('?') {
            Some((run_part, view_part)) => clean_run_and_view(run_part, view_part),
            None => clean_run_part(&percent_decode_str(link).decode_utf8_lossy()),
        },
    }
}

/// Whether a text contains something that looks like a link, even a damaged one: a `#` followed by at least 20
/// base64url characters.
pub fn has_link(text: &str) -> bool {
    let unwrapped = unwrap_redirect(text);
    let text = unwrapped.as_deref().unwrap_or(text);
    let starts_with_run_part = |tail: &str| {
        tail.bytes().take_while(|byte| byte.is_ascii_alphanumeric() || b"-_".contains(byte)).count()
            >= 20
    };
    // `%23` is a percent-encoded `#`.
    ["#", "%23"].iter().any(|separator| text.split(separator).skip(1).any(starts_with_run_part))
}

/// Returns the original URL from a mail service's redirect URL, or `None` if the text is not such a redirect.
fn unwrap_redirect(text: &str) -> Option<String> {
    if text.contains('#') {
        return None;
    }
    // The mail filter Proofpoint wraps a URL as `/v3/__URL__;`, and puts a star in place of the `#`.
    if let Some((_, inner)) = text.split_once("/v3/__") {
        return Some(inner.split("__;").next()?.replacen('*', "#", 1));
    }
    let (_, query) =
        text.split_once('?').filter(|(url, _)| url.contains("://") && !url.contains("%23"))?;
    query.split('&').find_map(|parameter| {
        let (name, value) = parameter.split_once('=')?;
        // Proofpoint's older format has dashes in place of percent signs.
        let mut inner = if name == "u" && value.contains("-3A__") {
            value.replace('-', "%")
        } else {
            value.to_owned()
        };
        // A forwarded mail may have been wrapped more than once, so decode up to three times, until the `#` appears.
        for _ in 0..3 {
            inner = percent_decode_str(&inner).decode_utf8_lossy().into_owned();
            if let Some((url, _)) = inner.split_once('#') {
                // A `?` before the `#` means that `inner` is itself a redirect URL. Keep only the parameter that
                // contains the link.
                let is_nested = url.contains('?');
                return Some(if is_nested {
                    inner.split('&').find(|part| part.contains('#'))?.to_owned()
                } else {
                    inner
                });
            }
        }
        None
    })
}

/// Returns the part of a text after the `#` or its encoded form `%23`. Returns the whole text if it has neither.
fn fragment(text: &str) -> &str {
    let before_query = text.split('?').next().unwrap_or_default();
    let after_encoded_hash = before_query.find("%23").map(|at| &text[at + "%23".len()..]);
    text.split_once('#').map(|(_, link)| link).or(after_encoded_hash).unwrap_or(text)
}

/// Cleans both parts of a link, and joins them with a question mark.
fn clean_run_and_view(run_part: &str, view_part: &str) -> String {
    // The HTML or Markdown around a link ends it.
    let markup_start = ["<", "\"", "]("].iter().filter_map(|mark| view_part.find(mark)).min();
    let view_part = view_part[..markup_start.unwrap_or(view_part.len())].replace("&amp;", "&");
    // Remove trailing punctuation and encoded white space, which come from the surrounding text. This is safe because
    // the app percent-encodes all punctuation in values except the dot, and never ends a link with a dot or an encoded
    // space.
    let is_trailing_junk =
        |character: char| !character.is_ascii_alphanumeric() && !"-_~%=&".contains(character);
    let mut view_part = view_part.trim_end_matches(is_trailing_junk);
    while let Some(shorter) =
        ["%20", "%09", "%0A", "%0D"].iter().find_map(|suffix| view_part.strip_suffix(suffix))
    {
        view_part = shorter.trim_end_matches(is_trailing_junk);
    }
    let view_part: String =
        view_part.chars().filter(|character| !is_invisible(*character)).collect();
    format!("{}?{view_part}", clean_run_part(run_part))
}

/// Extracts the base64url characters of a link's run part. Skips line breaks and the quote markers of mail, and stops
/// at the first other character.
fn clean_run_part(run_part: &str) -> String {
    let is_base64 =
        |character: char| character.is_ascii_alphanumeric() || matches!(character, '-' | '_');
    let run_part = run_part.trim_start_matches(|character| !is_base64(character));
    let lines = run_part.lines().map(|line| line.trim_start_matches(['>', '|', ' ']));
    // Quoted-printable mail puts an equals sign at the end of each line that it wraps, so those signs are skipped too.
    let characters = lines
        .flat_map(str::chars)
        .filter(|character| !is_invisible(*character) && *character != '=');
    characters.take_while(|character| is_base64(*character)).collect()
}

/// Whether a character is a space, a line break, or invisible, such as the zero-width space.
fn is_invisible(character: char) -> bool {
    character.is_whitespace()
        || character.is_control()
        || matches!(character, '\u{ad}' | '\u{200b}'..='\u{200f}' | '\u{2060}' | '\u{feff}')
}

/// Returns the checksum that shows whether a link has arrived whole.
pub fn checksum(body: &[u8]) -> [u8; 4] {
    (XxHash3_64::oneshot(body) as u32).to_le_bytes()
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;
    use ringside_store::settings::Streaming;
    use serde::Serialize;
    use serde::de::DeserializeOwned;

    use super::clean_link;
    use crate::scenario::{Distribution, PlacedTokens, Tokens, Workload};

    /// A run of two lines, and a view whose key has a space, an encoded percent sign and a dot.
    const RUN: &str = "AwT1-x_9ZZ0";
    const LINK: &str = "AwT1-x_9ZZ0?lens=ring&key=a%20b%2525.&at=15~47";

    #[test]
    fn a_link_that_was_passed_on_is_read() {
        let url = format!("https://example.org/ringside/#{LINK}");
        let encoded = LINK.replace('%', "%25").replace('?', "%3F").replace('&', "%26");
        for passed_on in [
            LINK.to_owned(),
            format!("#{LINK}"),
            url.clone(),
            format!("  {url}\r\n"),
            format!("<{url}>"),
            format!("See {url}."),
            format!("<p>{url}</p>"),
            format!("<a href=\"{}\">my run</a>", url.replace('&', "&amp;")),
            format!("[{url}]({url})"),
            format!("(“{url}”)!"),
            url.replace("-x_", "-x_\n> "),
            url.replace("-x_", "-x_=\r\n"),
            url.replace("-x_", "-x_%20%0A"),
            url.replace("-x_", "-\u{200b}x\u{a0}_"),
            url.replace("&at", "\n&at"),
            format!("https://example.org/ringside/%23{encoded}"),
        ] {
            assert_eq!(clean_link(&passed_on), LINK, "{passed_on:?}");
        }
        for passed_on in [format!("<{RUN}>, I think"), format!("{RUN}. See?"), format!("{RUN}\n")] {
            assert_eq!(clean_link(&passed_on).split('?').next(), Some(RUN), "{passed_on:?}");
        }
    }

    /// Packs a value, checks that it can be unpacked again, and returns its bytes.
    fn packed<T: Serialize + DeserializeOwned + PartialEq + std::fmt::Debug>(value: &T) -> Vec<u8> {
        let bytes = postcard::to_vec(value).expect("it has a binary form");
        let followed = [&bytes[..], &[7]].concat();
        let (read, rest) = postcard::take_from_bytes::<T>(&followed).expect("its own form");
        assert_eq!((&read, rest), (value, &[7][..]));
        bytes
    }

    /// The form of links must not change for what older programs could write.
    #[test]
    fn what_came_later_takes_no_room_in_a_link_without_it() {
        let number = |number: u32| postcard::to_vec(&number).expect("a number");
        assert_eq!(packed(&Tokens::Random(200)), number(200));
        let placed = PlacedTokens { ring: 1_000, at: vec![100, 300], ..PlacedTokens::default() };
        let expected = [0, 1_000, 2, 100, 300].map(number).concat();
        assert_eq!(packed(&Tokens::Placed(placed.clone())), expected);
        let several = PlacedTokens { also_at: vec![vec![7]], numbers: vec![(7, -7)], ..placed };
        assert!(packed(&Tokens::Placed(several)).starts_with(&number(257)));
        let on = Streaming { on: true, keys_per_second: 200, keys_per_message: 20 };
        let numbers = [number(200), number(20)].concat();
        assert_eq!(packed(&on), numbers);
        assert_eq!(packed(&Streaming { on: false, ..on }), [number(0), numbers].concat());
        let workload =
            Workload { distribution: Distribution::Zipf { exponent: 0.5 }, ..Workload::default() };
        let rate = 20.0;
        let share = 0.8;
        let zipf = (1_u32, 0.5);
        let none = None::<u8>;
        let before = (false, rate, share, 50_u32, zipf, 3_u16, 0.0, 0.0, false, none);
        assert_eq!(packed(&workload), postcard::to_vec(&before).expect("numbers"));
        packed(&Workload { modify_share: 0.5, ..workload.clone() });
        packed(&Workload {
            distribution: Distribution::Latest { exponent: 0.9 },
            insert_share: 1.0,
            ..workload
        });
    }

    proptest! {
        #[test]
        fn a_clean_link_stays_as_it_is(text in "([A-Za-z0-9 _\\-\n>.=%?&#]|%3F|%23|%25){0,40}") {
            let clean = clean_link(&text);
            if !clean.contains(['%', '#']) {
                prop_assert_eq!(clean_link(&clean), clean);
            }
        }
    }
}
