//! Decodes the bytes of a file as text.

use std::borrow::Cow;

use ringside_language::{Label, label, text};
use thiserror::Error;

/// The magic bytes of binary files that users often mistake for text, each with advice on what to do.
const BINARY_SIGNATURES: [(&[u8], Label); 8] = [
    (b"\x1f\x8b", label!("it is compressed (gzip): unpack it first")),
    (b"\x28\xb5\x2f\xfd", label!("it is compressed (zstd): unpack it first")),
    (b"\xfd7zXZ\0", label!("it is compressed (xz): unpack it first")),
    (b"BZh", label!("it is compressed (bzip2): unpack it first")),
    (
        b"PK\x03\x04",
        label!("it is a zip archive or a workbook: unpack it, or export the sheet as CSV"),
    ),
    (b"\xd0\xcf\x11\xe0", label!("it is a workbook: export the sheet as CSV")),
    (b"JEPSEN", label!("it is a binary Jepsen test: use history.edn from the same folder")),
    (b"%PDF-", label!("it is a PDF document")),
];

/// The reason why a file cannot be decoded as text.
#[derive(Clone, Debug, PartialEq, Eq, Error)]
pub enum NotText {
    /// The file is binary.
    #[error("{}", text!("this is not a text file: {reason}", reason = .0.text()))]
    Binary(Label),
    /// The text is not UTF-8, and has no byte order mark of UTF-16.
    #[error(
        "{}",
        text!(
            "line {line} is not UTF-8: save the file with the encoding UTF-8, which a spreadsheet calls “CSV UTF-8”"
        )
    )]
    Encoding {
        /// The first invalid line, counted from 1.
        line: usize,
    },
}

const CONTAINS_NUL: NotText = NotText::Binary(label!(
    "it contains NUL bytes; if it is text, save it with the encoding UTF-8"
));
const NOT_UTF_16: NotText =
    NotText::Binary(label!("it begins like UTF-16, but the rest is not UTF-16"));

/// Decodes UTF-8, or UTF-16 after its byte order mark, and removes the mark. UTF-8 is borrowed, not copied.
///
/// The standard library decodes, because `encoding_rs` would add its tables of all other encodings to the app.
///
/// # Errors
///
/// Fails for a binary file, or for text in another encoding.
pub fn text_of(bytes: &[u8]) -> Result<Cow<'_, str>, NotText> {
    if let Some((_, reason)) =
        BINARY_SIGNATURES.iter().find(|(signature, _)| bytes.starts_with(signature))
    {
        return Err(NotText::Binary(*reason));
    }
    let text: Cow<'_, str> = match bytes {
        [0xff, 0xfe, rest @ ..] => String::from_utf16le(rest).map_err(|_| NOT_UTF_16)?.into(),
        [0xfe, 0xff, rest @ ..] => String::from_utf16be(rest).map_err(|_| NOT_UTF_16)?.into(),
        _ if bytes.contains(&0) => return Err(CONTAINS_NUL),
        [0xef, 0xbb, 0xbf, rest @ ..] | rest => utf_8(rest)?.into(),
    };
    if text.contains('\0') { Err(CONTAINS_NUL) } else { Ok(text) }
}

fn utf_8(bytes: &[u8]) -> Result<&str, NotText> {
    str::from_utf8(bytes).map_err(|error| NotText::Encoding {
        line: bytes[..error.valid_up_to()].split(|byte| *byte == b'\n').count(),
    })
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    fn decode(bytes: &[u8]) -> Result<String, NotText> {
        text_of(bytes).map(Cow::into_owned)
    }

    #[test]
    fn another_encoding_is_refused_with_the_line() {
        let error = decode(b"w\nd\xe9lai").expect_err("Latin-1").to_string();
        assert!(error.starts_with("line 2 is not UTF-8: save the file with the encoding UTF-8"));
        for to_bytes in [u16::to_le_bytes, u16::to_be_bytes] {
            let error = decode(&encoded("w\n", to_bytes)).expect_err("UTF-16 without its mark");
            assert!(error.to_string().ends_with("save it with the encoding UTF-8"));
        }
    }

    /// Encodes a text in UTF-16, in either byte order.
    fn encoded(text: &str, bytes: fn(u16) -> [u8; 2]) -> Vec<u8> {
        text.encode_utf16().flat_map(bytes).collect()
    }

    #[test]
    fn files_that_are_no_text_are_refused_with_a_cure() {
        for (bytes, expected) in [
            (&b"\x1f\x8b\x08\0\0"[..], "compressed (gzip): unpack it"),
            (b"PK\x03\x04\x14\0", "export the sheet as CSV"),
            (b"\x7fELF\x02\x01\x01\0\0\0", "contains NUL bytes"),
            (b"\x89PNG\r\n\x1a\n\0\0\0\rIHDR", "contains NUL bytes"),
            (b"\xff\xfe{\0}", "UTF-16"),
            (b"{\0\x00\xd8", "contains NUL bytes"),
        ] {
            let error = decode(bytes).expect_err("no text").to_string();
            assert!(error.starts_with("this is not a text file: "), "{error}");
            assert!(error.contains(expected), "{error}");
        }
    }

    proptest! {
        #[test]
        fn utf_8_and_marked_utf_16_are_read(text in "[ -~][^\0]{0,40}") {
            let mark = |mark: &[u8], bytes: Vec<u8>| [mark, &bytes].concat();
            let little = encoded(&text, u16::to_le_bytes);
            let big = encoded(&text, u16::to_be_bytes);
            // `BZh`, `PK` and the like are no beginnings of our files.
            prop_assume!(decode(text.as_bytes()).is_ok());
            for bytes in [
                text.as_bytes().to_vec(),
                mark(b"\xef\xbb\xbf", text.as_bytes().to_vec()),
                mark(b"\xff\xfe", little),
                mark(b"\xfe\xff", big),
            ] {
                let decoded = decode(&bytes);
                prop_assert_eq!(decoded.as_ref(), Ok(&text));
            }
        }

        #[test]
        fn any_bytes_are_read_or_refused(bytes: Vec<u8>) {
            if let Ok(text) = decode(&bytes) {
                prop_assert!(!text.contains('\0'));
            }
        }
    }
}
