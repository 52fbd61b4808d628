//! Unpacks the ZIP file of a learning platform in memory, one file at a time.

use std::path::{Path, PathBuf};

use miniz_oxide::inflate::decompress_to_vec_with_limit;
use rawzip::extra_fields::{ExtraFieldId, ExtraFields};
use rawzip::{CompressionMethod, ZipArchive, ZipArchiveEntryWayfinder, ZipSliceArchive};
use ringside_lab::format::thousands;
use ringside_language::text;
use thiserror::Error;

use super::files::has_extension;
use super::{Item, MAX_FILE_BYTES, is_ignored};

/// The most files in an archive.
pub const MAX_FILES: usize = 5_000;
/// The most bytes that are unpacked from an archive.
pub const MAX_UNPACKED_BYTES: usize = 200_000_000;

/// The bytes from 128 on in code page 437, the original encoding of names in a ZIP file. Windows still writes it.
const CODE_PAGE_437: &str = "ÇüéâäàåçêëèïîìÄÅÉæÆôöòûùÿÖÜ¢£¥₧ƒáíóúñÑªº¿⌐¬½¼¡«»░▒▓│┤╡╢╖╕╣║╗╝╜╛┐\
    └┴┬├─┼╞╟╚╔╩╦╠═╬╧╨╤╥╙╘╒╓╫╪┘┌█▄▌▐▀αßΓπΣσµτΦΘΩδ∞φε∩≡±≥≤⌠⌡÷≈°∙·√ⁿ²■\u{a0}";

/// Whether a file has the name of a ZIP file.
pub fn is_archive(path: &Path) -> bool {
    has_extension(path, &["zip"])
}

/// Whether files that were chosen together are all archives. Otherwise, see [`archive_among_files`](super::archive_among_files).
pub fn are_class_archives<'name>(mut names: impl Iterator<Item = &'name String>) -> bool {
    names.all(|name| is_archive(Path::new(name)))
}

/// Decodes a name without losing a letter, which could merge the folders of two students.
fn decode_name(bytes: &[u8], mut extra_fields: ExtraFields<'_>) -> String {
    // The Unicode Path field has a version, and the checksum of the name that it replaces (APPNOTE, section 4.6.9).
    let unicode = extra_fields.find(|(id, _)| *id == ExtraFieldId::INFO_ZIP_UNICODE_PATH);
    let unicode = unicode.and_then(|(_, field)| {
        field.strip_prefix(&[1])?.strip_prefix(&rawzip::crc32(bytes).to_le_bytes())
    });
    let bytes = unicode.filter(|name| !name.is_empty()).unwrap_or(bytes);
    String::from_utf8(bytes.to_vec()).unwrap_or_else(|_| {
        let letters: Vec<char> = ('\0'..='\x7f').chain(CODE_PAGE_437.chars()).collect();
        bytes.iter().map(|byte| letters[usize::from(*byte)]).collect()
    })
}

/// The files and folders of an archive. Their paths begin with its name, and an error is the reason to refuse all of them.
#[derive(Debug)]
pub struct Archive<Bytes> {
    zip: ZipSliceArchive<Bytes>,
    entries: std::vec::IntoIter<Entry>,
    /// A student's folder may be empty.
    folders: Vec<PathBuf>,
}

#[derive(Debug)]
struct Entry {
    path: PathBuf,
    place: ZipArchiveEntryWayfinder,
    is_deflated: bool,
    /// The stated size, beyond which nothing is unpacked, or `None` if the file is too large to be read.
    size: Option<usize>,
    checksum: u32,
}

/// The reason why an archive is refused.
#[derive(Clone, Copy, Debug, PartialEq, Eq, Error)]
pub enum ArchiveError {
    /// Its structure or a checksum is wrong.
    #[error("{}", text!("this archive is damaged or incomplete: download it again"))]
    Damaged,
    /// It needs a password.
    #[error("{}", text!("this archive is encrypted: unpack it, and grade its folder"))]
    Encrypted,
    /// It uses another compression than deflate.
    #[error("{}", text!("this archive is not compressed with deflate: unpack it, and grade its folder"))]
    OtherCompression,
    /// It has no files.
    #[error("{}", text!("this archive has no files"))]
    Empty,
    /// It is past the limits, which also hold for a folder in the app.
    #[error("{}", text!(
        "it has more than {files} files or {size} MB: grade it in parts",
        files = thousands(MAX_FILES as u64),
        size = MAX_UNPACKED_BYTES / 1_000_000
    ))]
    TooLarge,
}

