//! `cut`: selects the fields or bytes of each line.

use std::ops::RangeInclusive;

use super::support::*;

pub(super) fn start(cx: &mut Context, args: &[String]) -> Outcome {
    let options =
        Options::parse(cx, args, "f|fields= c|b|characters|bytes= d|delimiter= s|only-delimited")?;
    let list = options
        .value("f")
        .xor(options.value("c"))
        .ok_or_else(|| failure("expected a list of bytes, characters, or fields"))?;
    let ranges: Option<Vec<_>> = list.split(',').map(parse_range).collect();
    let ranges = ranges.ok_or_else(|| failure(format!("invalid range {list}")))?;
    let delimiter = match options.value("d").unwrap_or("\t").as_bytes() {
        [_, _, ..] if is_gnu(cx) => {
            return Err(failure("the delimiter must be a single character"));
        }
        bytes => bytes.first().copied().unwrap_or(0),
    };
    filter(options.operands.clone(), Unit::Line, move |cx, item| {
        let Item::Data(line) = item else { return Ok(Flow::More) };
        let line = without_newline(line);
        let select = |parts: &mut dyn Iterator<Item = &[u8]>, separator: &[u8]| {
            let chosen = parts
                .zip(1..)
                .filter(|(_, number)| ranges.iter().any(|range| range.contains(number)));
            chosen.map(|(part, _)| part).collect::<Vec<_>>().join(separator)
        };
        if options.has("c") {
            print_line(cx, select(&mut line.chunks(1), &[]));
        } else if line.contains(&delimiter) {
            print_line(cx, select(&mut line.split(|byte| *byte == delimiter), &[delimiter]));
        } else if !options.has("s") || (line.is_empty() && !is_gnu(cx)) {
            print_line(cx, line);
        }
        Ok(Flow::More)
    })
}

fn parse_range(text: &str) -> Option<RangeInclusive<u64>> {
    let (first, last) = text.split_once('-').unwrap_or((text, text));
    let bound =
        |text: &str, default| if text.is_empty() { Some(default) } else { text.parse().ok() };
    let range = bound(first, 1)?..=bound(last, u64::MAX)?;
    (!text.is_empty() && *range.start() > 0 && !range.is_empty()).then_some(range)
}
