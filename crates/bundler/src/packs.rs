//! Groups the modules that several chunks share into a few files.
//!
//! Splitting makes one module for each set of chunks that share code. There are hundreds, and most are smaller than the
//! headers of a request. Packed together they also compress much better.

use std::collections::BTreeSet;

/// A pack with fewer bytes than this is merged into another pack.
const MIN_PACK_BYTES: usize = 100_000;

/// The chunks that nearly every visit loads.
const COMMON_CHUNKS: [&str; 2] = ["input", "prover"];

/// The weight of an unneeded byte if a common chunk has to load it. For other chunks the weight is 1.
const COMMON_WEIGHT: usize = 100;

/// Modules that are loaded together.
#[derive(Debug, Default)]
pub(crate) struct Pack {
    /// The chunks that need at least one of the modules.
    pub(crate) chunks: BTreeSet<String>,
    pub(crate) modules: Vec<Vec<u8>>,
}

impl Pack {
    fn size(&self) -> usize {
        self.modules.iter().map(Vec::len).sum()
    }

    /// Returns the weighted number of this pack's bytes that the chunks of `other` would load needlessly after a merge.
    fn waste_for(&self, other: &Self) -> usize {
        let weight = |chunk: &String| {
            if COMMON_CHUNKS.contains(&chunk.as_str()) { COMMON_WEIGHT } else { 1 }
        };
        self.size() * other.chunks.difference(&self.chunks).map(weight).sum::<usize>()
    }

    /// Returns a WebAssembly file that contains each module as a custom section named `module`.
    pub(crate) fn into_file(self) -> Vec<u8> {
        let mut config = walrus::ModuleConfig::new();
        config.generate_name_section(false).generate_producers_section(false);
        let mut file = walrus::Module::with_config(config);
        for data in self.modules {
            file.customs.add(walrus::RawCustomSection { name: "module".to_owned(), data });
        }
        file.emit_wasm()
    }
}

/// Repeatedly merges the smallest pack into the pack where it wastes the fewest bytes, until no pack is too small.
pub(crate) fn merge_small(mut packs: Vec<Pack>) -> Vec<Pack> {
    loop {
        packs.sort_by_cached_key(Pack::size);
        if packs.len() < 2 || packs[0].size() >= MIN_PACK_BYTES {
            return packs;
        }
        let small = packs.remove(0);
        let waste = |other: &&mut Pack| small.waste_for(other) + other.waste_for(&small);
        let partner = packs.iter_mut().min_by_key(waste).expect("there is another pack");
        partner.chunks.extend(small.chunks);
        partner.modules.extend(small.modules);
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn pack(chunks: &[&str], size: usize) -> Pack {
        Pack {
            chunks: chunks.iter().map(|chunk| (*chunk).to_owned()).collect(),
            modules: vec![vec![0; size]],
        }
    }

    #[test]
    fn a_small_module_joins_the_pack_that_its_chunks_load_anyway() {
        let packs = merge_small(vec![
            pack(&["log", "run"], 120_000),
            pack(&["merkle", "gossip"], 300),
            pack(&["merkle", "gossip", "twins"], 140_000),
        ]);
        assert_eq!(packs.iter().map(Pack::size).collect::<Vec<_>>(), [120_000, 140_300]);
    }

    #[test]
    fn a_common_chunk_is_spared_what_it_does_not_need() {
        let packs = merge_small(vec![
            pack(&["input", "log", "run"], 120_000),
            pack(&["log", "run"], 30_000),
            pack(&["merkle", "run"], 140_000),
        ]);
        assert_eq!(packs.iter().map(Pack::size).collect::<Vec<_>>(), [120_000, 170_000]);
    }
}
