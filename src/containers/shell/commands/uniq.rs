//! `uniq`: merges adjacent equal lines.

use super::support::*;

pub(super) fn start(cx: &mut Context, args: &[String]) -> Outcome {
    let options = Options::parse(cx, args, "c|count d|repeated u|unique i|ignore-case")?;
    if options.operands.len() > 1 {
        return Err(cx.unsupported("INPUT OUTPUT"));
    }
    let (mut previous, mut count) = (Vec::new(), 0_u64);
    filter(options.operands.clone(), Unit::Line, move |cx, item| {
        let line = if let Item::Data(line) = item { Some(without_newline(line)) } else { None };
        if line.is_some_and(|line| {
            line == previous || (options.has("i") && line.eq_ignore_ascii_case(&previous))
        }) {
            count += 1;
            return Ok(Flow::More);
        }
        if count > 0 && !options.has(if count == 1 { "d" } else { "u" }) {
            if options.has("c") {
                cx.print(format!("{count:7} "));
            }
            print_line(cx, &previous);
        }
        (previous, count) = (line.unwrap_or_default().to_vec(), line.is_some().into());
        Ok(Flow::More)
    })
}
