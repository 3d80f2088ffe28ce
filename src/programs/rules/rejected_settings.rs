//! Variables and options that a program rejects.

use crate::Model;
use crate::Program;
use crate::models::{postgres_argument_checks, redis_argument_checks};
use crate::reference::{tag, version};
use crate::word_list::Names as _;

impl Program {
    /// Whether the program ends at once because it is told something that it does not take.
    pub(crate) fn refuses<'a>(
        &self,
        image: &str,
        mut variables: impl Iterator<Item = (&'a str, &'a str)>,
        options: impl Iterator<Item = &'a str>,
    ) -> bool {
        let options: Vec<&str> = options.collect();
        let is_removed = |option: &&str| {
            let name = option.trim_start_matches("--").split('=').next().unwrap_or_default();
            let mut removed =
                self.removed_options.iter().filter(|own| own.versions.has_tag_of(image));
            option.starts_with("--") && removed.any(|own| own.names.has(&name.replace('_', "-")))
        };
        let is_rejected = |(name, value): (&str, &str)| {
            self.rejected_values.iter().any(|own| own.0 == name && own.1 == value)
                || !value.is_empty() && self.removed_variables.has(name)
        };
        let has_bad_setting = |settings| {
            self.is(Model::Redis)
                && redis_argument_checks::has_bad_setting(settings, version(tag(image)), &options)
                || self.is(Model::PostgresSettings)
                    && postgres_argument_checks::has_bad_setting(settings, tag(image), &options)
        };
        variables.any(is_rejected)
            || options.iter().any(is_removed)
            || self.settings.as_ref().is_some_and(has_bad_setting)
    }
}
