//! The texts of every diagnostic: message, help and the page that `prova explain P0123` prints.
//!
//! One file per area, in validation order: files, syntax, schema, Kubernetes validation, names, time. Codes
//! are never reused.

use super::{Lang, LocalizedText};

pub mod api_validation;
pub mod charts;
pub mod cluster_dump;
pub mod contradictions;
pub mod course;
pub mod etcd_alone;
pub mod implausible_values;
pub mod input;
pub mod key_bindings;
pub mod prerequisite_command_hints;
pub mod program_catalog;
pub mod unknown_names;
pub mod unreadable_files;

pub mod component_flags;
pub mod ron_syntax;
pub mod schema_mismatch;
pub mod webhooks;
pub mod yaml_syntax;

/// The texts of one diagnostic code.
#[derive(Debug, PartialEq, Eq)]
pub struct CodeText {
    /// The stable code, such as `P0201`.
    pub code: &'static str,
    /// A one-line description of the problem, with placeholders for the diagnostic's arguments.
    pub message: LocalizedText,
    /// An optional one-line hint on how to fix the problem.
    pub help: Option<LocalizedText>,
    /// The text that `prova explain` prints, which describes the rule and why Kubernetes (or Prova) enforces
    /// it.
    pub page: LocalizedText,
}

/// Declares a file's diagnostic codes and lists them in `ALL`.
macro_rules! codes {
    ($(
        $name:ident = $code:literal {
            $mtr:expr, $men:expr;
            $(help: $htr:expr, $hen:expr;)?
            page: $ptr:expr, $pen:expr $(;)?
        }
    )+) => {
        $(
            #[doc = concat!("`", $code, "`: ", $men)]
            pub static $name: $crate::diagnostics::CodeText =
                $crate::diagnostics::CodeText {
                    code: $code,
                    message: $crate::LocalizedText { tr: $mtr, en: $men },
                    help: $crate::diagnostics::codes!(@help $($htr, $hen)?),
                    page: $crate::LocalizedText { tr: $ptr, en: $pen },
                };
        )+
        /// All diagnostic codes declared in this file.
        pub const ALL: &[&$crate::diagnostics::CodeText] = &[$(&$name),+];
    };
    (@help) => { None };
    (@help $tr:expr, $en:expr) => { Some($crate::LocalizedText { tr: $tr, en: $en }) };
}
pub(crate) use codes;

/// Iterates over all diagnostic codes, ordered by area.
pub fn all() -> impl Iterator<Item = &'static CodeText> {
    let areas = [
        unreadable_files::ALL,
        yaml_syntax::ALL,
        input::ALL,
        ron_syntax::ALL,
        schema_mismatch::ALL,
        charts::ALL,
        api_validation::ALL,
        unknown_names::ALL,
        component_flags::ALL,
        contradictions::ALL,
        etcd_alone::ALL,
        implausible_values::ALL,
        cluster_dump::ALL,
        course::ALL,
        key_bindings::ALL,
        webhooks::ALL,
        prerequisite_command_hints::ALL,
        program_catalog::ALL,
    ];
    areas.into_iter().flatten().copied()
}

/// Looks up a code, ignoring case. `p201` and `201` also match `P0201`.
pub fn find_diagnostic_code(code: &str) -> Option<&'static CodeText> {
    let digits = code.trim_start_matches(['P', 'p']);
    let normalized = format!("P{digits:0>4}");
    all().find(|entry| entry.code == normalized)
}

/// Renders the explanation page, with the code and message as its heading.
pub fn page(entry: &CodeText, lang: Lang) -> String {
    let message = entry.message.fill::<&str>(lang, &[]);
    format!("{}: {message}\n\n{}\n", entry.code, entry.page.template(lang))
}

crate::texts! {
    /// The severity labels and counts printed with diagnostics.
    pub enum DiagnosticHeading {
        Error { tr: "hata", en: "error" },
        Warning { tr: "uyarı", en: "warning" },
        Note { tr: "not", en: "note" },
        Help { tr: "yardım", en: "help" },
        Suggestion { tr: "bunu mu demek istediniz", en: "did you mean" },
        OneError { tr: "1 hata", en: "1 error" },
        OneWarning { tr: "1 uyarı", en: "1 warning" },
        OneNote { tr: "1 not", en: "1 note" },
        Errors { tr: "{count} hata", en: "{count} errors" },
        Warnings { tr: "{count} uyarı", en: "{count} warnings" },
        Notes { tr: "{count} not", en: "{count} notes" },
    }
}

crate::texts! {
    /// The label of a diagnostic's secondary location.
    pub enum SecondaryLabel {
        FirstHere { tr: "ilki burada", en: "the first one is here" },
        OpenedHere { tr: "burada açılmış", en: "opened here" },
        LabelsHere { tr: "etiketler burada", en: "the labels are here" },
        OtherHere { tr: "öteki burada", en: "the other one is here" },
        LimitHere { tr: "sınır burada", en: "the limit is here" },
        UntilHere { tr: "benzetim burada biter", en: "the end of the run is here" },
    }
}

#[cfg(test)]
mod tests {
    use super::*;
    use crate::assert_translation_complete;

    #[test]
    fn every_diagnostic_has_a_message_and_explanation_in_english_and_turkish() {
        for entry in all() {
            assert_translation_complete(entry.code, entry.message);
            assert_translation_complete(entry.code, entry.page);
            if let Some(help) = entry.help {
                assert_translation_complete(entry.code, help);
            }
            assert!(entry.page.tr.chars().count() >= 60, "{}: the page is too short", entry.code);
        }
    }

    #[test]
    fn codes_are_unique_and_can_be_looked_up() {
        let mut codes: Vec<&str> = all().map(|entry| entry.code).collect();
        codes.sort_unstable();
        let count = codes.len();
        codes.dedup();
        assert_eq!(codes.len(), count, "two entries share a code");
        for code in codes {
            assert_eq!(
                find_diagnostic_code(&code.to_lowercase()).map(|entry| entry.code),
                Some(code)
            );
        }
        assert!(find_diagnostic_code("P9999").is_none() && find_diagnostic_code("").is_none());
    }

    #[test]
    fn messages_are_one_line_without_a_full_stop() {
        for entry in all() {
            for text in [entry.message.tr, entry.message.en] {
                assert!(!text.contains('\n') && !text.ends_with('.'), "{}: {text}", entry.code);
            }
        }
    }

    /// Checks for terms that the glossary forbids.
    #[test]
    fn texts_use_glossary_terms() {
        let banned = [
            ("konteynır", "konteyner"),
            ("slave", "-"),
            ("yeniden planla", "yerine yenisini yaratmak"),
            ("servis hizmet", "servis"),
            ("simülasyon", "benzetim"),
            ("namespace'", "ad alanı"),
            ("port numarası numarası", "port"),
        ];
        for entry in all() {
            let texts = [Some(entry.message), entry.help, Some(entry.page)];
            for text in texts.into_iter().flatten() {
                for (word, replacement) in banned {
                    assert!(!text.tr.contains(word), "{}: {word} → {replacement}", entry.code);
                }
            }
        }
    }
}
