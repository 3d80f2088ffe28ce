//! `ls`: lists directories. Simplified: the layout is always BusyBox's, without color.
//!
//! Prova does not know all of an image's files. For a directory of the image, `ls` lists the known ones and then
//! stops the script as not simulated. For a file of the image, `-l` prints `?` for the details and does the same.

use std::cmp::Reverse;

use super::support::*;

const BLOCK_BYTES: usize = 4096;
const TERMINAL_COLUMNS: usize = 80;
/// A file older than this is listed with its year instead of its time of day.
const RECENT_SECONDS: i64 = 365 * 86_400 / 2;

struct Entry {
    label: String,
    path: String,
    inode: Inode,
}

pub(super) fn start(cx: &mut Context, args: &[String]) -> Outcome {
    let spec = "1 C l n a|all A|almost-all d|directory h|human-readable R|recursive r|reverse t S F p L color?";
    let mut options = Options::parse(cx, args, spec)?;
    if options.operands.is_empty() {
        options.operands.push(".".to_owned());
    }
    let mut entries = Vec::new();
    let mut result = for_each(cx, &options.operands, &mut |cx, name| {
        entry(cx, name.to_owned(), name.to_owned()).map(|entry| entries.push(entry))
    })?;
    sort(&options, &mut entries);
    let (mut stack, files): (Vec<_>, Vec<_>) =
        entries.into_iter().partition(|entry| entry.inode.is_directory() && !options.has("d"));
    print_entries(cx, &options, &files)?;
    stack.reverse();
    let mut gap = if files.is_empty() { "" } else { "\n" };
    while let Some(Entry { path, .. }) = stack.pop() {
        if options.operands.len() > 1 || options.has("R") {
            cx.print(format!("{}{path}:\n", std::mem::replace(&mut gap, "\n")));
        }
        match list(cx, &options, &path) {
            Ok(children) => stack.extend(children.into_iter().rev().filter(|child| {
                options.has("R")
                    && child.inode.is_directory()
                    && !matches!(&*child.label, "." | "..")
            })),
            Err(stop) => result = Step::Exit(warn(cx, stop)?),
        }
    }
    Ok(result)
}

fn entry(cx: &Context, path: String, label: String) -> Result<Entry, Stop> {
    let inode = stat(cx, &path).map_err(|error| open_error(cx, &path, error))?;
    Ok(Entry { label, path, inode })
}

fn list(cx: &mut Context, options: &Options, path: &str) -> Result<Vec<Entry>, Stop> {
    // For a directory of the image, print the known entries first, then report that the rest is not
    // simulated.
    let (mut names, result) = match cx.files.list(&cx.absolute(path)) {
        Err(error @ FileError::Unknown) => {
            (cx.files.known_names(&cx.absolute(path)), Err(open_error(cx, path, error)))
        }
        names => (names.map_err(|error| file_error(cx, "open", path, error))?, Ok(())),
    };
    if options.has("a") {
        names.extend([".", ".."].map(str::to_owned));
    } else if !options.has("A") {
        names.retain(|name| !name.starts_with('.'));
    }
    let mut entries = names
        .into_iter()
        .map(|name| entry(cx, join(path, &name), name))
        .collect::<Result<Vec<_>, _>>()?;
    sort(options, &mut entries);
    if options.has("l") || options.has("n") {
        let total: usize = entries
            .iter()
            .map(|entry| size(&entry.inode).next_multiple_of(BLOCK_BYTES) / 1024)
            .sum();
        print_line(
            cx,
            format!("total {total}{}", if options.has("h") && total > 0 { "K" } else { "" }),
        );
    }
    print_entries(cx, options, &entries).and(result).map(|()| entries)
}

fn size(inode: &Inode) -> usize {
    if inode.is_directory() { BLOCK_BYTES } else { inode.bytes().len() }
}

