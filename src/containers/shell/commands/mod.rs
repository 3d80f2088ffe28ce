//! The commands that concern files, text and the network.
//!
//! Each command has a file of the same name and one line in `find`. `support` contains the shared code: the
//! option parser, filter input, file access, regular expressions, archives and HTTP. Output formats follow
//! BusyBox 1.35. Common GNU options are accepted for every `Flavour`.
//!
//! To write a command, see the methods of `cx` in `process_table/context.rs`, and `sort.rs` for how to read whole
//! files. Call `check_memory(buffer.len())?` whenever a buffer grows. A missing file gives `NAME: FILE: REASON` and
//! exit code 1, unless you add a case to `open_error` in `support/file_access.rs`.
//!
//! **To add a command:**
//!
//! 1. Write `NAME.rs` with a function `start`. Copy `basename.rs` for a command that only uses its arguments, or
//!    `uniq.rs` for one that filters files or standard input. Print what BusyBox 1.35 prints in the C locale, where
//!    a character is a byte. Compare with Debian 12's `busybox NAME`, also on a missing file and on a last line
//!    without a newline.
//! 2. List its options in the call of `Options::parse` (`support/options.rs`), such as `"a|multiple s|suffix="`.
//!    Any other option is reported as not simulated.
//! 3. Add it to `find`.
//! 4. In `src/containers/images/commands/filesystem/image_contents.rs`, add it to `BUSYBOX` or `DEBIAN` if that
//!    base image has the command. Alpine has the commands of `BUSYBOX` and `ALPINE`, without those of
//!    `NOT_IN_ALPINE`.
//! 5. In `src/containers/images/commands/command_duration_models.rs`, add it to `INSTANT_COMMANDS`, or to
//!    `CHECK_COMMANDS` if its exit code is its answer. If it creates files, also add it to `FILE_CREATING_COMMANDS`.
//! 6. In `src/containers/shell/tests/shell/commands.rs`, add the name to `COMMANDS`, which tries unknown options
//!    and random arguments. Test its output there with `output`. Run `cargo test --all-features --test shell`.
//! 7. Name it in the prompt's help in `src/localization/ui_texts/shell.rs`, and in `book/manual/shell.md`.
//!
//! To extend the comparison with BusyBox, add the command to `src/containers/shell/tests/shell/busybox/grammar.txt`
//! and record it again. That draws all scripts anew, so unrelated differences can appear and change the count in
//! the manual.

mod awk;
mod awk_syntax;
mod base64;
mod basename;
mod cat;
mod chmod;
mod chown;
mod cp;
mod curl;
mod cut;
mod date;
mod diff;
mod du;
mod getent;
mod grep;
mod head;
mod hostname;
pub(crate) mod id;
mod ls;
mod mkdir;
mod mv;
mod nc;
mod nslookup;
mod ping;
mod rm;
mod sed;
mod seq;
mod sort;
pub(crate) mod support;
mod tail;
mod tar;
mod tee;
mod touch;
mod tr;
mod uniq;
mod wc;
mod wget;
mod whoami;

pub use diff::unified_diff;
pub use support::archive::{pack_archive, unpack_archive};

use crate::command::Start;

/// Returns the start function of the command with this name.
pub(crate) fn find(name: &str) -> Option<Start> {
    Some(match name {
        "awk" => awk::start,
        "base64" => base64::start,
        "basename" => basename::start,
        "cat" => cat::start,
        "chmod" => chmod::start,
        "chown" | "chgrp" => chown::start,
        "cp" => cp::start,
        "curl" => curl::start,
        "cut" => cut::start,
        "date" => date::start,
        "diff" => diff::start,
        "du" => du::start,
        "getent" => getent::start,
        "grep" | "egrep" => grep::start,
        "head" => head::start,
        "hostname" => hostname::start,
        "id" => id::start,
        "ls" => ls::start,
        "mkdir" => mkdir::start,
        "mv" => mv::start,
        "nc" => nc::start,
        "nslookup" => nslookup::start,
        "ping" => ping::start,
        "rm" => rm::start,
        "sed" => sed::start,
        "seq" => seq::start,
        "sort" => sort::start,
        "tail" => tail::start,
        "tar" => tar::start,
        "tee" => tee::start,
        "touch" => touch::start,
        "tr" => tr::start,
        "uniq" => uniq::start,
        "wc" => wc::start,
        "wget" => wget::start,
        "whoami" => whoami::start,
        _ => return None,
    })
}
