//! `tee`: copies standard input to files and to standard output.

use super::support::*;

pub(super) fn start(cx: &mut Context, args: &[String]) -> Outcome {
    let mut options = Options::parse(cx, args, "a|append")?;
    let mut code = 0;
    filter(Vec::new(), Unit::Chunk, move |cx, item| {
        let (bytes, append) = match item {
            Item::Open(_) => (&[][..], options.has("a")),
            Item::Data(bytes) => (bytes, true),
            Item::Close | Item::Finish(_) => return Ok(Flow::Leave(Step::Exit(code))),
        };
        cx.print(bytes);
        for name in std::mem::take(&mut options.operands) {
            match write_file(cx, &name, bytes, append) {
                Ok(()) => options.operands.push(name),
                Err(error) => code = warn(cx, open_error(cx, &name, error))?,
            }
        }
        Ok(Flow::More)
    })
}
