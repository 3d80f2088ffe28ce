//! Makes the failure of a workload inconclusive if it needs a ConfigMap, a Secret or a key that is new to the run, and
//! that the cluster dump could not have shown.

use crate::api::Object;
use crate::api::omitted_values::is_content_omitted;
use crate::final_health::dump_baseline::{dump_omits, dumped};
use crate::kernel::OrderedMap;
use crate::scenario::caveats::{Caveat, CaveatKind};
use crate::scenario::dump::collect_config_refs;
use crate::simulation_texts::LocalizedText;

use super::check::{Check, CheckContext, Finding};
use super::program_findings::{affected_objects, subject_of_cause};
use super::{Untested, VerdictCause};

pub(super) const CHECK: Check = Check { name: "omitted-references", find };

const NOT_IN_DUMP: LocalizedText = LocalizedText {
    tr: "{object} dökümde yok; kümenizde bulunup bulunmadığı ve hangi anahtarları içerdiği bilinmiyor. Onu döküme ya da bildirim dosyalarına ekleyin",
    en: "the dump leaves out {object}, so it is unknown whether it exists and which keys it has. Add it to the dump or to the manifests",
};

fn find(cx: &CheckContext<'_>) -> Vec<Finding> {
    let run = cx.run;
    let Some(observation) = cx.kubernetes() else { return Vec::new() };
    let mut findings = Vec::new();
    for workload in
        cx.earlier.reasons.iter().filter_map(|reason| subject_of_cause(run, &reason.cause))
    {
        let references = |object: Option<&Object>| {
            let mut all = OrderedMap::new();
            let spec = object.and_then(Object::pod_spec).into_iter();
            spec.for_each(|spec| collect_config_refs(spec, &workload.1.namespace, &mut all));
            all
        };
        let new = references(observation.model.get(workload.0, &workload.1));
        let unknown = new.iter().filter(|(id, _)| dump_omits(run, id.0)).find(|(id, keys)| {
            if let Some(object) = observation.model.get(id.0, &id.1) {
                return is_content_omitted(object)
                    && keys.iter().any(|key| object.text_of(key).is_none());
            }
            // The object is unknown only if it never existed in the run and the reference is new.
            // Otherwise a step deleted it, or the dump shows that it is missing.
            observation.facts.newest(id.0, &id.1).is_none()
                && !references(dumped(run, &workload)).contains_key(*id)
        });
        let Some(((kind, key), _)) = unknown else { continue };

        let caveat = Caveat::about(&workload, "", CaveatKind::Waits);
        let omitted =
            Untested::of_object("not-in-dump", NOT_IN_DUMP, *kind, key).about(&workload.1);
        findings.push(Finding::Explanation {
            failures: affected_objects(cx, &workload, &caveat),
            cause: VerdictCause::Untested(omitted),
        });
    }
    findings
}