fn sort(options: &Options, entries: &mut [Entry]) {
    entries.sort_by_cached_key(|Entry { label, inode, .. }| {
        (
            Reverse((
                options.has("S").then(|| size(inode)),
                options.has("t").then_some(inode.mtime),
            )),
            label.clone(),
        )
    });
    if options.has("r") {
        entries.reverse();
    }
}

fn print_entries(cx: &mut Context, options: &Options, entries: &[Entry]) -> Result<(), Stop> {
    let is_long = options.has("l") || options.has("n");
    let mut cells = Vec::new();
    for entry in entries {
        let details = if is_long { details(cx, options, entry) } else { String::new() };
        let mark = match entry.inode.is_directory() {
            true if options.has("F") || options.has("p") => "/",
            false if options.has("F") && entry.inode.mode & 0o111 != 0 => "*",
            _ => "",
        };
        cells.push(details + &entry.label + mark);
    }
    let has_columns = !is_long && !options.has("1") && (options.has("C") || cx.is_terminal(1));
    let width = entries.iter().map(|entry| entry.label.chars().count()).max().unwrap_or(0) + 2;
    let rows =
        cells.len().div_ceil(if has_columns { (TERMINAL_COLUMNS / width).max(1) } else { 1 });
    for row in 0..rows {
        for (index, cell) in cells.iter().enumerate().skip(row).step_by(rows) {
            cx.print(if index + rows < cells.len() {
                format!("{cell:width$}")
            } else {
                format!("{cell}\n")
            });
        }
    }
    let unknown = entries.iter().find(|entry| is_long && entry.inode.content == Content::ImageFile);
    unknown.map_or(Ok(()), |entry| Err(open_error(cx, &entry.path, FileError::Unknown)))
}

fn details(cx: &mut Context, options: &Options, Entry { path, inode, .. }: &Entry) -> String {
    if inode.content == Content::ImageFile {
        // GNU `ls` uses this format for a file that it cannot stat.
        return format!("-????????? {0:>4} {0:8} {0:8} {0:>9} {0:>12} ", "?");
    }
    let children = cx.files.known_names(&cx.absolute(path));
    let subdirectories = children.iter().filter(|name| is_directory(cx, &join(path, name))).count();
    let links = 1 + usize::from(inode.is_directory()) + subdirectories;
    let [user, group] = if options.has("n") {
        [inode.uid, inode.gid].map(|id| id.to_string())
    } else {
        super::id::owner_names(cx, inode)
    };
    let size = match size(inode) {
        bytes if !options.has("h") => format!("{bytes:9}"),
        bytes @ ..1024 => format!("{bytes:7}"),
        bytes @ ..1_048_576 => format!("{:6.1}K", bytes as f64 / 1024.0),
        bytes => format!("{:6.1}M", bytes as f64 / 1_048_576.0),
    };
    let is_recent = (0..RECENT_SECONDS).contains(&(cx.unix_time().0 - inode.mtime));
    let time =
        super::date::format_time(if is_recent { "%b %e %R" } else { "%b %e  %Y" }, inode.mtime, 0)
            .unwrap_or_default();
    format!("{} {links:4} {user:8} {group:8} {size} {time} ", format_mode(inode))
}

/// Formats the file type and permissions, for example as `drwxrwsr-x`.
pub(super) fn format_mode(inode: &Inode) -> String {
    let other = if inode.is_file() { '-' } else { 'c' };
    let mut text = String::from(if inode.is_directory() { 'd' } else { other });
    for (shift, special, marks) in
        [(6, 0o4000, b"-xSs"), (3, 0o2000, b"-xSs"), (0, 0o1000, b"-xTt")]
    {
        let bit = |mask: u32| usize::from(inode.mode & mask != 0);
        let execute = marks[bit(1 << shift) + 2 * bit(special)];
        text.extend([b"-r"[bit(4 << shift)], b"-w"[bit(2 << shift)], execute].map(char::from));
    }
    text
}
