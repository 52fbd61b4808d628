//! Strips what terminals, emails and documents add around the content of a file.

use anstream::adapter::strip_str;

/// The prefixes of the lines that fence a code block in Markdown and in Jira.
const FENCES: [&str; 4] = ["```", "~~~", "{code", "{noformat}"];
/// The maximum length of a shell prompt.
const MAX_PROMPT_BYTES: usize = 120;
const ESCAPE: char = '\u{1b}';

/// Returns a text without its surroundings, or `None` if it has none. Removed lines become empty lines.
pub(super) fn strip(text: &str) -> Option<String> {
    let has_bare_carriage_return = || text.split('\r').skip(1).any(|rest| !rest.starts_with('\n'));
    let is_surrounding = |line: &str| is_fence(line) || is_quoted(line) || is_prompt(line);
    if !text.contains(ESCAPE) && !has_bare_carriage_return() && !text.lines().any(is_surrounding) {
        return None;
    }
    // Colours are stripped line by line, so that an unfinished escape sequence cannot swallow the next lines.
    let lines: Vec<String> = text.split('\n').map(|line| strip_str(line).to_string()).collect();
    // A terminal recording may end a line with two carriage returns.
    let text = lines.join("\n").replace("\r\r\n", "\n").replace("\r\n", "\n");
    let text = text.replace('\r', "\n");
    let non_empty_lines = || text.lines().filter(|line| !line.trim().is_empty());
    // In an email, the content is the quoted lines. In a document, the content is inside the fences.
    let is_quotation =
        2 * non_empty_lines().filter(|line| is_quoted(line)).count() > non_empty_lines().count();
    let mut is_outside = text.lines().map(unquoted).filter(|line| is_fence(line)).count() > 1;
    let has_fences = is_outside;
    let mut stripped = String::with_capacity(text.len());
    for line in text.lines() {
        let content = unquoted(line);
        if is_fence(content) {
            is_outside = has_fences && !is_outside;
        } else if !is_outside && !is_prompt(content) && (is_quoted(line) || !is_quotation) {
            stripped += content;
        }
        stripped.push('\n');
    }
    Some(stripped)
}

fn is_fence(line: &str) -> bool {
    let line = line.trim_start();
    line.starts_with(['`', '~', '{']) && FENCES.iter().any(|fence| line.starts_with(fence))
}

fn is_quoted(line: &str) -> bool {
    line.trim_start().starts_with('>')
}

/// Removes the leading quote marks from a line, and the space after each mark.
fn unquoted(mut line: &str) -> &str {
    while let Some(rest) = line.trim_start().strip_prefix('>') {
        line = rest.trim_prefix(' ');
    }
    line
}

/// Whether a line is a shell prompt, with or without a command. A cassandra-stress command does not count, because it
/// describes a workload.
fn is_prompt(line: &str) -> bool {
    let line = line.trim_start();
    let mut head = line.bytes().take(MAX_PROMPT_BYTES);
    let Some(end) = head.position(|byte| b"$#%>,;\"={".contains(&byte)) else { return false };
    let prefix = &line[..end];
    let rest = &line[end + 1..];
    let ends_word = rest.is_empty() || rest.starts_with(' ');
    let is_shell =
        || prefix.trim_start_matches('-').starts_with("bash-") || prefix.starts_with("sh-");
    let is_prompt_prefix = || prefix.contains('@') || prefix.starts_with(['~', '/']) || is_shell();
    let is_prompt = match line.as_bytes()[end] {
        b'$' => ends_word && (prefix.is_empty() || is_prompt_prefix()),
        b'#' | b'%' => ends_word && is_prompt_prefix(),
        b'>' => prefix.trim_start_matches("PS ").get(1..3) == Some(":\\"),
        _ => false,
    };
    is_prompt && !line.contains("cassandra-stress ")
}

#[cfg(test)]
mod tests {
    use proptest::prelude::*;

    use super::*;

    #[test]
    fn what_surrounds_a_table_is_taken_off_and_its_lines_keep_their_numbers() {
        for text in [
            "[root@db-4 data]# cat x\nw,ars\n  1,2\nops@db-4:~$ ",
            "$ cat x\rw,ars\r  1,2\r-bash-4.2$\r",
            "PS C:\\Users\\ops> type x\r\nw,ars\r\n  1,2\r\nC:\\>\r\n",
            "\u{1b}]0;title\u{7}\n\u{1b}[1;36mw\u{1b}[0m,ars\u{1b}(B\r\r\n  1,2\u{1b}[K\n\n",
            "They wrote:\n> > w,ars\n>>   1,2\n>\n",
            "```csv\nw,ars\n  1,2\n``` \n",
            "{noformat}\nw,ars\n  1,2\n{noformat}",
        ] {
            assert_eq!(strip(text).as_deref(), Some("\nw,ars\n  1,2\n\n"), "{text:?}");
        }
        let document = "Our delays:\n~~~\n1\n~~~\nAre they good?\n";
        assert_eq!(strip(document).as_deref(), Some("\n\n1\n\n\n"));
        let answer = "> How fast is it?\nms\n1\n";
        assert_eq!(strip(answer).as_deref(), Some("How fast is it?\nms\n1\n"));
    }

    #[test]
    fn content_that_resembles_surroundings_stays() {
        for text in [
            "# a comment\r\n#[StartTime: 1]\r\n50% 1.5\r\n",
            "{\"a\": \"me@host$ x\"}\n[{:a \"x@y]# z\"}]\n",
            "url=ops@db-4# x\n",
            "$ cassandra-stress write n=5\n",
        ] {
            assert_eq!(strip(text), None, "{text:?}");
        }
    }

    proptest! {
        #[test]
        fn no_line_is_lost(text in "([a@$#> `~\né\\[\\]\u{1b}]|```){0,40}z") {
            let lines = strip(&text).map_or(text.lines().count(), |stripped| stripped.lines().count());
            prop_assert!(text.lines().count() - lines <= 1, "a last line may be all colours");
        }
    }
}
