//! Names a lost quorum in the sentences of a verdict that describe its effects.

use crate::explanation::lost_quorum;
use crate::runner::Run;
use crate::simulation_texts::verdict::VerdictText;
use crate::simulation_texts::{Key as _, Lang};

crate::simulation_texts::texts! {
    enum QuorumText {
        Headline { tr: "{verdict}; etcd çoğunluğu yitirdi", en: "{verdict}; etcd has lost its quorum" },
    }
}

pub(super) fn extend_headline(headline: String, run: &Run, lang: Lang) -> String {
    if lost_quorum(run, lang).is_none() {
        return headline;
    }
    QuorumText::Headline.fill(lang, &[("verdict", headline)])
}

pub(super) fn describe_write_outage(run: &Run, lang: Lang) -> String {
    let text = VerdictText::Stale.text(lang);
    match lost_quorum(run, lang) {
        Some(outage) => format!("{text} {}.", outage.text),
        None => text.to_owned(),
    }
}
