//! The options `--ignore` and `--ignore-file`. They are stored as a setting, so that they also apply to recordings and
//! to other commands.

use clap::{Arg, ArgMatches};

use crate::scenario::did_you_mean::find_similar_words;
use crate::scenario::plan::Plan;
use crate::ui_texts::ask::AskCommandText;
use crate::ui_texts::ask::findings::FindingText;
use crate::ui_texts::{Key as _, Lang, texts};

use super::clap_command_tree::{option, repeatable_option};
use super::shared_options::{string_value, string_values};

texts! {
    enum OptionText {
        Ignore { tr: "Bu nesnenin arızalarını ve belirsizliklerini sonuca katmaz: shop/web, shop/*", en: "Leave this object's failures and doubts out of the verdict: shop/web, shop/*" },
        Form { tr: "{error}. Ad alanını ve adı birlikte yazın; örneğin `{name}`", en: "{error}. Write the namespace and the name, such as `{name}`" },
    }
}

pub(super) fn args(lang: Lang) -> [Arg; 2] {
    [
        repeatable_option(lang, ("ignore", "yok-say"), "AD", OptionText::Ignore),
        option(lang, ("ignore-file", "yok-say-dosyasi"), "DOSYA", AskCommandText::IgnoreFile),
    ]
}

/// Returns the names given with `--ignore` and the names in the `--ignore-file` file. In that file, `#`
/// starts a comment.
pub(super) fn read_ignored_names(matches: &ArgMatches) -> Result<Vec<String>, String> {
    let mut names = string_values(matches, "ignore");
    if let Some(file) = string_value(matches, "ignore-file") {
        let text = crate::cli::read_text_file::read_strictly(&file)
            .map_err(|error| format!("--ignore-file {file}: {error}"))?;
        let lines = text.lines().filter_map(|line| line.split('#').next());
        names.extend(lines.flat_map(str::split_whitespace).map(str::to_owned));
    }
    Ok(names)
}

/// The options as `NAME=VALUE` settings.
pub(super) fn parse_settings(matches: &ArgMatches) -> Result<Vec<String>, String> {
    let names = read_ignored_names(matches)?;
    Ok(Vec::from_iter((!names.is_empty()).then(|| format!("ignore={}", names.join(",")))))
}

/// The error for the first ignored name that matches no object.
pub(super) fn unknown_name_error(plan: &Plan, lang: Lang) -> Option<String> {
    let known = std::cell::LazyCell::new(|| plan.ignorable_names());
    let name = plan.ignored_names().into_iter().find(|name| !known.contains(name))?;
    let namesake = known.iter().find(|other| other.rsplit('/').next() == name.rsplit('/').next());
    let similar = find_similar_words(&name, known.iter().map(String::as_str));
    let example = namesake.or(similar.first()).map_or("shop/web", String::as_str);
    let error = FindingText::NothingToIgnore.fill(lang, &[("name", name.as_str())]);
    Some(OptionText::Form.fill(lang, &[("error", error.as_str()), ("name", example)]))
}
