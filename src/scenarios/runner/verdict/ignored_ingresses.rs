//! Makes a run without expectations inconclusive if no ingress controller of the cluster serves an Ingress.

use crate::api::ingress::IngressRules;
use crate::api::{Kind, Object, ObjectKey};
use crate::final_health::is_unchanged_since_dump;
use crate::ingress_matcher;
use crate::simulation_texts::LocalizedText;

use super::Untested;
use super::check::{Check, CheckContext, Finding};

pub(super) const CHECK: Check = Check { name: "ignored-ingresses", find };

const INGRESS_IGNORED: LocalizedText = LocalizedText {
    tr: "{object}: kümedeki Ingress denetleyicilerinin hiçbiri onu üstlenmiyor (spec.ingressClassName)",
    en: "{object}: no ingress controller of the cluster serves it (spec.ingressClassName)",
};

fn find(cx: &CheckContext<'_>) -> Vec<Finding> {
    let Some(observation) = cx.kubernetes() else { return Vec::new() };
    let model = &observation.model;
    let mut findings = Vec::new();
    let is_served = std::cell::LazyCell::new(|| ingress_matcher(model));
    for ingress in model.all(Kind::Ingress) {
        let Object::Stored(stored) = ingress else { continue };
        // Skip an Ingress whose class does not exist. `unhealthy_objects` reports that as a remark.
        let rules = IngressRules::of(stored).filter(|rules| {
            let class = rules.class.as_ref().map(|name| ObjectKey::new("", name));
            class.is_none_or(|class| model.get(Kind::IngressClass, &class).is_some())
        });
        if rules.is_some_and(|rules| is_served(&rules) == Some(false))
            && !is_unchanged_since_dump(cx.run, ingress)
        {
            let ignored = Untested::of_object(
                "ingress-ignored",
                INGRESS_IGNORED,
                Kind::Ingress,
                &ingress.key(),
            );
            findings.push(Finding::untested(ignored));
        }
    }
    findings
}
