//! Removes the stubs through which a part calls the functions of other parts.
//!
//! A stub has a different index in each module, but the function table slot that it calls is the same everywhere. So
//! calling the slot directly compresses better.

use std::collections::BTreeMap;

use walrus::ir::{Instr, InstrSeq, VisitorMut, dfs_pre_order_mut};
use walrus::{FunctionId, LocalFunction, Module};

/// Replaces each call of a stub with the stub's body. The stubs are then unused.
pub(crate) fn inline(module: &mut Module) {
    let stubs =
        module.funcs.iter_local().filter_map(|(id, function)| Some((id, call_of_stub(function)?)));
    let mut inliner = Inliner(stubs.collect());
    for (_, function) in module.funcs.iter_local_mut() {
        let entry = function.entry_block();
        dfs_pre_order_mut(&mut inliner, function, entry);
    }
}

/// If a function is a stub that only forwards its arguments to a table slot, returns the two instructions that call the
/// slot.
fn call_of_stub(function: &LocalFunction) -> Option<[Instr; 2]> {
    let body = &function.block(function.entry_block()).instrs;
    let [gets @ .., (slot @ Instr::Const(_), _), (call @ Instr::CallIndirect(indirect), _)] =
        body.as_slice()
    else {
        return None;
    };
    let passes_arguments = gets.len() == function.args.len()
        && gets.iter().zip(&function.args).all(
            |((get, _), argument)| matches!(get, Instr::LocalGet(get) if get.local == *argument),
        );
    (passes_arguments && indirect.ty == function.ty()).then(|| [slot.clone(), call.clone()])
}

/// The instructions that replace a call of each stub.
struct Inliner(BTreeMap<FunctionId, [Instr; 2]>);

impl VisitorMut for Inliner {
    fn end_instr_seq_mut(&mut self, sequence: &mut InstrSeq) {
        for (instruction, location) in std::mem::take(&mut sequence.instrs) {
            if let Instr::Call(call) = &instruction
                && let Some(replacement) = self.0.get(&call.func)
            {
                sequence
                    .instrs
                    .extend(replacement.clone().map(|instruction| (instruction, location)));
            } else {
                sequence.instrs.push((instruction, location));
            }
        }
    }
}
