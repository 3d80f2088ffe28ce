//! Help texts, derived from the list of verbs.

use prova_kernel::StableSort as _;

use crate::argument_parser::{Flag, GLOBAL_FLAGS, KubectlArgs};
use crate::go_formatting::{join, quote};
use crate::tab_writer;
use crate::verbs::{self, UNSUPPORTED, VERBS};

/// Returns the help text for a subcommand, a command group, or kubectl itself.
pub(crate) fn help_text(args: &KubectlArgs) -> String {
    let mut text = String::new();
    if let Some(verb) = args.verb {
        let usage = format!("kubectl {} {}", verb.name, verb.usage);
        text += &format!("{}\n\nUsage:\n  {}\n\n", verb.summary, usage.trim_end());
        text += &format_flags("Options", verb.flags.iter().copied().flat_map(Flag::parse_list));
    }
    let prefix = format!("{} ", args.path);
    let subcommands = VERBS.iter().filter(|verb| verb.name.starts_with(prefix.trim_start()));
    let subcommands: String =
        subcommands.map(|verb| format!("  {}\t{}\n", verb.name, verb.summary)).collect();
    if !subcommands.is_empty() {
        text += &format!("Commands:\n{}\n", tab_writer::align_table(&subcommands));
    }
    text += &format_flags("Options of all commands", Flag::parse_list(GLOBAL_FLAGS));
    text + "This is Prova's built-in kubectl. For anything else, use kubectl with `prova serve`.\n"
}

fn format_flags(title: &str, flags: impl Iterator<Item = Flag>) -> String {
    let line = |flag: Flag| {
        let short = flag.short.map_or("    ".to_owned(), |short| format!("-{short}, "));
        let value = match flag.value_type {
            None => "",
            Some("int") => "=NUMBER",
            Some("duration") => "=DURATION",
            Some(_) => "=VALUE",
        };
        format!("  {short}--{}{value}\n", flag.name)
    };
    let mut flags: Vec<Flag> = flags.filter(|flag| flag.is_built_in).collect();
    flags.stable_sort_by_key(|flag| flag.name);
    let lines: String = flags.into_iter().map(line).collect();
    if lines.is_empty() { lines } else { format!("{title}:\n{lines}\n") }
}

/// The error for an unknown subcommand of `path`.
pub(crate) fn unknown_verb_message(path: &str, word: &str) -> String {
    if !path.is_empty() {
        let hint = format!("See 'kubectl {path} -h' for help and examples");
        return format!("error: unknown command {}\n{hint}", quote(word));
    }
    let mut similar = verbs::subcommands("");
    similar.extend(UNSUPPORTED.iter().filter(|name| !name.contains(' ')));
    let typed = word.to_lowercase();
    let bytes = |text: &str| text.as_bytes().to_vec();
    let distance = |name: &str| strsim::generic_levenshtein(&bytes(&typed), &bytes(name));
    similar.retain(|name| distance(name) <= 2 || name.starts_with(&typed));
    let message = format!("error: unknown command {} for \"kubectl\"", quote(word));
    match similar.is_empty() {
        true => message,
        false => format!("{message}\n\nDid you mean this?\n\t{}", join(similar, "\n\t")),
    }
}
