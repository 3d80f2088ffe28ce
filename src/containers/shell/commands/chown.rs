//! `chown` and `chgrp`: change the owner and the group of files.
//!
//! Simplified: only the IDs of `root` and `nobody` are known. A file whose owner is changed to any other name
//! becomes accessible to every user, because that name could belong to any user ID.

use super::support::*;

pub(super) fn start(cx: &mut Context, args: &[String]) -> Outcome {
    let mut options = Options::parse(cx, args, "R|recursive h|no-dereference v|verbose c|changes")?;
    let owner = options.shift()?;
    let (user, group) = if cx.name() == "chgrp" {
        ("", owner.as_str())
    } else {
        owner.split_once([':', '.']).unwrap_or((&owner, ""))
    };
    let parse = |name: &str| match name {
        "root" => Some(0),
        "nobody" | "nogroup" => Some(65_534),
        _ => name.parse::<u32>().ok(),
    };
    let is_named = [user, group].iter().any(|name| !name.is_empty() && parse(name).is_none());
    if is_named && !cx.assumes() {
        return Err(cx.unsupported(format!("with the name {owner}")));
    }
    let mut names = options.required()?.to_vec();
    let mut next = 0;
    // `-R` visits only the known entries of a directory, because no owner is simulated for unknown entries.
    while let Some(name) = names.get(next).cloned().filter(|_| options.has("R")) {
        names.extend(
            cx.files.known_names(&cx.absolute(&name)).iter().map(|child| join(&name, child)),
        );
        check_memory(names.len() * name.len())?;
        next += 1;
    }
    for_each(cx, &names, &mut |cx, name| {
        let path = cx.absolute(name);
        let result = cx.files.set_owner(&path, (parse(user), parse(group)), is_named);
        result.map_err(|error| open_error(cx, name, error))
    })
}
