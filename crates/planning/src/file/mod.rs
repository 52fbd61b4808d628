//! Decodes users' files, strips what surrounds their content, and detects their kind.
//!
//! ```
//! use ringside_planning::file::{FileKind, decode};
//!
//! let text = decode(b"ops@db-1:~$ cat workload\r\n> readproportion=0.5\r\n").unwrap();
//! assert_eq!(text, "\nreadproportion=0.5\n");
//! assert_eq!(FileKind::detect(&text), FileKind::Workload);
//! ```

mod content;
mod surroundings;

use std::borrow::Cow;

pub use content::FileKind;
use ringside_lab::encoding;
pub use ringside_lab::encoding::NotText;

/// Decodes UTF-8 or UTF-16, and strips everything around the content: a byte order mark, terminal colours and prompts,
/// email quote marks, and a code fence. Each line keeps its number, and no line ends with a carriage return.
///
/// # Errors
///
/// Fails for a binary file, or for text in another encoding. In the second case the error names the first invalid line.
pub fn decode(bytes: &[u8]) -> Result<String, NotText> {
    let text = text_of(bytes)?;
    Ok(if text.contains('\r') { text.replace("\r\n", "\n") } else { text.into_owned() })
}

/// Decodes a text like [`decode`], but allocates only if there is something to strip. So the result may still have
/// Windows line endings.
pub(crate) fn text_of(bytes: &[u8]) -> Result<Cow<'_, str>, NotText> {
    let text = encoding::text_of(bytes)?;
    Ok(surroundings::strip(&text).map_or(text, Cow::Owned))
}
