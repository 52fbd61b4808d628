//! Read repair: a read sends replicas the versions that they lack.

use smallvec::SmallVec;

use crate::NodeId;
use crate::settings::Order;
use crate::version::Siblings;

/// Replicas with the versions that each of them lacks.
pub(crate) type Repairs = SmallVec<(NodeId, Siblings), 2>;

/// Returns the versions that each replica lacks. `found` has the newest versions
/// among all answers, and `known` has what each replica answered.
pub(crate) fn take(found: &Siblings, known: &mut [(NodeId, Siblings)], order: Order) -> Repairs {
    let mut repairs = Repairs::new();
    for (node, held) in known {
        let lacking = found.lacking(held, order);
        if !lacking.is_empty() {
            // A late answer must not repeat this repair (Dynamo, section 5).
            held.merge(&lacking, order);
            repairs.push((*node, lacking));
        }
    }
    repairs
}

#[cfg(test)]
mod tests {
    use std::sync::Arc;

    use super::*;
    use crate::Value;
    use crate::version::{Actor, Context, Dot, Version};

    fn version(node: u16, counter: u64, past: &Siblings) -> Arc<Version> {
        let dot = Dot { actor: Actor { node: NodeId(node), generation: 0 }, counter };
        let past = past.context();
        let value = Some(Value::new("v"));
        Arc::new(Version::for_test(dot, past, value))
    }

    fn set(versions: &[&Arc<Version>]) -> Siblings {
        let mut set = Siblings::new();
        versions.iter().for_each(|&version| {
            set.merge(&Siblings::of(Arc::clone(version)), Order::Dotted);
        });
        set
    }

    #[test]
    fn each_replica_gets_exactly_what_it_lacks() {
        let old = version(0, 1, &Siblings::new());
        let new = version(0, 2, &set(&[&old]));
        let aside = version(1, 1, &Siblings::new());
        assert_eq!(new.past, {
            let mut seen = Context::new();
            seen.insert(old.dot);
            seen
        });
        let found = set(&[&new, &aside]);
        let mut known = vec![
            (NodeId(0), set(&[&new, &aside])),
            (NodeId(1), set(&[&old, &aside])),
            (NodeId(2), Siblings::new()),
        ];
        let repairs = take(&found, &mut known, Order::Dotted);
        let expected = [(NodeId(1), set(&[&new])), (NodeId(2), found.clone())];
        assert_eq!(repairs.to_vec(), expected);
        assert!(take(&found, &mut known, Order::Dotted).is_empty(), "no repair is sent twice");
    }
}
