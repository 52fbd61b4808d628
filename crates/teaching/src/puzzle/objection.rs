//! What is wrong with each wrong reason that the built-in puzzles offer for "It cannot be done".

use ringside_language::text;

/// Returns the objection to a wrong reason, which is given in English. A reason of a teacher's own has none.
pub fn objection_to(reason: &str) -> Option<&'static str> {
    Some(match reason {
        "A client remembers what it has read and written." => {
            text!("A client does not check an answer against its earlier ones.")
        }
        "A read stores its value on a quorum before it answers." => text!(
            "A read stores its value first only with blocking read repair, and only on disks that last."
        ),
        "A value stays on the node that coordinated its write." => {
            text!("A coordinator sends each write to all replicas.")
        }
        "A write reaches all replicas before it succeeds." => {
            text!("A write succeeds as soon as W replicas have it.")
        }
        "A write that fails is undone on every replica." => {
            text!("No message ever tells a replica to undo a write.")
        }
        "Every read quorum shares a replica with every write quorum." => {
            text!("Overlap needs R + W > N, and even then it does not rule out every surprise.")
        }
        "The coordinator always holds the newest value." => {
            text!("Any node can coordinate, even one that has missed the write.")
        }
        "The store always keeps only the later of two writes." => {
            text!("The store cannot know which write was really later.")
        }
        _ => return None,
    })
}
