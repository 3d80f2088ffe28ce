//! Judges what the diagnosis reports besides unhealthy objects, in a run without expectations: clients, lost
//! data, blocked deletions, ignored Ingresses, and references to objects that a cluster dump omits.

use crate::api::ingress::IngressRules;
use crate::api::omitted_values::is_content_omitted;
use crate::api::{Kind, Object, ObjectKey, Pod};
use crate::final_health::clients::has_stopped_unserved;
use crate::final_health::dump_baseline::{dump_omits, dumped};
use crate::final_health::{is_built_in_finalizer, is_unchanged_since_dump, root_owner};
use crate::kernel::OrderedMap;
use crate::scenario::caveats::{Caveat, CaveatKind};
use crate::scenario::dump::collect_config_refs;
use crate::scenario::ignored_objects::is_ignored;
use crate::simulation_texts::LocalizedText;
use crate::written_data::{FileOutcome, database_with_lost_orders, written_files};
use crate::{ClientLosses, HostFailure, Run, client_losses, failing_clients, ingress_matcher};

use super::expectation_subject::build_requests_expectation;
use super::open_questions::object_name;
use super::program_findings::{subject_of_cause, top_owner};
use super::{CaveatSelector, Untested, Verdict, VerdictCause, VerdictStatus};

const DATA_LOST: LocalizedText = LocalizedText {
    tr: "{object}: yazılan veri artık okunamıyor",
    en: "{object}: data that was written can no longer be read",
};
const DELETION_BLOCKED: LocalizedText = LocalizedText {
    tr: "{object}: koşu bittiğinde bir finalizer silinmesini hâlâ engelliyor; --until ile koşuyu uzatın",
    en: "{object}: at the end, a finalizer still blocks its deletion; extend the run with --until",
};
const INGRESS_IGNORED: LocalizedText = LocalizedText {
    tr: "{object}: kümedeki Ingress denetleyicilerinin hiçbiri onu üstlenmiyor (spec.ingressClassName)",
    en: "{object}: no ingress controller of the cluster serves it (spec.ingressClassName)",
};
const NOT_IN_DUMP: LocalizedText = LocalizedText {
    tr: "{object} dökümde yok; kümenizde bulunup bulunmadığı ve hangi anahtarları içerdiği bilinmiyor. Onu döküme ya da bildirim dosyalarına ekleyin",
    en: "the dump leaves out {object}, so it is unknown whether it exists and which keys it has. Add it to the dump or to the manifests",
};

impl Verdict {
    pub(super) fn add_question(
        &mut self,
        code: &'static str,
        text: LocalizedText,
        id: (Kind, &ObjectKey),
    ) {
        self.add_question_of(id.1, code, text, id);
    }

    /// Adds an inconclusive reason whose message names the object `id`. `--ignore` excludes it if it selects `owner`.
    pub(super) fn add_question_of(
        &mut self,
        owner: &ObjectKey,
        code: &'static str,
        text: LocalizedText,
        id: (Kind, &ObjectKey),
    ) {
        let args = [("object", object_name(id.0, id.1))];
        let found = Untested::new(code, |lang| text.fill(lang, &args)).about(owner);
        self.add_reason(VerdictStatus::Inconclusive, VerdictCause::Untested(found));
    }

    /// Fails the run for each client that loses all its requests, unless an uncertain Service may explain that.
    /// A client that stopped without being served again has shown nothing.
    pub(super) fn check_clients(
        &mut self,
        run: &Run,
        caveats: &mut CaveatSelector<'_>,
        exempt: &[(Kind, ObjectKey)],
    ) {
        let is_uncertain = self.reasons.iter().any(|reason| {
            matches!(
                reason.cause,
                VerdictCause::Object(Kind::Service, ..) | VerdictCause::Caveat(_)
            ) && reason.status == VerdictStatus::Inconclusive
        });
        for failure in failing_clients(run) {
            let HostFailure::Client { name, .. } = &failure else { continue };
            let counts = run.seen().and_then(|seen| seen.metrics.clients.get(name));
            let clients = run.sim().world().clients().iter().map(|traffic| traffic.client());
            let is_uncertain = is_uncertain
                || (clients.filter(|client| client.name == *name))
                    .flat_map(|client| client.through.iter().chain([&client.service]))
                    .any(|service| exempt.contains(&(Kind::Service, service.clone())));
            let loses_all = client_losses(run, name) == Some(ClientLosses::All);
            let is_served =
                counts.is_some_and(|counts| counts.served > 0) && !has_stopped_unserved(run, name);
            if !loses_all && is_served {
                self.remarks.push(VerdictCause::Host(failure));
            } else if caveats.may_block(&build_requests_expectation(name))
                || is_uncertain
                || !loses_all
            {
                self.add_reason(VerdictStatus::Inconclusive, VerdictCause::Host(failure));
            } else {
                self.add_reason(VerdictStatus::Failed, VerdictCause::Host(failure));
            }
        }
    }

