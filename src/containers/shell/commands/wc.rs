//! `wc`: counts lines, words, characters and bytes.

use super::support::*;

const COLUMNS: [&str; 4] = ["l", "w", "m", "c"];

pub(super) fn start(cx: &mut Context, args: &[String]) -> Outcome {
    let options = Options::parse(cx, args, "l|lines w|words m|chars c|bytes")?;
    let mut shown: Vec<_> =
        (0..COLUMNS.len()).filter(|index| options.has(COLUMNS[*index])).collect();
    if shown.is_empty() {
        shown = vec![0, 1, 3];
    }
    let file_count = options.operands.len();
    let sizes = options
        .operands
        .iter()
        .flat_map(|name| stat(cx, name))
        .map(|inode| inode.bytes().len() as u64);
    let width = match (shown.len(), file_count) {
        (1, 0 | 1) => 0,
        _ if !is_gnu(cx) => 9,
        (_, 0) => 7,
        _ => sizes.sum::<u64>().to_string().len(),
    };
    let row = move |counts: [u64; 4], label: &str| {
        shown.iter().map(|index| format!("{:width$}", counts[*index])).collect::<Vec<_>>().join(" ")
            + label
    };
    let (mut counts, mut totals, mut label, mut is_in_word) =
        ([0; 4], [0; 4], String::new(), false);
    filter(options.operands, Unit::Chunk, move |cx, item| {
        match item {
            Item::Open(name) if file_count > 0 => (label, is_in_word) = (format!(" {name}"), false),
            Item::Data(bytes) => {
                for byte in bytes {
                    let was_in_word = is_in_word;
                    is_in_word =
                        !byte.is_ascii_whitespace() && (was_in_word || !byte.is_ascii_control());
                    counts[0] += u64::from(*byte == b'\n');
                    counts[1] += u64::from(is_in_word && !was_in_word);
                    counts[2] += u64::from(byte & 0xc0 != 0x80);
                    counts[3] += 1;
                }
            }
            Item::Close => {
                totals.iter_mut().zip(counts).for_each(|(total, count)| *total += count);
                print_line(cx, row(std::mem::take(&mut counts), &label));
            }
            Item::Finish(_) if file_count > 1 => print_line(cx, row(totals, " total")),
            Item::Open(_) | Item::Finish(_) => {}
        }
        Ok(Flow::More)
    })
}
