//! Describes what a verdict left out: ignored objects, and what the run did not try or check.

use crate::api::{Kind, ObjectKey};
use crate::kernel::OrderedSet;
use crate::runner::{Run, RunReport};
use crate::simulation_texts::{Key as _, Lang, texts};

use super::{describe_cause, list_objects};

/// The most names that the advice lists.
const MAX_NAMES: usize = 5;

texts! {
    pub(super) enum LeftOutText {
        Headline { tr: "{verdict}; yok sayılan {count} sorun hariç", en: "{verdict}, apart from {count} ignored problem(s)" },
        Problem { tr: "Yok sayıldı: {problem}", en: "Ignored: {problem}" },
        Names { tr: "Şu nesnelerin arızaları ve belirsizlikleri sonuca katılmadı (--ignore): {names}", en: "The failures and doubts of these objects do not count (--ignore): {names}" },
        Advice { tr: "Bunu kendiniz denetlediyseniz `{options}` ile kabul edin. Öteki nesneler yine değerlendirilir", en: "If you have checked this yourself, accept it with `{options}`. The other objects are still judged" },
        Unloaded { tr: "Şunların içeriği denenmedi, çünkü podlar bu içerikle başlatılmadı: {names}", en: "The content of these objects was not tried, because pods were not started with it: {names}" },
        Namesakes { tr: "Bildirim dosyaları default ad alanında yeni nesneler yarattı; dökümdeki aynı adlı nesneler değişmedi: {names}. Onları değiştirmek için metadata.namespace alanını yazın ya da prova run komutuna {options} ekleyin", en: "The manifests created new objects in the namespace default, and left their namesakes in the dump unchanged: {names}. To change those, set metadata.namespace, or give prova run {options}" },
        NominalSize { tr: "Her nesnenin, etcd kotasında türüne özgü sabit bir boyut kapladığı varsayıldı. Nesnenin içeriği, örneğin bir ConfigMap'in ya da Secret'ın verisi sayılmaz", en: "It is assumed that each object takes a nominal size for its kind from etcd's quota. Its content, such as the data of a ConfigMap or Secret, does not count" },
        Large { tr: "Büyük kümede tek tek podların geçmişi tutulmaz. Bu yüzden şunlar denetlenmedi: silinen podların verileri (database-changed, data-shared, data-moved, data-lost) ve silinmeyi bekleyen komutun hedefini bulup bulmadığı", en: "A large cluster keeps no history of single pods. So these were not checked: the data of deleted pods (database-changed, data-shared, data-moved, data-lost), and whether a wait for a deletion had a target" },
    }
}

/// One line for each problem that `--ignore` took out of the verdict.
pub fn ignored_lines(run: &Run, report: &RunReport, lang: Lang) -> Vec<String> {
    let problems =
        report.verdict.ignored.iter().map(|cause| describe_cause(cause, run, report, lang));
    problems.map(|problem| LeftOutText::Problem.fill(lang, &[("problem", problem)])).collect()
}

/// Suggests `--ignore` options for the objects of the dump or the manifests that make a verdict inconclusive.
pub fn ignore_advice(run: &Run, report: &RunReport, lang: Lang) -> Option<String> {
    let known = std::cell::LazyCell::new(|| run.plan().ignorable_names());
    let names = report.verdict.names_to_ignore().into_iter().filter(|name| known.contains(name));
    let mut options: Vec<String> = names.map(|name| format!("--ignore {name}")).collect();
    if options.len() > MAX_NAMES {
        options.truncate(MAX_NAMES);
        options.push("…".to_owned());
    }
    (!options.is_empty()).then(|| LeftOutText::Advice.fill(lang, &[("options", options.join(" "))]))
}

pub(super) fn describe_namesakes(objects: &[(Kind, ObjectKey)], lang: Lang) -> String {
    let names = list_objects(objects.iter().map(|(kind, key)| (*kind, key)), lang);
    let options: OrderedSet<String> =
        objects.iter().map(|(_, key)| format!("`-n {}`", key.namespace)).collect();
    let options: Vec<String> = options.into_iter().take(MAX_NAMES).collect();
    LeftOutText::Namesakes.fill(lang, &[("names", names), ("options", options.join(" / "))])
}
