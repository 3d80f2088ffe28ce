//! Outputs, screens and pictures on the pages are what their commands print.
//!
//! A line ``` `prova …`: ``` introduces a `screen` block (the whole output) or a `shortened` block (the
//! output of `run` with two cuts). A comment `<!-- prova … -->` introduces the image on the next line.

use super::{blocks, pages, read, root};
use crate::{code, err, out, prova};

fn is_blessing() -> bool {
    std::env::var_os("PROVA_BLESS").is_some()
}

/// The output of a command line; double quotes keep words together.
fn printed(command: &str) -> String {
    let words = command.split('"').enumerate().flat_map(|(place, part)| match place % 2 {
        0 => part.split_whitespace().collect(),
        _ => vec![part],
    });
    let output = prova(&words.collect::<Vec<&str>>(), &root());
    assert_eq!(code(&output), 0, "prova {command}: {}", err(&output));
    out(&output)
}

#[test]
fn manual_samples_are_real_output() {
    for (info, least) in [("screen", 3), ("shortened", 1)] {
        let mut count = 0;
        for name in pages() {
            let page = read(&name);
            let fence = format!("```{info}\n");
            let mut regenerated = String::new();
            let mut rest = page.as_str();
            for shown in blocks(&page, info) {
                let (before, after) = rest.split_once(&format!("{fence}{shown}")).unwrap();
                let line = before.trim_end().lines().last().unwrap_or_default();
                let command = line.strip_prefix("`prova ").and_then(|own| own.strip_suffix("`:"));
                let command = command.unwrap_or_else(|| panic!("{name}: `{line}` is no command"));
                let real = printed(command);
                let real = if info == "shortened" { shortened(&real) } else { real };
                assert!(is_blessing() || shown == real, "{name}: `prova {command}` prints\n{real}");
                regenerated.extend([before, fence.as_str(), real.as_str()]);
                rest = after;
                count += 1;
            }
            regenerated.push_str(rest);
            if regenerated != page {
                std::fs::write(root().join(&name), regenerated).unwrap();
            }
        }
        assert!(count >= least, "only {count} `{info}` blocks were found");
    }
}

#[test]
fn manual_samples_include_real_pictures_with_both_edges() {
    let mut checked = Vec::new();
    for name in pages() {
        let page = read(&name);
        let lines: Vec<&str> = page.lines().collect();
        let pictures = lines.windows(2).filter_map(|pair| {
            let command = pair[0].strip_prefix("<!-- prova ")?.strip_suffix(" -->")?;
            Some((command, pair[1].split_once("](")?.1.strip_suffix(')')?))
        });
        for (command, link) in pictures {
            let file = root().join(&name).parent().unwrap().join(link);
            let drawn = printed(command);
            if is_blessing() {
                std::fs::write(&file, &drawn).unwrap();
            }
            assert!(read(&file) == drawn, "{link} is not what `prova {command}` draws");
            assert_eq!(beyond(&drawn), None, "{link}: its right edge is cut off");
            checked.push(file.file_name().unwrap().to_owned());
        }
    }
    for entry in std::fs::read_dir(root().join("book/pictures")).unwrap() {
        let file = entry.unwrap().file_name();
        assert!(checked.contains(&file), "no page shows {file:?} under its command");
    }
}

/// What a picture draws beyond its right edge.
fn beyond(svg: &str) -> Option<&str> {
    let number = |line: &str, name: &str| -> Option<usize> {
        let (_, rest) = line.split_once(&format!(" {name}=\""))?;
        rest.split('"').next()?.parse().ok()
    };
    let wide = svg.lines().find_map(|line| number(line, "width")).unwrap();
    svg.lines().find(|line| {
        let long = number(line, "textLength").or_else(|| number(line, "width"));
        number(line, "x").zip(long).is_some_and(|(x, long)| x + long > wide)
    })
}

/// A run without its notes and without most of its beginning.
fn shortened(run: &str) -> String {
    let lines: Vec<&str> = run.lines().map(str::trim_end).collect();
    let first = lines.iter().position(|line| line.starts_with('[')).unwrap();
    let fault = lines.iter().position(|line| line.contains('✖')).unwrap();
    let parts = [&lines[..2], &["…"], &lines[first..first + 8], &["…"], &lines[fault - 2..]];
    format!("{}\n", parts.concat().join("\n"))
}
