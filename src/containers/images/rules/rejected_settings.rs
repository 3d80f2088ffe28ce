//! Variables and options that a program rejects.

use crate::Program;
use crate::ProgramModel;
use crate::models::{postgres_argument_checks, redis_argument_checks};
use crate::reference::{parse_tag_version, tag};
use crate::word_list::ContainsName as _;

impl Program {
    /// Whether the program exits at startup because of an unsupported variable or option.
    pub(crate) fn has_rejected_settings<'a>(
        &self,
        image: &str,
        mut variables: impl Iterator<Item = (&'a str, &'a str)>,
        options: impl Iterator<Item = &'a str>,
    ) -> bool {
        let options: Vec<&str> = options.collect();
        let is_removed = |option: &&str| {
            let name = option.trim_start_matches("--").split('=').next().unwrap_or_default();
            let mut removed =
                self.removed_options.iter().filter(|rule| rule.versions.matches_image(image));
            option.starts_with("--") && removed.any(|rule| rule.names.has(&name.replace('_', "-")))
        };
        let is_rejected = |(name, value): (&str, &str)| {
            self.rejected_values.iter().any(|rule| rule.0 == name && rule.1 == value)
                || !value.is_empty() && self.removed_variables.has(name)
        };
        let has_bad_setting = |settings| {
            self.is(ProgramModel::Redis)
                && redis_argument_checks::has_bad_setting(
                    settings,
                    parse_tag_version(tag(image)),
                    &options,
                )
                || self.is(ProgramModel::PostgresSettings)
                    && postgres_argument_checks::has_bad_setting(settings, tag(image), &options)
        };
        variables.any(is_rejected)
            || options.iter().any(is_removed)
            || self.settings.as_ref().is_some_and(has_bad_setting)
    }
}
