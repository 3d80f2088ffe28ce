//! `sort`: sorts lines in the C locale.

use std::cmp::Ordering;

use super::support::*;

const FLAGS: [&str; 5] = ["n", "h", "r", "f", "b"];

/// A sort key: a range of fields, numbered from 1, and the options for comparing it.
#[derive(Clone)]
struct Key {
    first: u32,
    last: u32,
    flags: String,
}

pub(super) fn start(cx: &mut Context, args: &[String]) -> Outcome {
    let spec = "n|numeric-sort h|human-numeric-sort r|reverse f|ignore-case b u|unique s|stable \
        k|key= t|field-separator= o|output=";
    let options = Options::parse(cx, args, spec)?;
    let flags: String = FLAGS.into_iter().filter(|flag| options.has(flag)).collect();
    let keys = if options.has("k") { options.values("k") } else { vec!["1"] };
    let keys = keys
        .iter()
        .map(|text| Key::parse(text, &flags).ok_or_else(|| cx.unsupported(format!("-k {text}"))));
    let keys = keys.collect::<Result<Vec<_>, _>>()?;
    let mut input = Vec::new();
    filter(options.operands.clone(), Unit::File, move |cx, item| {
        if let Item::Data(bytes @ [.., last]) = item {
            input.extend(bytes);
            input.extend((*last != b'\n').then_some(b'\n'));
            check_memory(input.len())?;
        } else if let Item::Finish(0) = item {
            // Estimate the memory use: sorting stores one record per line and sort key.
            let size_bytes = (input.len() + 32 * lines(&input).count()).saturating_mul(keys.len());
            check_memory(size_bytes)?;
            cx.charge(size_bytes);
            let name = options.value("o").unwrap_or("/dev/stdout");
            let output = sorted(&options, &keys, &input, is_gnu(cx));
            write_file(cx, name, &output, false).map_err(|error| open_error(cx, name, error))?;
        }
        Ok(Flow::More)
    })
}

fn sorted(options: &Options, keys: &[Key], input: &[u8], is_gnu: bool) -> Vec<u8> {
    let separator = options.value("t").and_then(|text| text.bytes().next());
    let values = |line| keys.iter().map(|key| key.value(line, separator)).collect::<Vec<_>>();
    let mut rows: Vec<_> =
        lines(input).map(without_newline).map(|line| (values(line), line)).collect();
    let direct = |order: Ordering, is_reversed| if is_reversed { order.reverse() } else { order };
    let is_stable = options.has("s") || (options.has("u") && is_gnu);
    rows.sort_by(|left, right| {
        let mut orders = left.0.iter().zip(&right.0).zip(keys).map(|((left, right), key)| {
            direct(left.partial_cmp(right).unwrap_or(Ordering::Equal), key.flags.contains('r'))
        });
        let tie = || {
            if is_stable { Ordering::Equal } else { direct(left.1.cmp(right.1), options.has("r")) }
        };
        orders.find(|order| order.is_ne()).unwrap_or_else(tie)
    });
    if options.has("u") {
        rows.dedup_by(|left, right| left.0 == right.0);
    }
    rows.iter().flat_map(|(_, line)| line.iter().chain(b"\n")).copied().collect()
}

impl Key {
    fn parse(text: &str, default_flags: &str) -> Option<Self> {
        let (flags, range): (String, String) =
            text.chars().partition(|ch| FLAGS.concat().contains(*ch));
        let mut bounds =
            range.splitn(2, ',').map(|bound| bound.parse().ok().filter(|field| *field > 0));
        let flags = if flags.is_empty() { default_flags.to_owned() } else { flags };
        Some(Self { first: bounds.next()??, last: bounds.next().unwrap_or(Some(u32::MAX))?, flags })
    }

    /// Returns the sort key of a line: the rank of its size suffix (for `-h`), its numeric value and its
    /// text.
    fn value(&self, line: &[u8], separator: Option<u8>) -> (Option<usize>, f64, Vec<u8>) {
        let fields: Vec<_> = match separator {
            Some(separator) => line.split(|byte| *byte == separator).collect(),
            None => line
                .chunk_by(|left, right| left.is_ascii_whitespace() || !right.is_ascii_whitespace())
                .collect(),
        };
        let end = fields.len().min(to_usize(self.last.into()));
        let key = fields
            .get(to_usize(self.first.into()) - 1..end)
            .unwrap_or(&[])
            .join(separator.as_slice());
        if self.flags.contains(['n', 'h']) {
            let text = String::from_utf8_lossy(&key);
            let number = leading_number(&text);
            let unit = text.trim_start().chars().find(|ch| !ch.is_ascii_digit() && *ch != '.');
            let rank = unit
                .filter(|_| self.flags.contains('h') && number.is_some())
                .and_then(|unit| "kKMGTP".find(unit));
            return (rank.map(|rank| rank.max(1)), number.unwrap_or(0.0), Vec::new());
        }
        let key = if self.flags.contains('b') { key.trim_ascii_start() } else { &key };
        (None, 0.0, if self.flags.contains('f') { key.to_ascii_uppercase() } else { key.to_vec() })
    }
}
