//! Reads and writes fields that a later version added at the end of a body.
//!
//! A missing field gets its default value, so a body of 0.4 can be read. A default value is not written,
//! so a member of 0.4 can read the body while the field has its default. Each value has only one
//! encoding: an explicitly written default is rejected.

use std::io::{Chain, Error, ErrorKind, Read, Result, Write};

use borsh::{BorshDeserialize, BorshSerialize};

/// For `#[borsh(deserialize_with)]`.
pub(super) fn read<T, R>(reader: &mut R) -> Result<T>
where
    T: BorshDeserialize + Default + PartialEq,
    R: Read,
{
    let mut first = [0; 1];
    if reader.read(&mut first)? == 0 {
        return Ok(T::default());
    }
    let mut whole: Chain<&[u8], &mut R> = first.as_slice().chain(reader);
    let value = T::deserialize_reader(&mut whole)?;
    if value == T::default() {
        return Err(Error::new(ErrorKind::InvalidData, "a default must be left out"));
    }
    Ok(value)
}

/// For `#[borsh(serialize_with)]`.
pub(super) fn write<T, W>(value: &T, writer: &mut W) -> Result<()>
where
    T: BorshSerialize + Default + PartialEq,
    W: Write,
{
    if *value == T::default() { Ok(()) } else { value.serialize(writer) }
}
