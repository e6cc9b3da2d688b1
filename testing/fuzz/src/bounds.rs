//! Checks decoders against invariant 16 (docs/internals/invariants.md): any bytes decode to an error or to a value that
//! encodes to the same bytes, and the memory used is bounded by their number.

use igra_test_kit::memory::Counting;
pub use igra_test_kit::memory::peak_of;

#[global_allocator]
static ALLOCATOR: Counting = Counting;

/// The name of a target, and the function that checks any bytes.
pub type Target = (&'static str, fn(&[u8]));

/// Bytes of memory that a decoder may use for any input: errors with their texts, and the one mebibyte that borsh
/// reserves for plain bytes as soon as it has read their length.
pub const AT_LEAST: usize = (1 << 20) + (64 << 10);
/// Bytes of memory that a decoder may use for each byte of input. An empty list has four bytes and becomes a vector of
/// 24, and a growing vector holds its old and its new buffer at once.
pub const FOR_EACH_BYTE: usize = 32;

/// Decodes the bytes, then checks the result and the memory that decoding used.
pub fn reads_back<T>(
    bytes: &[u8],
    decode: impl FnOnce(&[u8]) -> Option<T>,
    encode: impl FnOnce(&T) -> Vec<u8>,
) {
    let (value, peak) = peak_of(|| decode(bytes));
    let most = AT_LEAST + FOR_EACH_BYTE * bytes.len();
    assert!(peak <= most, "{} bytes took {peak} bytes of memory, more than {most}", bytes.len());
    if let Some(value) = value {
        assert_eq!(encode(&value), bytes, "the value encodes to other bytes");
    }
}
