//! Describes what a verdict assumes about a load.

use crate::api::{Kind, ObjectKey, Str};
use crate::kernel::Span;
use crate::simulation_texts::{Key as _, Lang, texts};
use crate::story::list_names;

use super::list_objects;

texts! {
    enum LoadAssumptionText {
        RequestCost { tr: "Bir isteğin işlemci süresi varsayıldı ve sonuç buna bağlı: {costs}. Ölçtüğünüz süreyi senaryoya yazın: {example}", en: "The CPU time of a request is assumed, and the result depends on it: {costs}. State the time that you have measured in the scenario: {example}" },
        SlowedScript { tr: "Prova'nın kabuğu, adım bütçesi tükenince şunların isteklerini yavaşlattı: {names}. Gerçek bir kabuk daha çok istek gönderir. Sabit bir yük için senaryoda `traffic` kullanın", en: "Prova's shell used up its budget of steps and slowed the requests of {names}. A real shell sends more. For a steady load, use `traffic` in a scenario" },
    }
}

pub(super) fn describe_costs(costs: &[(Str, Span)], lang: Lang) -> String {
    let Some((image, cpu)) = costs.first() else { return String::new() };
    let example =
        format!(r#"`cluster: (images: {{"{image}": (request_cpu: "{}ms")}})`"#, cpu.as_millis());
    let costs = costs.iter().map(|(image, cpu)| format!("{image} {} ms", cpu.as_millis()));
    let args = [("costs", list_names(lang, costs)), ("example", example)];
    LoadAssumptionText::RequestCost.fill(lang, &args)
}

pub(super) fn describe_slowed(workloads: &[(Kind, ObjectKey)], lang: Lang) -> String {
    let names = list_objects(workloads.iter().map(|(kind, key)| (*kind, key)), lang);
    LoadAssumptionText::SlowedScript.fill(lang, &[("names", names)])
}
