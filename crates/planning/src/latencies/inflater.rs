//! Decompression of the many short zlib streams in a log of `HdrHistogram`.
//!
//! `zlib-rs` is twice as fast at this as `miniz_oxide`, which builds its tables anew for each stream. The app uses
//! `miniz_oxide` anyway, because it needs that library for links and would otherwise download both.

/// The maximum length of a stream after decompression, in bytes.
const MAX_UNPACKED_BYTES: usize = 1 << 26;

#[cfg(not(target_arch = "wasm32"))]
pub(super) use fast::Inflater;
#[cfg(target_arch = "wasm32")]
pub(super) use small::Inflater;

#[cfg(not(target_arch = "wasm32"))]
mod fast {
    use zlib_rs::{Inflate, InflateFlush, Status};

    use super::MAX_UNPACKED_BYTES;

    /// The binary logarithm of the largest window of a stream.
    const WINDOW_BITS: u8 = 15;

    /// A decompressor, which reuses its memory.
    pub(crate) struct Inflater {
        state: Inflate,
        plain: Vec<u8>,
    }

    impl Inflater {
        pub(crate) fn new() -> Self {
            Self { state: Inflate::new(true, WINDOW_BITS), plain: vec![0; 1 << 16] }
        }

        /// Unpacks a stream. Returns `None` if it is damaged or too long.
        pub(crate) fn unpack(&mut self, stream: &[u8]) -> Option<&[u8]> {
            loop {
                self.state.reset(true);
                let result = self.state.decompress(stream, &mut self.plain, InflateFlush::Finish);
                let length = self.state.total_out() as usize;
                match result {
                    Ok(Status::StreamEnd) => return Some(&self.plain[..length]),
                    Ok(_) if length == self.plain.len() && length < MAX_UNPACKED_BYTES => {
                        self.plain.resize((length * 8).min(MAX_UNPACKED_BYTES), 0);
                    }
                    _ => return None,
                }
            }
        }
    }
}

#[cfg(any(test, target_arch = "wasm32"))]
mod small {
    use miniz_oxide::inflate::decompress_to_vec_zlib_with_limit;

    /// A decompressor with the last stream that it has unpacked.
    pub(crate) struct Inflater(Vec<u8>);

    impl Inflater {
        pub(crate) const fn new() -> Self {
            Self(Vec::new())
        }

        /// Unpacks a stream. Returns `None` if it is damaged or too long.
        pub(crate) fn unpack(&mut self, stream: &[u8]) -> Option<&[u8]> {
            self.0 = decompress_to_vec_zlib_with_limit(stream, super::MAX_UNPACKED_BYTES).ok()?;
            Some(&self.0)
        }
    }
}

#[cfg(all(test, not(target_arch = "wasm32")))]
mod tests {
    use super::*;

    #[test]
    fn both_unpack_whole_streams_and_refuse_damaged_ones() {
        let plain: Vec<u8> = (0..200_000_u32).map(|number| (number % 251) as u8).collect();
        let packed = miniz_oxide::deflate::compress_to_vec_zlib(&plain, 6);
        let mut changed = packed.clone();
        changed[packed.len() - 1] ^= 1;
        let cases = [
            (&packed[..], Some(&plain[..])),
            (&packed[..packed.len() / 2], None),
            (&changed, None),
        ];
        for (stream, expected) in cases {
            assert_eq!(Inflater::new().unpack(stream), expected);
            assert_eq!(small::Inflater::new().unpack(stream), expected);
        }
    }
}
