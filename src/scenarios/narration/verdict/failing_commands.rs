//! Describes a caveat about a command that could succeed or fail.

use crate::simulation_texts::verdict::VerdictText;
use crate::simulation_texts::{Key as _, Lang};

crate::simulation_texts::texts! {
    enum FailingCommandText {
        UnknownHost {
            tr: "{object}: {path}, {subject} adresine bağlanıyor; ama bildirim dosyalarında bu ada karşılık gelen Service yok. Ad yanlış olabilir; küme dışındaki bir adresse Prova yanıtını bilemez",
            en: "{object}: {path} calls {subject}, but the manifests have no Service for that name. Either the name is wrong, or it lies outside the cluster and Prova cannot know its answer",
        },
        NeverExits {
            tr: "{object}: {path} içindeki program kendiliğinden bitmiyor gibi görünüyor; bu yüzden Job hiç tamamlanmayabilir",
            en: "{object}: the program in {path} seems never to exit, so the Job may never complete",
        },
    }
}

/// `field` is the caveat's field, followed in parentheses by what the outcome depends on.
pub(super) fn describe(objects: &str, field: &str, lang: Lang) -> String {
    let parts = field.strip_suffix(')').and_then(|text| text.split_once(" ("));
    let (path, subject) = parts.unwrap_or((field, field));
    let host = subject.strip_prefix("host ");

    let quoted = format!("`{}`", host.unwrap_or(subject));
    let args =
        [("object", objects), ("field", field), ("path", path), ("subject", quoted.as_str())];
    if host.is_some() {
        FailingCommandText::UnknownHost.fill(lang, &args)
    } else if subject == "∞" {
        FailingCommandText::NeverExits.fill(lang, &args)
    } else {
        VerdictText::Fails.fill(lang, &args)
    }
}
