//! `basename`: strips the directory and a suffix from a path.

use super::support::*;

pub(super) fn start(cx: &mut Context, args: &[String]) -> Outcome {
    let options = Options::parse(cx, args, "a|multiple s|suffix=")?;
    let (names, suffix) = match options.required()? {
        all if all.len() == 1 || options.has("a") || options.has("s") => {
            (all, options.value("s").unwrap_or(""))
        }
        all @ [_, suffix] => (&all[..1], suffix.as_str()),
        _ => return Err(failure("extra operand")),
    };
    for name in names.iter().map(|name| base_name(name)) {
        print_line(cx, name.strip_suffix(suffix).filter(|stem| !stem.is_empty()).unwrap_or(name));
    }
    exit(true)
}