impl<Bytes: AsRef<[u8]>> Archive<Bytes> {
    /// Reads the archive's table of contents.
    ///
    /// # Errors
    ///
    /// Fails if the archive is damaged, encrypted, empty, compressed in another way, or past a limit.
    pub fn open(name: &str, bytes: Bytes) -> Result<Self, ArchiveError> {
        let mut unclaimed_bytes = bytes.as_ref().len() as u64;
        let zip = ZipArchive::from_slice(bytes).map_err(|_| ArchiveError::Damaged)?;
        let mut entries = Vec::new();
        let mut folders = Vec::new();
        let mut total_size = 0;
        let mut record_count = 0;
        for record in zip.entries() {
            let record = record.map_err(|_| ArchiveError::Damaged)?;
            record_count += 1;
            // Entries that share their bytes could cause any amount of work.
            unclaimed_bytes = unclaimed_bytes
                .checked_sub(record.compressed_size_hint())
                .ok_or(ArchiveError::Damaged)?;
            let stored_path = decode_name(record.file_path().as_bytes(), record.extra_fields())
                .replace('\\', "/");
            let parts: Vec<&str> =
                stored_path.split('/').filter(|part| !["", ".", ".."].contains(part)).collect();
            let path = parts.join("/");
            if path.is_empty() || is_ignored(Path::new(&path)) {
                continue;
            }
            if stored_path.ends_with('/') {
                if folders.len() == 2 * MAX_FILES {
                    return Err(ArchiveError::TooLarge);
                }
                folders.push(format!("{name}/{path}").into());
                continue;
            }
            let method = record.compression_method();
            if record.flags().is_encrypted() {
                return Err(ArchiveError::Encrypted);
            }
            if ![CompressionMethod::STORE, CompressionMethod::DEFLATE].contains(&method) {
                return Err(ArchiveError::OtherCompression);
            }
            let size = usize::try_from(record.uncompressed_size_hint())
                .ok()
                .filter(|size| *size <= MAX_FILE_BYTES);
            total_size += size.unwrap_or(0);
            if entries.len() == MAX_FILES || total_size > MAX_UNPACKED_BYTES {
                return Err(ArchiveError::TooLarge);
            }
            entries.push(Entry {
                path: format!("{name}/{path}").into(),
                place: record.wayfinder(),
                is_deflated: method == CompressionMethod::DEFLATE,
                size,
                checksum: record.crc32(),
            });
        }
        if record_count < zip.entries_hint() {
            return Err(ArchiveError::Damaged);
        }
        if entries.is_empty() {
            return Err(ArchiveError::Empty);
        }
        Ok(Self { zip, entries: entries.into_iter(), folders })
    }

    fn unpack(&self, entry: &Entry) -> Option<Item> {
        let Some(size) = entry.size else { return Some(Item::too_large(&entry.path)) };
        let packed = self.zip.get_entry(entry.place).ok()?.data();
        let bytes = if entry.is_deflated {
            decompress_to_vec_with_limit(packed, size + 1).ok()?
        } else {
            packed.to_vec()
        };
        (bytes.len() == size && rawzip::crc32(&bytes) == entry.checksum)
            .then(|| Item::file(&entry.path, &bytes))
    }
}

impl<Bytes: AsRef<[u8]>> Iterator for Archive<Bytes> {
    type Item = Result<Item, ArchiveError>;

    fn next(&mut self) -> Option<Self::Item> {
        let Some(entry) = self.entries.next() else {
            return self.folders.pop().map(|path| Ok(Item::folder(&path, Vec::new())));
        };
        Some(self.unpack(&entry).ok_or(ArchiveError::Damaged))
    }
}
