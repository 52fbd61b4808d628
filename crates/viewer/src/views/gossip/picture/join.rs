//! The news of a join: who first told whom, and when.

use ringside_lab::views::gossip::{CountStep, Hearing, JoinNews};
use ringside_lab::views::ring::{Arrow, Fate};
use ringside_lab::{Endpoint, MessageKind};
use ringside_language::text;

use super::count_chart::CountChart;
use crate::drawing::Point;
use crate::drawing::scene::Text;
use crate::format;
use crate::views::ring::picture::{PlacedNode, RingPicture};

/// The most hearings that a screen reader is told.
const MAX_DESCRIBED: usize = 12;

/// Returns a numbered arrow for each message that first brought the news to a node.
pub(super) fn tellings(news: &JoinNews) -> Vec<Arrow> {
    let arrow = |(hearing, number): (&Hearing, u32)| {
        Some(Arrow {
            kind: MessageKind::Gossip,
            from: Endpoint::Node(hearing.teller?),
            to: Endpoint::Node(hearing.node),
            fate: Fate::Counted,
            words: number.to_string(),
            values: None,
        })
    };
    news.informed.iter().zip(1..).filter_map(arrow).collect()
}

/// Says beside each of some nodes how long after the join it knew of it.
pub(super) fn draw_labels(picture: &mut RingPicture<'_>, news: &JoinNews, nodes: &[PlacedNode]) {
    let time_of = |hearing: &Hearing| format::wait(hearing.at.since(news.began_at));
    picture.scene.describe(&format!("{}.", text!("{node} joins", node = news.node)));
    for hearing in news.informed.iter().take(MAX_DESCRIBED) {
        if let Some(teller) = hearing.teller {
            let time = time_of(hearing);
            picture
                .scene
                .describe(&text!("{teller} told {node} after {time}.", node = hearing.node));
        }
    }
    let origin = Point::default();
    for node in nodes {
        let forms = match news.informed.iter().find(|hearing| hearing.node == node.node) {
            Some(hearing) => {
                let time = time_of(hearing);
                vec![Text::word(origin, text!("knew after {time}")), Text::word(origin, time)]
            }
            None if node.node == news.node => vec![Text::word(origin, text!("new node"))],
            None => vec![Text::note(origin, text!("not yet" in "a node knows"))],
        };
        _ = forms.into_iter().any(|form| picture.label_node(node, form));
    }
}

pub(super) fn chart(news: &JoinNews) -> CountChart {
    let step = |(hearing, count): (&Hearing, usize)| CountStep {
        at: hearing.at,
        node: hearing.node,
        count,
    };
    CountChart {
        title: text!("Nodes that know of {node}", node = news.node),
        origin: Some((news.began_at, text!("join" in "the moment"))),
        steps: news.informed.iter().zip(1..).map(step).collect(),
        node_count: news.informed.len() + news.uninformed.len(),
    }
}
