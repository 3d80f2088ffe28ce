//! `tail`: prints the end of files, and follows them.
//!
//! Simplified: `-f` follows a file by name, as `-F` does. New data is printed immediately instead of at the
//! next poll.

use super::head::{Amount, Titles};
use super::support::*;

pub(super) fn start(cx: &mut Context, args: &[String]) -> Outcome {
    let mut args = args.to_vec();
    if let Some(first) = args.first_mut().filter(|first| first.starts_with('+')) {
        first.insert_str(0, "-n");
    }
    let options = Options::parse(cx, &args, "n|lines|#= c|bytes= f|follow F q|quiet v|verbose")?;
    let (amount, mut titles) = (Amount::new(&options)?, Titles::new(&options));
    let (mut skipped, mut kept) = (amount, Vec::new());
    // The number of bytes read from each file, or `None` if the file could not be opened.
    let mut offsets: Vec<_> = options.operands.iter().map(|name| (name.clone(), None)).collect();
    let mut offset = 0_usize;
    filter(options.operands.clone(), Unit::Chunk, move |cx, item| {
        match item {
            Item::Open(name) => {
                titles.print(cx, name);
                (offset, skipped.count) = (0, amount.count.saturating_sub(1));
            }
            Item::Data(bytes) => {
                offset = offset.saturating_add(bytes.len());
                if amount.sign == Some('+') {
                    cx.print(&bytes[skipped.consume(bytes)..]);
                } else {
                    kept.extend(bytes);
                    cx.charge(kept.len());
                    kept.drain(..amount.tail_start(&kept));
                    check_memory(kept.len())?;
                }
            }
            Item::Close => {
                cx.print(std::mem::take(&mut kept));
                let current =
                    offsets.iter_mut().filter(|(name, _)| Some(name) == titles.current.as_ref());
                current.for_each(|(_, read)| *read = Some(offset));
            }
            Item::Finish(_) if titles.current.is_none() && !options.has("F") => {
                match (is_gnu(cx), options.has("f")) {
                    (false, _) => cx.warn("no files"),
                    (true, true) => cx.warn("no files remaining"),
                    (true, false) => {}
                }
            }
            Item::Finish(_) if options.has("f") || options.has("F") => {
                offsets.retain(|(name, read)| name != "-" && (read.is_some() || options.has("F")));
                if !offsets.is_empty() {
                    return follow(offsets.clone(), titles.clone()).map(Flow::Leave);
                }
            }
            Item::Finish(_) => {}
        }
        Ok(Flow::More)
    })
}

fn follow(mut offsets: Vec<(String, Option<usize>)>, mut titles: Titles) -> Outcome {
    resume(move |cx| {
        for (name, offset) in &mut offsets {
            let path = cx.absolute(name);
            if Device::at(&path).is_some() {
                continue;
            }
            cx.watch_files();
            let Ok(bytes) = cx.files.read(&path) else {
                *offset = None;
                continue;
            };
            if offset.is_none() {
                cx.warn(format!("{name} has appeared; following end of new file"));
            }
            // If the file has shrunk, it was truncated, so read it again from the start.
            let added = bytes.get(offset.replace(bytes.len()).unwrap_or(0)..).unwrap_or(&bytes);
            if !added.is_empty() {
                if titles.current.as_ref() != Some(name) {
                    titles.print(cx, name);
                }
                cx.print(added);
            }
        }
        Ok(Step::Wait(None))
    })
}
