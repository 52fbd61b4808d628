//! The program's memory.

use js_sys::{ArrayBuffer, WebAssembly};
use wasm_bindgen::JsCast;

/// The size of the block that is kept free, in bytes.
const RESERVE_BYTES: usize = 4 << 20;

/// Returns the size of the program's memory, in bytes.
pub(crate) fn size() -> u64 {
    let memory: WebAssembly::Memory = wasm_bindgen::memory().unchecked_into();
    u64::from(memory.buffer().unchecked_into::<ArrayBuffer>().byte_length())
}

/// Makes the memory grow in large steps. By itself the allocator adds 64 KiB at a time, and each step makes the browser
/// collect its garbage, which takes up to a third of a replay's time.
pub(crate) fn reserve() {
    drop(std::hint::black_box(Vec::<u8>::with_capacity(RESERVE_BYTES)));
}
