//! Reorders the functions of a module so that it compresses better.
//!
//! A compressor refers to earlier bytes, and a near reference is shorter than a far reference. So each function is
//! followed by the function that is most similar to the last few.

use std::convert::Infallible;

use anyhow::Result;
use wasm_encoder::reencode::{Error, Reencode};
use wasm_encoder::{CodeSection, FunctionSection, Module};
use wasmparser::{CodeSectionReader, FunctionSectionReader, Parser, Payload, TypeRef};

/// The length of the byte sequences by which functions are compared.
const SEQUENCE_LENGTH: usize = 6;

/// A sequence that occurs in this many functions or more is too common to show that they are similar.
const MAX_FUNCTIONS_PER_SEQUENCE: usize = 200;

/// The factor by which a function's influence on the order decays with each function that is placed after it.
const DECAY: f64 = 0.92;

/// Returns the same module with similar functions next to each other.
pub(crate) fn reorder(module: &[u8]) -> Result<Vec<u8>> {
    let mut import_count = 0;
    let mut bodies = Vec::new();
    for payload in Parser::new(0).parse_all(module) {
        match payload? {
            Payload::ImportSection(section) => {
                for import in section.into_imports() {
                    import_count += u32::from(matches!(import?.ty, TypeRef::Func(_)));
                }
            }
            Payload::CodeSectionEntry(body) => bodies.push(body.as_bytes()),
            _ => {}
        }
    }
    let order = order_by_similarity(&bodies);
    let mut new_indices: Vec<u32> = (0..import_count).collect();
    new_indices.resize(new_indices.len() + order.len(), 0);
    for (old, new) in order.iter().zip(import_count..) {
        new_indices[import_count as usize + old] = new;
    }
    let mut reordered = Module::new();
    Reordering { order, new_indices }.parse_core_module(&mut reordered, Parser::new(0), module)?;
    Ok(reordered.finish())
}

/// Returns the indices of the bodies in their new order.
pub(crate) fn order_by_similarity(bodies: &[&[u8]]) -> Vec<usize> {
    let mut occurrences: Vec<(u64, usize)> = Vec::new();
    for (index, body) in bodies.iter().enumerate() {
        let sequences = body.array_windows::<SEQUENCE_LENGTH>();
        let number =
            |bytes: &[u8]| bytes.iter().fold(0, |number, byte| number << 8 | u64::from(*byte));
        occurrences.extend(sequences.map(|sequence| (number(sequence), index)));
    }
    occurrences.sort_unstable();
    occurrences.dedup();
    // For each body and each of its sequences, all bodies that share the sequence.
    let mut shared = vec![Vec::new(); bodies.len()];
    for sharers in occurrences.chunk_by(|one, other| one.0 == other.0) {
        if (2..MAX_FUNCTIONS_PER_SEQUENCE).contains(&sharers.len()) {
            sharers.iter().for_each(|(_, index)| shared[*index].push(sharers));
        }
    }
    // A long body shares more sequences by chance, so its score is scaled down.
    let scales: Vec<f64> = bodies.iter().map(|body| (body.len() as f64).recip()).collect();
    let mut similarity = vec![0.0_f64; bodies.len()];
    let mut remaining: Vec<usize> = (0..bodies.len()).collect();
    let mut order = Vec::new();
    while let Some(position) = (0..remaining.len())
        .max_by(|one, other| similarity[remaining[*one]].total_cmp(&similarity[remaining[*other]]))
    {
        let next = remaining.remove(position);
        order.push(next);
        remaining.iter().for_each(|index| similarity[*index] *= DECAY);
        for sharers in &shared[next] {
            for (_, index) in *sharers {
                similarity[*index] += scales[*index] / sharers.len() as f64;
            }
        }
    }
    order
}

/// Re-encodes a module with its functions in a new order.
struct Reordering {
    /// The old positions of the module's own functions, in their new order.
    order: Vec<usize>,
    /// Maps each function's old index to its new index. Imported functions come first, and keep their indices.
    new_indices: Vec<u32>,
}

impl Reencode for Reordering {
    type Error = Infallible;

    fn function_index(&mut self, old: u32) -> Result<u32, Error> {
        Ok(self.new_indices[old as usize])
    }

    fn parse_function_section(
        &mut self,
        functions: &mut FunctionSection,
        section: FunctionSectionReader<'_>,
    ) -> Result<(), Error> {
        let types: Vec<u32> = section.into_iter().collect::<Result<_, _>>()?;
        for old in &self.order {
            functions.function(types[*old]);
        }
        Ok(())
    }

    fn parse_code_section(
        &mut self,
        code: &mut CodeSection,
        section: CodeSectionReader<'_>,
    ) -> Result<(), Error> {
        let bodies: Vec<_> = section.into_iter().collect::<Result<_, _>>()?;
        for old in self.order.clone() {
            self.parse_function_body(code, bodies[old].clone())?;
        }
        Ok(())
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn similar_bodies_become_neighbours_and_none_is_lost() {
        let bodies: [&[u8]; 5] = [
            b"read the first replica",
            b"0123456789 0123456789",
            b"short",
            b"read the first replica again",
            b"x 0123456789",
        ];
        let order = order_by_similarity(&bodies);
        let position_of = |body: usize| order.iter().position(|index| *index == body).unwrap();
        assert_eq!(position_of(0).abs_diff(position_of(3)), 1, "{order:?}");
        assert_eq!(position_of(1).abs_diff(position_of(4)), 1, "{order:?}");
        assert!(order.len() == 5 && order.contains(&2), "{order:?}");
    }
}
