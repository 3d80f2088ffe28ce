//! Makes a run inconclusive if `helm install` would wait for a hook that cannot start. The run does not show that,
//! because it applies all objects together, as `kubectl apply` does.

use crate::kernel::OrderedSet;
use crate::simulation_texts::LocalizedText;

use super::check::{Check, CheckContext, Finding};
use super::open_questions::object_name;
use super::{Assumption, Untested};

pub(super) const CHECK: Check = Check { name: "blocked-hooks", find };

const HOOK_BLOCKED: LocalizedText = LocalizedText {
    tr: "{object}: `helm install` bu `pre-install` kancasını zaman aşımına kadar bekler, çünkü kancaya gereken şu nesneleri ancak ondan sonra yaratır: {names}. Onları da daha küçük bir `helm.sh/hook-weight` ile `pre-install` kancası yapın",
    en: "{object}: `helm install` would wait for this `pre-install` hook until it times out, because it creates what the hook needs only afterwards: {names}. Make each a `pre-install` hook too, with a lower `helm.sh/hook-weight`",
};

fn find(cx: &CheckContext<'_>) -> Vec<Finding> {
    let mut findings = Vec::new();
    let mut assumed = OrderedSet::new();
    for early in &cx.run.plan().early_hooks {
        assumed.extend(early.assumed.iter().cloned());
        if early.missing.is_empty() {
            continue;
        }
        let (kind, key) = &early.hook;
        let names: Vec<String> =
            early.missing.iter().map(|(kind, key)| object_name(*kind, key)).collect();
        let args = [("object", object_name(*kind, key)), ("names", names.join(", "))];
        let blocked = Untested::new("hook-blocked", |lang| HOOK_BLOCKED.fill(lang, &args));
        findings.push(Finding::untested(blocked.about(key)));
    }
    if !assumed.is_empty() {
        let objects = assumed.into_iter().collect();
        findings.push(Finding::LeadingAssumption(Assumption::HookInputsExist(objects)));
    }
    findings
}
