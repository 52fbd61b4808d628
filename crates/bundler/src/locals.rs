//! Renumbers the local variables of each function, the most used first. The same few numbers are then common in all
//! functions, which compresses better.

use std::cmp::Reverse;
use std::collections::BTreeMap;

use walrus::ir::{VisitorMut, dfs_pre_order_mut};
use walrus::{LocalId, Module};

/// Replaces the locals with new ones, which walrus numbers in the order of their creation.
pub(crate) fn renumber(module: &mut Module) {
    for (_, function) in module.funcs.iter_local_mut() {
        let entry = function.entry_block();
        let mut uses: BTreeMap<LocalId, usize> = BTreeMap::new();
        dfs_pre_order_mut(
            &mut EachLocal(&mut |local| *uses.entry(*local).or_default() += 1),
            function,
            entry,
        );
        let mut locals: Vec<LocalId> =
            uses.keys().copied().filter(|local| !function.args.contains(local)).collect();
        locals.sort_by_key(|local| Reverse(uses[local]));
        let replacements: BTreeMap<LocalId, LocalId> = locals
            .into_iter()
            .map(|old| (old, module.locals.add(module.locals.get(old).ty())))
            .collect();
        dfs_pre_order_mut(
            &mut EachLocal(&mut |local| *local = *replacements.get(local).unwrap_or(local)),
            function,
            entry,
        );
    }
}

struct EachLocal<'a>(&'a mut dyn FnMut(&mut LocalId));

impl VisitorMut for EachLocal<'_> {
    fn visit_local_id_mut(&mut self, local: &mut LocalId) {
        self.0(local);
    }
}
