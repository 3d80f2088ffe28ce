//! `du`: prints the disk space of files and directories.
//!
//! Simplified: every file system has blocks of 4 KiB, and a directory takes one.

use super::support::*;

const BLOCK_KIB: usize = 4;

pub(super) fn start(cx: &mut Context, args: &[String]) -> Outcome {
    let options =
        Options::parse(cx, args, "s|summarize h|human-readable k m a|all c|total x d|max-depth=")?;
    let max_depth =
        if options.has("s") { 0 } else { options.count("d")?.map_or(usize::MAX, to_usize) };
    let names =
        if options.operands.is_empty() { vec![".".to_owned()] } else { options.operands.clone() };
    let mut total = 0;
    let outcome = for_each(cx, &names, &mut |cx, name| {
        stat(cx, name).map_err(|error| open_error(cx, name, error))?;
        let paths = walk(cx, &[name.to_owned()])?;
        let depth =
            |path: &str| path[name.len()..].split('/').filter(|part| !part.is_empty()).count();
        // For each depth, the total size of the entries that have not yet been added to their parent
        // directory.
        let mut sums = vec![0; paths.iter().map(|path| depth(path) + 2).max().unwrap_or(2)];
        for path in paths.iter().rev() {
            let inode = stat(cx, path).map_err(|error| open_error(cx, path, error))?;
            if inode.content == Content::ImageFile {
                return Err(open_error(cx, path, FileError::Unknown));
            }
            let blocks = if inode.is_directory() {
                1
            } else {
                inode.bytes().len().div_ceil(BLOCK_KIB << 10)
            };
            let size = blocks * BLOCK_KIB + std::mem::take(&mut sums[depth(path) + 1]);
            sums[depth(path)] += size;
            if depth(path) <= max_depth
                && (inode.is_directory() || options.has("a") || path == name)
            {
                print_line(cx, format!("{}\t{path}", format_size(size, &options)));
            }
        }
        total += sums[0];
        Ok(())
    });
    if options.has("c") {
        print_line(cx, format!("{}\ttotal", format_size(total, &options)));
    }
    outcome
}

fn format_size(kib: usize, options: &Options) -> String {
    match kib {
        _ if options.has("m") => kib.div_ceil(1024).to_string(),
        _ if kib == 0 || !options.has("h") => kib.to_string(),
        ..1024 => format!("{kib}.0K"),
        _ => format!("{}.{}M", kib / 1024, kib % 1024 * 10 / 1024),
    }
}
