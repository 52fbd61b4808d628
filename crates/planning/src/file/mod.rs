//! Decodes users' files, strips what surrounds their content, and detects their kind.
//!
//! ```
//! use ringside_planning::file::{Content, decode};
//!
//! let text = decode(b"ops@db-1:~$ cat workload\r\n> readproportion=0.5\r\n").unwrap();
//! assert_eq!(text, "\nreadproportion=0.5\n");
//! assert_eq!(Content::of(&text), Content::Workload);
//! ```

mod content;
mod encoding;
mod surroundings;

use std::borrow::Cow;

pub use content::Content;
pub use encoding::NotText;

/// Decodes a text in UTF-8 or UTF-16, and takes off what surrounds its content: a byte order mark, the colours and prompts
/// of a terminal, the quote marks of a mail, and a code fence. Each line keeps its number, and no line ends with a
/// carriage return.
///
/// # Errors
///
/// Refuses binary files, and texts in other encodings with the first line at fault.
pub fn decode(bytes: &[u8]) -> Result<String, NotText> {
    let text = text_of(bytes)?;
    Ok(if text.contains('\r') { text.replace("\r\n", "\n") } else { text.into_owned() })
}

/// Decodes a text of which every line counts, such as the mails of a class: only its line ends change.
///
/// # Errors
///
/// The errors of [`decode`].
pub fn decode_whole(bytes: &[u8]) -> Result<String, NotText> {
    Ok(encoding::text_of(bytes)?.replace("\r\n", "\n").replace('\r', "\n"))
}

/// Decodes a text as [`decode`] does, but copies it only if there is something to take off. So its lines may end as those
/// of Windows do.
pub(crate) fn text_of(bytes: &[u8]) -> Result<Cow<'_, str>, NotText> {
    let text = encoding::text_of(bytes)?;
    Ok(surroundings::take_off(&text).map_or(text, Cow::Owned))
}
