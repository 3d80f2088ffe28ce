//! `chmod`: changes permission bits.

use super::support::*;

pub(super) fn start(cx: &mut Context, args: &[String]) -> Outcome {
    // A mode such as `-x` must not be parsed as an option.
    let mut args = args.to_vec();
    let is_mode = |arg: &String| ["-r", "-w", "-x"].iter().any(|start| arg.starts_with(start));
    if let Some(index) = args.iter().take_while(|arg| *arg != "--").position(is_mode) {
        args.insert(index, "--".to_owned());
    }
    let mut options = Options::parse(cx, &args, "R|recursive")?;
    let mode = options.shift()?;
    let names = if options.has("R") {
        walk(cx, options.required()?)?
    } else {
        options.required()?.to_vec()
    };
    for_each(cx, &names, &mut |cx, name| change_mode(cx, name, &mode))
}

pub(super) fn change_mode(cx: &mut Context, name: &str, text: &str) -> Result<(), Stop> {
    let inode = stat(cx, name).map_err(|error| open_error(cx, name, error))?;
    let mode =
        apply(text, &inode, cx.umask()).ok_or_else(|| failure(format!("invalid mode '{text}'")))?;
    cx.files.set_mode(&cx.absolute(name), mode).map_err(|error| open_error(cx, name, error))
}

/// Returns the permission bits that result from applying an octal or symbolic mode to the inode.
fn apply(text: &str, inode: &Inode, umask: u32) -> Option<u32> {
    if let Ok(mode) = u32::from_str_radix(text, 8) {
        return (mode <= 0o7777).then_some(mode);
    }
    let mut mode = inode.mode;
    for clause in text.split(',') {
        let mut parts = clause.split(['+', '-', '=']);
        let classes = parts.next().filter(|classes| classes.len() < clause.len())?;
        let classes = classes.chars().try_fold(0, |bits, ch| {
            Some(bits | [0o4700, 0o2070, 0o1007, 0o7777]["ugoa".find(ch)?])
        })?;
        for (operator, permissions) in clause.matches(['+', '-', '=']).zip(parts) {
            let search = if inode.is_directory() || mode & 0o111 != 0 { 0o111 } else { 0 };
            let [user, group, other] = [6, 3, 0].map(|shift| (mode >> shift & 7) * 0o111);
            let table = [0o444, 0o222, 0o111, search, 0o6000, 0o1000, user, group, other];
            let bits = permissions
                .chars()
                .try_fold(0, |bits, ch| Some(bits | table["rwxXstugo".find(ch)?]))?;
            let bits = bits & if classes == 0 { !umask } else { classes };
            mode = match operator {
                "+" => mode | bits,
                "-" => mode & !bits,
                _ if classes == 0 => bits,
                _ => mode & !classes | bits,
            };
        }
    }
    Some(mode)
}
