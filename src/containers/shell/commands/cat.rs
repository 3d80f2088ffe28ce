//! `cat`: concatenates files.

use super::support::*;

pub(super) fn start(cx: &mut Context, args: &[String]) -> Outcome {
    let options = Options::parse(cx, args, "n|number b|number-nonblank u")?;
    let unit = if options.has("n") || options.has("b") { Unit::Line } else { Unit::Chunk };
    if options.operands.iter().any(|name| crate::is_endless_device(name)) {
        cx.mark_output_endless();
    }
    let mut number = 0_u64;
    filter(options.operands.clone(), unit, move |cx, item| {
        let Item::Data(bytes) = item else { return Ok(Flow::More) };
        if unit == Unit::Line && !(options.has("b") && bytes == b"\n") {
            number += 1;
            cx.print(format!("{number:6}\t"));
        }
        cx.print(bytes);
        if unit == Unit::Line && !bytes.ends_with(b"\n") && !is_gnu(cx) {
            cx.print("\n");
        }
        Ok(Flow::More)
    })
}
