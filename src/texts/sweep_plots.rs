//! The help, the messages and the labels of a sweep's series and plots.

crate::texts! {
    /// Comparing settings, and drawing distributions.
    pub(crate) enum Plots {
        VaryHelp {
            tr: "Bütün tohumları bu ayarla ayrı bir seri olarak oynatır; karşılaştırmak için yineleyin",
            en: "Play all seeds with this setting, as a series of its own; repeat it to compare",
        },
        NeedsInput {
            tr: "--merge bütün ayarları klasörden okur; {option} seçeneğini kaldırın ya da senaryoyla birlikte komutun tamamını yazın",
            en: "--merge reads the job from the folder; leave out {option}, or give the whole command with its scenario",
        },
    }
}

#[cfg(test)]
mod tests {
    #[test]
    fn both_languages_are_complete() {
        crate::texts::assert_complete::<super::Plots>();
    }
}