    /// Unless the run has failed, makes it inconclusive for each problem that may be intended or may still end.
    pub(super) fn add_unproven_problems(&mut self, run: &Run) {
        let Some(observation) = run.seen() else { return };
        self.doubt_omitted_references(run);
        if self.status == VerdictStatus::Failed {
            return;
        }
        let (model, files) = (&observation.model, written_files(run, observation));
        for file in files.iter().filter(|file| file.outcome != FileOutcome::Readable) {
            let (_, owner) = top_owner(run, &root_owner(file.writer, model));
            self.add_question_of(
                &owner,
                "data-lost",
                DATA_LOST,
                (Kind::Pod, &file.writer.metadata.key()),
            );
            if !is_ignored(&self.ignored_names, &owner) {
                break;
            }
        }
        if let Some(service) = database_with_lost_orders(run, observation) {
            self.add_question("data-lost", DATA_LOST, (Kind::Service, service));
        }
        for object in model.everything().filter(|object| object.meta().is_terminating()) {
            let (id, meta) = ((object.kind(), object.key()), object.meta());
            let is_used = id.0 == Kind::PersistentVolumeClaim
                && model.of::<Pod>().any(|pod| {
                    pod.metadata.namespace == meta.namespace
                        && pod.claim_names().any(|name| name == meta.name)
                });
            if (is_used || !meta.finalizers.iter().all(|name| is_built_in_finalizer(name)))
                && dumped(run, &id).is_none_or(|old| !old.meta().is_terminating())
            {
                self.add_question("deletion-blocked", DELETION_BLOCKED, (id.0, &id.1));
            }
        }
        let is_served = std::cell::LazyCell::new(|| ingress_matcher(model));
        for ingress in model.all(Kind::Ingress) {
            let Object::Stored(stored) = ingress else { continue };
            // A class that does not exist is a remark.
            let rules = IngressRules::of(stored).filter(|rules| {
                let class = rules.class.as_ref().map(|name| ObjectKey::new("", name));
                class.is_none_or(|class| model.get(Kind::IngressClass, &class).is_some())
            });
            if rules.is_some_and(|rules| is_served(&rules) == Some(false))
                && !is_unchanged_since_dump(run, ingress)
            {
                self.add_question(
                    "ingress-ignored",
                    INGRESS_IGNORED,
                    (Kind::Ingress, &ingress.key()),
                );
            }
        }
    }

    /// Makes the failure of a workload inconclusive if it needs a ConfigMap, a Secret or a key that is new to the
    /// run, and that the cluster dump could not have shown.
    fn doubt_omitted_references(&mut self, run: &Run) {
        let Some(observation) = run.seen() else { return };
        let failed = self.reasons.iter().filter_map(|reason| subject_of_cause(run, &reason.cause));
        for workload in failed.collect::<Vec<_>>() {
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
                // Otherwise a step deleted the object, or the dump shows that it is missing.
                observation.facts.newest(id.0, &id.1).is_none()
                    && !references(dumped(run, &workload)).contains_key(*id)
            });
            let caveat = Caveat::about(&workload, "", CaveatKind::Waits);
            if let Some(((kind, key), _)) = unknown
                && self.doubt_failures(run, &workload, &caveat)
            {
                self.add_question_of(&workload.1, "not-in-dump", NOT_IN_DUMP, (*kind, key));
            }
        }
    }
}
