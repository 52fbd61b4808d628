//! The section with the links that repeat the runs.

use super::document::Block;
use super::run::ReportedRun;
use ringside_lab::format::moment;

/// Returns the section with the links. `base_url` is the URL of the app, if it is known.
pub(super) fn blocks(runs: &[ReportedRun<'_>], base_url: Option<&str>) -> Vec<Block> {
    let mut blocks = vec![
        Block::Heading("Reproduce it"),
        Block::Text(
            "A link contains the whole run: the scenario, the seed and every command. It reproduces \
             the run exactly, which you can verify with the digest."
                .to_owned(),
        ),
    ];
    for run in runs {
        let at = moment(run.lab.now());
        let digest = run.lab.digest();
        blocks.push(Block::Text(format!("{}, up to {at}, with the digest {digest}:", run.name)));
        let link = match run.lab.link_to_now() {
            Ok(link) => format!("#{link}"),
            Err(error) => {
                blocks.push(Block::Text(format!("There is no link: {error}.")));
                continue;
            }
        };
        if let Some(base_url) = base_url {
            // The URL may already contain another run after its `#`.
            let app_url = base_url.split('#').next().unwrap_or_default();
            let text = format!("Open {} in Ringside", run.lab.scenario().title);
            blocks.push(Block::Link { text, url: format!("{app_url}{link}") });
        } else {
            blocks.push(Block::Text(
                "Run this command, or append the quoted text to the app's address:".to_owned(),
            ));
        }
        blocks.push(Block::Code(format!("ringside run \"{link}\"")));
    }
    blocks
}
