//! Variables and options that a program rejects.

use crate::Program;
use crate::ProgramModel;
use crate::crash::{CrashKind, CrashReason};
use crate::models::{postgres_argument_checks, redis_argument_checks};
use crate::reference::{parse_tag_version, tag};
use crate::word_list::ContainsName as _;

impl Program {
    /// The unsupported variable or option that makes the program exit at startup.
    pub(crate) fn rejected_setting<'a>(
        &self,
        image: &str,
        mut variables: impl Iterator<Item = (&'a str, &'a str)>,
        options: impl Iterator<Item = &'a str>,
    ) -> Option<CrashReason> {
        let options: Vec<&str> = options.collect();
        let is_removed = |option: &&&str| {
            let name = option.trim_start_matches("--").split('=').next().unwrap_or_default();
            let mut removed =
                self.removed_options.iter().filter(|rule| rule.versions.matches_image(image));
            option.starts_with("--") && removed.any(|rule| rule.names.has(&name.replace('_', "-")))
        };
        let rejected = |(name, value): (&str, &str)| {
            if self.rejected_values.iter().any(|rule| rule.0 == name && rule.1 == value) {
                return Some(format!("{name}={value}"));
            }
            (!value.is_empty() && self.removed_variables.has(name)).then(|| name.to_owned())
        };
        if let Some(variable) = variables.find_map(rejected) {
            return Some(CrashKind::RejectedVariable.about(variable));
        }
        let bad_setting = || {
            let (settings, tag) = (self.settings.as_ref()?, tag(image));
            let redis = self.is(ProgramModel::Redis).then(|| {
                redis_argument_checks::bad_setting(settings, parse_tag_version(tag), &options)
            });
            let postgres = || {
                self.is(ProgramModel::PostgresSettings)
                    .then(|| postgres_argument_checks::bad_setting(settings, tag, &options))?
            };
            redis.flatten().or_else(postgres)
        };
        let removed = options.iter().find(is_removed).and_then(|option| option.split('=').next());
        Some(CrashKind::RejectedArgument.about(removed.map(str::to_owned).or_else(bad_setting)?))
    }
}
