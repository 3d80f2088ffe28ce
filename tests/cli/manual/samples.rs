//! Checks that the outputs, screens and pictures in the docs match the real command output.
//!
//! A line ``` `prova …`: ``` introduces a `screen` block with the whole output.
//! A comment `<!-- prova … -->` introduces the image on the next line; `<!-- prova … > FILE -->` makes an image
//! that stands elsewhere on the page, for example in a table.

use super::{code_blocks, documentation_page_paths, read_page, repository_root};
use crate::{process_exit_code, prova, stderr_text, stdout_text};

pub(super) fn should_update_snapshots() -> bool {
    std::env::var_os("PROVA_REWRITE").is_some()
}

/// Runs a command line and returns its output. Text in double quotes is passed as one argument.
fn command_output(command: &str) -> String {
    let args = command.split('"').enumerate().flat_map(|(index, part)| match index % 2 {
        0 => part.split_whitespace().collect(),
        _ => vec![part],
    });
    let output = prova(&args.collect::<Vec<&str>>(), &repository_root());
    assert_eq!(process_exit_code(&output), 0, "prova {command}: {}", stderr_text(&output));
    stdout_text(&output)
}

#[test]
fn text_frame_has_borders_whatever_the_terminal_supports() {
    let mut command = crate::program::command();
    command.args(["frame", "node-failure", "--at", "40s"]).env("COLORTERM", "truecolor");
    let text = stdout_text(&command.env_remove("NO_COLOR").output().unwrap());
    assert!(text.contains("╭─ n1"), "{text}");
}

#[test]
fn manual_samples_are_real_output() {
    let mut count = 0;
    for name in documentation_page_paths() {
        let page = read_page(&name);
        let fence = "```screen\n";
        let mut regenerated = String::new();
        let mut rest = page.as_str();
        for documented in code_blocks(&page, "screen") {
            let (before, after) = rest.split_once(&format!("{fence}{documented}")).unwrap();
            let line = before.trim_end().lines().last().unwrap_or_default();
            let command = line.strip_prefix("`prova ").and_then(|rest| rest.strip_suffix("`:"));
            let command = command.unwrap_or_else(|| panic!("{name}: `{line}` is no command"));
            let real = command_output(command);
            assert!(
                should_update_snapshots() || documented == real,
                "{name}: `prova {command}` prints\n{real}"
            );
            regenerated.extend([before, fence, real.as_str()]);
            rest = after;
            count += 1;
        }
        regenerated.push_str(rest);
        if regenerated != page {
            std::fs::write(repository_root().join(&name), regenerated).unwrap();
        }
    }
    assert!(count >= 4, "only {count} `screen` blocks were found");
}

#[test]
fn manual_samples_include_current_unclipped_pictures() {
    let mut checked = Vec::new();
    for name in documentation_page_paths() {
        let page = read_page(&name);
        let lines: Vec<&str> = page.lines().collect();
        let pictures = lines.windows(2).filter_map(|pair| {
            let command = pair[0].strip_prefix("<!-- prova ")?.strip_suffix(" -->")?;
            command
                .split_once(" > ")
                .or_else(|| Some((command, pair[1].split_once("](")?.1.strip_suffix(')')?)))
        });
        for (command, link) in pictures {
            assert!(page.contains(&format!("]({link})")), "{name} does not show {link}");
            let file = repository_root().join(&name).parent().unwrap().join(link);
            let svg = command_output(command);
            if should_update_snapshots() {
                std::fs::write(&file, &svg).unwrap();
            }
            assert!(read_page(&file) == svg, "{link} is not what `prova {command}` draws");
            assert_eq!(find_overflow(&svg), None, "{link}: its right edge is cut off");
            checked.push(file.file_name().unwrap().to_owned());
        }
    }
    for entry in std::fs::read_dir(repository_root().join("book/pictures")).unwrap() {
        let file = entry.unwrap().file_name();
        assert!(checked.contains(&file), "no page shows {file:?} under its command");
    }
}

/// The first SVG element that extends past the right edge.
fn find_overflow(svg: &str) -> Option<&str> {
    let number = |line: &str, name: &str| -> Option<usize> {
        let (_, rest) = line.split_once(&format!(" {name}=\""))?;
        rest.split('"').next()?.parse().ok()
    };
    let width = svg.lines().find_map(|line| number(line, "width")).unwrap();
    svg.lines().find(|line| {
        let length = number(line, "textLength").or_else(|| number(line, "width"));
        number(line, "x").zip(length).is_some_and(|(x, length)| x + length > width)
    })
}
