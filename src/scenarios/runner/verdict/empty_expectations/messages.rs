//! The codes and messages that report an expectation that tested nothing.

use std::fmt::Display;

use crate::scenario::did_you_mean::find_similar_words;
use crate::simulation_texts::LocalizedText;
use crate::verdict::Untested;

pub(super) struct Message(&'static str, LocalizedText);

impl Message {
    pub(super) fn with(&self, args: &[(&str, &dyn Display)]) -> Untested {
        let args: Vec<_> = args.iter().map(|(name, value)| (*name, value.to_string())).collect();
        Untested::new(self.0, |lang| self.1.fill(lang, &args))
    }

    /// Returns a finding that suggests a likely spelling, unless `name` is one of the known names.
    pub(super) fn unless_known<'a>(
        &self,
        name: &str,
        known: impl IntoIterator<Item = &'a str>,
    ) -> Option<Untested> {
        let mut others = Vec::new();
        for candidate in known {
            if candidate == name {
                return None;
            }
            others.push(candidate);
        }
        Some(self.with(&[("name", &name)]).suggest(find_similar_words(name, others)))
    }
}

macro_rules! messages {
    ($($name:ident $code:literal { tr: $tr:literal, en: $en:literal })+) => {
        $(pub(super) const $name: Message = Message($code, LocalizedText { tr: $tr, en: $en });)+
    };
}

