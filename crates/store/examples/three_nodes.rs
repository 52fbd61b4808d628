//! Three nodes, wired by hand. Run it with `cargo run -p ringside-store --example three_nodes`.

use ringside_store::version::Context;
use ringside_store::{
    Config, Disk, Instant, Key, Node, NodeId, Output, Request, RequestId, Response, Value,
};

const MEMBERS: [NodeId; 3] = [NodeId(0), NodeId(1), NodeId(2)];

fn main() {
    let mut now = Instant::ZERO;
    let config = Config::default();
    let mut nodes = MEMBERS.map(|id| Node::new(config.clone(), Disk::new(id, 0, MEMBERS), now));
    let key = Key::new("colour");

    let put = Request::Put {
        key: key.clone(),
        value: Value::new("blue"),
        context: Context::new(),
        ttl: None,
    };
    nodes[0].handle_request(now, RequestId(1), put);
    assert!(run_until_reply(&mut nodes, &mut now).is_ok());

    nodes[2].handle_request(now, RequestId(2), Request::Get { key });
    let Response::Found { siblings, .. } = run_until_reply(&mut nodes, &mut now) else {
        panic!("the read has failed");
    };
    let values: Vec<&str> = siblings.values().map(Value::as_str).collect();
    println!("A read through C gets {values:?}.");
    assert_eq!(values, ["blue"]);
}

/// Plays the network and the clock, until a node replies to its client.
fn run_until_reply(nodes: &mut [Node], now: &mut Instant) -> Response {
    loop {
        let output = nodes.iter_mut().find_map(|node| Some((node.id(), node.poll_output()?)));
        match output {
            // To see a fault, drop or delay the message here.
            Some((from, Output::Send { to, message })) => {
                println!("{from} to {to}: {:?}", message.kind());
                nodes[to.index()].handle_message(*now, from, message);
            }
            Some((_, Output::Reply { response, .. })) => return response,
            // Events are only for observers.
            Some((_, Output::Event(_))) => {}
            // Every node waits, so jump to the next timer.
            None => {
                let next_timer = nodes.iter().filter_map(Node::poll_timeout).min();
                *now = next_timer.expect("a request has a timeout");
                nodes.iter_mut().for_each(|node| node.handle_timeout(*now));
            }
        }
    }
}
