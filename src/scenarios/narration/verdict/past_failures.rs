//! Describes the failures that the final state does not show, and what a verdict leaves out.

use crate::api::{Kind, ObjectKey};
use crate::number_format::compact_timestamp;
use crate::object_state::name;
use crate::runner::{PastFailure, StartFailure};
use crate::simulation_texts::{Key as _, Lang, LocalizedText, texts};

texts! {
    pub(super) enum OutcomeText {
        Failed { tr: "{job}, {at} anında başarısız oldu ({why}) ve sonra silindi", en: "{job} failed at {at} ({why}), and was deleted afterwards" },
        Lost { tr: "{object}, {at} anında kaybedildi: hiçbir adım istemediği hâlde silindi{why}", en: "{object} was lost at {at}: it was deleted, but not by a step{why}" },
        Restored { tr: "{object}, {at} anında kaybedildi: geri yüklenen anlık görüntüde yoktu", en: "{object} was lost at {at}: the restored snapshot did not contain it" },
        Replaced { tr: "{object}: {count} Job bitemeden yenisiyle değiştirildi (concurrencyPolicy: Replace)", en: "{object}: {count} Job(s) (was|were) replaced before finishing (concurrencyPolicy: Replace)" },
        NeverCompleted { tr: "{object}: zamanı geldiği hâlde hiçbir Job tamamlanmadı{why}", en: "{object}: it was due, but no Job completed{why}" },
        Refused { tr: "{object}: {at} anından beri yeni Job oluşturamıyor{why}", en: "{object}: every new Job has been refused since {at}{why}" },
        NewContent { tr: "{object}, {names} içeriği değiştiği için bir sonraki başlatılışında çalışmayacak: denemede {why}", en: "{object} will fail at its next start, with the new content of {names}: in a trial, {why}" },
        TrialExited { tr: "{name} konteyneri sonlandı{why}", en: "container {name} exited{why}" },
        TrialPortClosed { tr: "yeni pod, {port} portuna gelen bağlantıları reddetti", en: "the new pod refused connections to port {port}" },
        TrialUnready { tr: "yeni pod hazır olmadı{why}", en: "the new pod did not become ready{why}" },
        Terminating { tr: "silme tamamlanmıyor", en: "its deletion does not end" },
        Untried { tr: "Koşu boyunca hiç Job başlatmadığı için çalıştığı varsayıldı: {names}. Denemek için bir create_job adımı ekleyin.", en: "Assumed to work, as no Job was started during the run: {names}. To try one, add a create_job step." },
        DownWithNode { tr: "Yalnızca bir adımın devre dışı bıraktığı düğümlerde çalışmadığı için sonuca katılmadı: {names}", en: "Not counted, as only pods on nodes that a step took down are affected: {names}" },
        PullTime { tr: "{object}: imaj daha hızlı çekilirse zamanında bitebilir; çekme süresi bir tahmindir. Gerçek süreyi senaryoda cluster.images altındaki pull alanına yazın", en: "{object}: it could finish in time with a faster image pull, whose duration is a guess. Give the real one as pull in a scenario's cluster.images" },
        RunTime { tr: "{subject} benzetimdeki kadar uzun sürüyor", en: "{subject} takes as long as in the simulation" },
    }
}

pub(crate) fn describe_past_failure(
    kind: Kind,
    key: &ObjectKey,
    failure: &PastFailure,
    lang: Lang,
) -> String {
    let object = ("object", name(kind, key));
    let time = |at| ("at", compact_timestamp(lang, at));
    let detail =
        |text: Option<&str>| ("why", text.map(|text| format!(" ({text})")).unwrap_or_default());
    match failure {
        PastFailure::Failed { job, at, reason, .. } => {
            let args = [("job", name(Kind::Job, job)), time(*at), ("why", reason.to_string())];
            let text = OutcomeText::Failed.fill(lang, &args);
            if kind == Kind::Job { text } else { format!("{}: {text}", object.1) }
        }
        PastFailure::Lost(at, reason) => {
            OutcomeText::Lost.fill(lang, &[object, time(*at), detail(reason.as_deref())])
        }
        PastFailure::Restored(at) => OutcomeText::Restored.fill(lang, &[object, time(*at)]),
        PastFailure::Replaced(count) => {
            OutcomeText::Replaced.fill(lang, &[object, ("count", count.to_string())])
        }
        PastFailure::Refused(since, error) => {
            OutcomeText::Refused.fill(lang, &[object, time(*since), detail(Some(error))])
        }
        PastFailure::NewContent(configs, failure) => {
            let why = match failure {
                StartFailure::Exited { container, line } => {
                    let line = detail(Some(line.as_str()).filter(|line| !line.is_empty()));
                    OutcomeText::TrialExited.fill(lang, &[("name", container.to_string()), line])
                }
                StartFailure::Refused(reason) => {
                    let (tr, en) = reason.kind.templates();
                    let args =
                        [("subject", reason.subject.clone()), ("value", reason.value.clone())];
                    LocalizedText { tr, en }.fill(lang, &args)
                }
                StartFailure::PortClosed(port) => {
                    OutcomeText::TrialPortClosed.fill(lang, &[("port", port.to_string())])
                }
                StartFailure::Unready(probe) => {
                    OutcomeText::TrialUnready.fill(lang, &[detail(probe.as_deref())])
                }
            };
            let names = super::list_objects(configs.iter().map(|(kind, key)| (*kind, key)), lang);
            OutcomeText::NewContent.fill(lang, &[object, ("names", names), ("why", why)])
        }
        PastFailure::NeverCompleted(error) => {
            OutcomeText::NeverCompleted.fill(lang, &[object, detail(error.as_deref())])
        }
    }
}