messages! {
    WINDOW_AFTER_END "window-cut" {
        tr: "zaman penceresi {from} anında başlıyor, koşu ise {end} anında bitiyor; koşuyu uzatın",
        en: "the window begins at {from}, but the run ends at {end}; run longer"
    }
    WINDOW_CUT "window-cut" {
        tr: "zaman penceresi {until} anına dek sürüyor, koşu ise {end} anında bitiyor; koşuyu uzatın ya da pencereyi kısaltın",
        en: "the window lasts until {until}, but the run ends at {end}; run longer, or shorten the window"
    }
    NO_REQUEST "no-request" {
        tr: "zaman penceresinde hiç istek gönderilmedi; `traffic` altındaki istemcileri, `start` ve `rate` değerlerini gözden geçirin",
        en: "no request was sent in the window; check the clients in `traffic`, and their `start` and `rate`"
    }
    REQUESTS_WAITING "requests-waiting" {
        tr: "koşu bittiğinde {count} istek hâlâ yanıt bekliyor; koşuyu uzatın ya da `timeout` değerini kısaltın",
        en: "{count} request(s) (is|are) still waiting at the end; run longer, or shorten `timeout`"
    }
    REQUESTS_LOST "requests-lost" {
        tr: "`{name}` istemcisinin {total} isteğinden {lost:possessive} gecikmesi ölçülemeden \
             kayboldu; `p99_at_most` bunları saymaz. `lost_at_most` ya da \
             `availability_at_least` ekleyin",
        en: "the client `{name}` lost {lost} of {total} requests without a latency, which `p99_at_most` does not count; \
             add `lost_at_most` or `availability_at_least`"
    }
    OLD_SPEC "old-spec" {
        tr: "beklenti {at} anında, `{name}` komutu sürerken tuttu ve komut başarıyla bitmedi; sonuç eski tanıma ait olabilir. \
             Amacınız buysa `always` kullanın",
        en: "the expectation held at {at} while `{name}` was in flight, and that command did not succeed, so the result may be \
             about the old spec. If that is the point, use `always`"
    }
    PARTIAL_MATCH "partial-match" {
        tr: "{name}, {at} anında koşula uydu; beklentinin tutmasının tek nedeni, koşulun eşleşen \
             bütün nesnelerde aranması. Hepsi için geçerli olması gerekeni `always` ile yazın ya \
             da `pods(of: …, ready: false, at_least: 1)` gibi bir sayım kullanın",
        en: "{name} did fit at {at}, and the expectation holds only because every match must fit. \
             Write what must be true of all matches with `always`, or count them, as in `pods(of: …, ready: false, at_least: 1)`"
    }
    NO_OBJECT "no-object" {
        tr: "{name} koşu boyunca hiç var olmadı",
        en: "{name} never existed in this run"
    }
    NO_OBJECT_IN_WINDOW "no-object" {
        tr: "{name} zaman penceresi boyunca yoktu; `from` ve `until` değerlerini gözden geçirin",
        en: "{name} did not exist during the window; check `from` and `until`"
    }
    NO_OBJECT_YET "no-object" {
        tr: "beklenti {at} anında, {name} henüz yokken tuttu; pencereyi `from` ile daha geç başlatın",
        en: "the expectation held at {at}, before {name} existed; begin the window later with `from`"
    }
    NO_SUBJECT "no-object" {
        tr: "koşuda bu güvencenin uygulanacağı bir {kind} yok",
        en: "the run has no {kind} that this guarantee could apply to"
    }
    UNKNOWN_CONDITION "unknown-condition" {
        tr: "bu nesnenin `{name}` türünde bir koşulu yok",
        en: "this object has no condition of type `{name}`"
    }
    UNKNOWN_CONDITION_REASON "unknown-reason" {
        tr: "bu nesnenin koşullarında `{name}` diye bir neden kullanılmaz",
        en: "`{name}` is not a reason of this object's conditions"
    }
    UNKNOWN_EVENT_REASON "unknown-reason" {
        tr: "Prova'nın hiçbir bileşeni `{name}` nedeniyle olay yazmaz",
        en: "no component of Prova writes an Event with the reason `{name}`"
    }
    STARTUP_EVENT "unknown-reason" {
        tr: "Prova, kümenin açılışındaki `{name}` olaylarını yazmaz; yalnızca sonrakileri yazar",
        en: "Prova does not write the `{name}` Events of the cluster's start, only later ones"
    }
    OOM_EVENT "unknown-reason" {
        tr: "bellek yetmediği için öldürülen konteyner için olay yazılmaz; podun durumuna bakın: `{predicate}`",
        en: "no Event shows an OOM kill; check the pod's status with `{predicate}`"
    }
    POD_EVENT "unknown-reason" {
        tr: "`{name}` olayları iş yükü için değil, podları için yazılır",
        en: "`{name}` Events are about pods, not about their workload"
    }
    EVENT_OF_OTHER_KIND "unknown-reason" {
        tr: "`{name}` olayları {kind} için değil, {kinds} için yazılır; `about` değerini gözden geçirin",
        en: "`{name}` Events are about {kinds}, not about {kind}; check `about`"
    }
    UNKNOWN_VERB "unknown-verb" {
        tr: "`{name}` bilinen bir fiil değil",
        en: "`{name}` is not a known verb"
    }
    UNKNOWN_RESOURCE "unknown-resource" {
        tr: "kümede `{name}` diye bir kaynak türü yok",
        en: "the cluster has no resource type `{name}`"
    }
    UNKNOWN_SUBRESOURCE "unknown-resource" {
        tr: "`{name}` diye bir alt kaynak ya da nesne yok",
        en: "there is no subresource or object `{name}`"
    }
    UNKNOWN_TAINT "unknown-name" {
        tr: "`{name}` lekesini ne Kubernetes ne de bu senaryo koyuyor",
        en: "neither Kubernetes nor this scenario sets the taint `{name}`"
    }
    UNKNOWN_KEY "unknown-name" {
        tr: "nesnenin hiç `{name}` anahtarı olmadı",
        en: "the object never had the key `{name}`"
    }
    UNKNOWN_INDEX "unknown-name" {
        tr: "nesnenin hiç `{name}` öğesi olmadı; liste öğeleri 0'dan başlayarak sayılır",
        en: "the object never had the item `{name}`; list indices begin at 0"
    }
    UNKNOWN_PHASE "unknown-name" {
        tr: "`{name}` diye bir evre yok",
        en: "there is no phase `{name}`"
    }
    UNKNOWN_CONTAINER "unknown-name" {
        tr: "`{name}` adlı bir konteyner yok",
        en: "there is no container `{name}`"
    }
    UNKNOWN_FILE "unknown-name" {
        tr: "hiçbir adım `{name}` dosyasını yazmıyor",
        en: "no step writes the file `{name}`"
    }
    NO_COMMAND "no-command" {
        tr: "`{name}` ile başlayan bir komut çalıştırılmadı",
        en: "no command began with `{name}`"
    }
    NO_READ "no-request" {
        tr: "hiçbir `etcdctl` komutu `{name}` anahtarını okumadı",
        en: "no `etcdctl` command read the key `{name}`"
    }
    NO_LOAD "no-request" {
        tr: "`{name}` özelliği `etcd_load` istekleri üzerinde denetlenir; koşuda böyle bir adım yok",
        en: "`{name}` is checked on the requests of an `etcd_load`, and the run has none"
    }
    EMPTY_AUDIT_LOG "no-request" {
        tr: "denetim kaydı boş; `audit-policy-file` ayarındaki kuralları gözden geçirin",
        en: "the audit log is empty; check the rules in `audit-policy-file`"
    }
}
