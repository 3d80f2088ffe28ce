//! `tr`: translates, deletes and squeezes bytes.

use super::support::*;

pub(super) fn start(cx: &mut Context, args: &[String]) -> Outcome {
    // Stop parsing options at the first character set, because the second set may begin with `-`.
    let end = args.iter().position(|arg| !arg.starts_with('-')).unwrap_or(args.len());
    let mut options =
        Options::parse(cx, &args[..end], "d|delete s|squeeze-repeats c|C|complement")?;
    options.operands.extend_from_slice(&args[end..]);
    let sets = options
        .required()?
        .iter()
        .map(|set| expand(set.as_bytes()).ok_or_else(|| cx.unsupported(set)));
    let mut sets = sets.collect::<Result<Vec<_>, _>>()?;
    if options.has("c") {
        sets[0] = (0..=u8::MAX).filter(|byte| !sets[0].contains(byte)).collect();
    }
    let mut table: Vec<_> = (0..=u8::MAX).map(Some).collect();
    match &sets[..] {
        [from] | [from, _] if options.has("d") => {
            from.iter().for_each(|byte| table[usize::from(*byte)] = None)
        }
        [from, to] if !to.is_empty() => {
            for (index, byte) in from.iter().enumerate() {
                table[usize::from(*byte)] = to.get(index).or(to.last()).copied();
            }
        }
        [_] if options.has("s") => {}
        _ => return Err(failure("expected two sets, of which the second is not empty")),
    }
    let (squeezed, mut last) = (sets.pop().filter(|_| options.has("s")).unwrap_or_default(), None);
    filter(Vec::new(), Unit::Chunk, move |cx, item| {
        let Item::Data(bytes) = item else { return Ok(Flow::More) };
        let translated = bytes.iter().filter_map(|byte| table[usize::from(*byte)]);
        let kept = translated
            .filter(|byte| last.replace(*byte) != Some(*byte) || !squeezed.contains(byte));
        cx.print(kept.collect::<Vec<_>>());
        Ok(Flow::More)
    })
}

/// Expands the escapes, ranges and classes of a set.
fn expand(mut rest: &[u8]) -> Option<Vec<u8>> {
    let mut set = Vec::new();
    while !rest.is_empty() && set.len() < 4096 {
        if let [b'[', b'=', _, b'=', ..] | [b'[', _, b'*', ..] = rest {
            return None;
        }
        if rest.starts_with(b"[:")
            && let Some(end) = rest.windows(2).skip(2).position(|pair| pair == b":]")
        {
            let class =
                regex_lite::Regex::new(&format!("[{}]", str::from_utf8(&rest[..end + 4]).ok()?))
                    .ok()?;
            set.extend((0..128).filter(|byte| class.is_match(&char::from(*byte).to_string())));
            rest = &rest[end + 4..];
            continue;
        }
        let first = take_byte(&mut rest)?;
        if let [b'-', _, ..] = rest {
            rest = &rest[1..];
            set.extend(first..=take_byte(&mut rest)?);
        } else {
            set.push(first);
        }
    }
    rest.is_empty().then_some(set)
}

fn take_byte(rest: &mut &[u8]) -> Option<u8> {
    let first = *rest.split_off_first()?;
    match rest.iter().take(3).take_while(|byte| (b'0'..b'8').contains(byte)).count() {
        _ if first != b'\\' || rest.is_empty() => Some(first),
        0 => escaped((*rest.split_off_first()?).into()).try_into().ok(),
        digits => u8::from_str_radix(str::from_utf8(rest.split_off(..digits)?).ok()?, 8).ok(),
    }
}
