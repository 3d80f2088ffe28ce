//! `tar`: creates, lists and extracts uncompressed archives, as `kubectl cp` needs.
//!
//! Simplified: extracted files belong to the user who extracts them.

use super::support::archive::{member_name, pack_archive, unpack_archive};
use super::support::*;
use crate::files::relative_to;

pub(super) fn start(cx: &mut Context, args: &[String]) -> Outcome {
    let mut args = args.to_vec();
    if let Some(first) = args.first_mut().filter(|first| !first.starts_with('-')) {
        // In the traditional option form without a dash, `f` takes the next argument regardless of its
        // position among the letters.
        *first =
            format!("-{}{}", first.replace('f', ""), if first.contains('f') { "f" } else { "" });
    }
    let spec = "c|create x|extract t|list f|file= C|directory= v|verbose O|to-stdout m|touch h p \
        o|no-same-owner no-same-permissions";
    let options = Options::parse(cx, &args, spec)?;
    if ["c", "x", "t"].iter().filter(|key| options.has(key)).count() != 1 {
        return Err(failure("expected one of -c, -x and -t"));
    }
    if let Some(directory) = options.value("C") {
        stat(cx, &join(directory, ""))
            .map_err(|error| file_error(cx, "change directory to", directory, error))?;
    }
    if options.has("c") {
        return create(cx, &options);
    }
    filter(
        options.value("f").map(str::to_owned).into_iter().collect(),
        Unit::File,
        move |cx, item| {
            let Item::Data(bytes) = item else { return Ok(Flow::More) };
            let members = unpack_archive(bytes).ok_or_else(|| failure("short read"))?;
            let wanted = &options.operands;
            for (name, inode) in &members {
                if wanted.is_empty() || wanted.iter().any(|root| relative_to(name, root).is_some())
                {
                    read_member(cx, &options, name, inode)?;
                }
            }
            match wanted
                .iter()
                .find(|root| members.iter().all(|(name, _)| relative_to(name, root).is_none()))
            {
                Some(name) => Err(failure(format!("{name}: not found in archive"))),
                None => Ok(Flow::More),
            }
        },
    )
}

fn locate(options: &Options, name: &str) -> String {
    options
        .value("C")
        .filter(|_| !name.starts_with('/'))
        .map_or(name.to_owned(), |directory| join(directory, name))
}

fn label(name: &str, inode: &Inode) -> String {
    format!("{name}{}\n", if inode.is_directory() { "/" } else { "" })
}

fn create(cx: &mut Context, options: &Options) -> Outcome {
    let file = options.value("f").filter(|name| *name != "-");
    let (mut members, mut size_bytes) = (Vec::new(), 0);
    if options.operands.iter().any(|name| name.starts_with('/') && stat(cx, name).is_ok()) {
        cx.warn("removing leading '/' from member names");
    }
    let result = for_each(cx, options.required()?, &mut |cx, operand| {
        let root = locate(options, operand);
        for path in walk(cx, std::slice::from_ref(&root))? {
            let inode = stat(cx, &path).map_err(|error| file_error(cx, "", &path, error))?;
            if !inode.is_directory() {
                cx.files.read(&cx.absolute(&path)).map_err(|error| open_error(cx, &path, error))?;
            }
            size_bytes += inode.bytes().len() + 512;
            check_memory(size_bytes)?;
            members.push((member_name(&path[root.len() - operand.len()..]), inode));
        }
        Ok(())
    })?;
    for (name, inode) in members.iter().filter(|_| options.has("v")) {
        if file.is_some() { cx.print(label(name, inode)) } else { cx.eprint(label(name, inode)) }
    }
    let file = file.unwrap_or("/dev/stdout");
    write_file(cx, file, &pack_archive(&members), false)
        .map_err(|error| open_error(cx, file, error))?;
    if matches!(result, Step::Exit(0)) {
        Ok(result)
    } else {
        Err(failure("error exit delayed from previous errors"))
    }
}

fn read_member(cx: &mut Context, options: &Options, name: &str, inode: &Inode) -> Result<(), Stop> {
    if inode.content == Content::Device {
        return Err(cx.unsupported(format!("{name} (link)")));
    }
    if options.has("t") && options.has("v") {
        let (mode, owner) =
            (super::ls::format_mode(inode), super::id::owner_names(cx, inode).join("/"));
        let time = super::date::format_time("%F %T", inode.mtime, 0).unwrap_or_default();
        cx.print(format!("{mode} {owner} {:9} {time} ", inode.bytes().len()));
    }
    if options.has("t") || options.has("v") {
        cx.print(label(name, inode));
    }
    if options.has("x") && options.has("O") {
        cx.print(inode.bytes());
    } else if options.has("x") {
        extract(cx, options, name, inode).map_err(|error| {
            let mut stop = open_error(cx, &locate(options, name), error);
            if let Stop::Failed(_, message) = &mut stop {
                message.push_str(&error.limit_note());
            }
            stop
        })?;
    }
    Ok(())
}

fn extract(
    cx: &mut Context,
    options: &Options,
    name: &str,
    inode: &Inode,
) -> Result<(), FileError> {
    let (path, now) = (cx.absolute(&locate(options, name)), cx.unix_time().0);
    let mut mode = inode.mode & if options.has("no-same-permissions") { !cx.umask() } else { !0 };
    if inode.is_directory() {
        cx.files.create_directories(&path, now)?;
        mode |= 0o700;
    } else {
        cx.files.create_directories(&cx.absolute(&join(&path, "..")), now)?;
        if stat(cx, &path).is_ok_and(|old| old.is_file()) {
            cx.files.remove(&path)?;
        }
        cx.files.write(&path, inode.bytes(), if options.has("m") { now } else { inode.mtime })?;
    }
    // Ignore a failure to set the mode, because an existing directory may belong to another user.
    cx.files.set_mode(&path, mode).or(Ok(()))
}
