//! Makes a verdict inconclusive if a client's requests may not have gone where a calling pod's variables point.

use crate::HostFailure;
use crate::api::pod_env::{EnvVar, REDACTED_VALUE};
use crate::api::{Kind, Object, ObjectKey, Str};
use crate::final_health::dump_baseline::dumped;
use crate::kernel::{OrderedSet, SimTime, Span};
use crate::run::Run;
use crate::runtime::{ClientAddress, PLACEHOLDER_ANNOTATION};
use crate::scenario::expect::Expectation;
use crate::simulation_texts::LocalizedText;

use super::open_questions::object_name;
use super::program_findings::top_owner;
use super::{Untested, Verdict, VerdictCause, VerdictStatus};

/// A run without expectations is judged by the requests of this last period.
const FINAL_PERIOD: Span = Span::secs(30);
/// A variable whose name ends with one of these words may hold a part of an address.
const ADDRESS_WORDS: [&str; 12] = [
    "ADDR", "ADDRESS", "BACKEND", "DSN", "ENDPOINT", "HOST", "HOSTNAME", "PORT", "SERVICE",
    "UPSTREAM", "URI", "URL",
];

const UNFOLLOWED_ADDRESS: LocalizedText = LocalizedText {
    tr: "{client}: {variable} değişkeni kaldırıldı ya da yeni adresi benzetilmiyor; istekler yine {service} servisine gönderildi. Değişkene, podu olan bir servisin adını ve portunu yazın",
    en: "{client}: the variable {variable} was removed or its new address is not simulated, so the requests still went to {service}. Set it to the name and port of a Service that has pods",
};
const OMITTED_ADDRESS: LocalizedText = LocalizedText {
    tr: "{client}: {variable} değişkeni değişti; {service} servisinin adresini hangi değişkenin tuttuğu dökümden anlaşılmıyor. Bu değişikliği uygulamanın bildirim dosyalarıyla deneyin",
    en: "{client}: the variable {variable} was changed, and the dump does not show which variable holds the address of {service}. Try this change on the application's manifests",
};

/// The variables of a workload's containers. `find` looks up ConfigMaps and Secrets.
fn variables<'o>(
    workload: &Object,
    find: &dyn Fn(Kind, ObjectKey) -> Option<&'o Object>,
) -> Vec<EnvVar> {
    let find =
        |kind: Kind, name: &Str| find(kind, ObjectKey::new(&workload.meta().namespace, name));
    let containers = workload.pod_spec().into_iter().flat_map(|spec| &*spec.containers);
    containers.flat_map(|container| container.with_values(&find).env).collect()
}

/// Whether the dump omits the value of a workload's variable, or one of its `envFrom` sources.
fn has_omitted_variables(run: &Run, workload: &Object) -> bool {
    let find = |kind: Kind, name: &Str| {
        dumped(run, &(kind, ObjectKey::new(&workload.meta().namespace, name)))
            .filter(|object| object.meta().annotations.get(PLACEHOLDER_ANNOTATION).is_none())
    };
    let containers = workload.pod_spec().into_iter().flat_map(|spec| &*spec.containers);
    containers.map(|container| container.with_values(&find)).any(|container| {
        let is_omitted = |variable: &EnvVar| {
            variable.value == REDACTED_VALUE
                || variable.value_from.as_ref().is_some_and(|from| from.field_ref.is_none())
        };
        !container.env_from.is_empty() || container.env.iter().any(is_omitted)
    })
}

/// A changed variable of a dumped workload behind `caller` that may hold the address of `service`. The dump has
/// no values, so the run never learned which variable does.
fn changed_address_variable(
    run: &Run,
    [caller, service]: [&ObjectKey; 2],
    address: &ClientAddress,
) -> Option<Str> {
    let model = &run.plan().cluster.snapshot.as_ref().and(run.seen())?.model;
    let pods = model.pods_of(Kind::Service, caller).into_iter();
    let workloads: OrderedSet<_> =
        pods.map(|pod| top_owner(run, &top_owner(run, &(Kind::Pod, pod.metadata.key())))).collect();
    let may_be_address = |variable: &&EnvVar| {
        let name = variable.name.to_uppercase();
        ADDRESS_WORDS.iter().any(|word| name.ends_with(word))
            || name.ends_with(&service.name.to_uppercase().replace('-', "_"))
            || variable.value.contains("://")
            || variable.value.rsplit_once(':').is_some_and(|(_, port)| port.parse::<u16>().is_ok())
    };
    workloads.iter().find_map(|id| {
        let old = dumped(run, id).filter(|old| has_omitted_variables(run, old))?;
        let before = variables(old, &|kind, key| dumped(run, &(kind, key)));
        if let Some(followed) = &address.variable {
            // An added variable that names a closed port may be for something else, such as metrics.
            let is_added = before.iter().all(|variable| variable.name != *followed);
            let current = model.get(id.0, &id.1)?;
            return (is_added && address.missing.is_some() && has_omitted_variables(run, current))
                .then(|| followed.clone());
        }
        // A change that was undone is still in its ReplicaSet, and matters to expectations about that time.
        let revisions = model.all(Kind::ReplicaSet).filter(|set| {
            !run.plan().is_bare
                && set.meta().controller().is_some_and(|owner| owner.uid == old.meta().uid)
                && dumped(run, &(Kind::ReplicaSet, set.key())).is_none()
        });
        model.get(id.0, &id.1).into_iter().chain(revisions).find_map(|new| {
            let after = variables(new, &|kind, key| model.get(kind, &key));
            let mut changed = (after.iter().chain(&before))
                .filter(|variable| before.contains(variable) != after.contains(variable));
            changed.find(may_be_address).map(|variable| variable.name.clone())
        })
    })
}

impl Verdict {
    pub(super) fn doubt_caller_addresses(&mut self, run: &Run) {
        let world = run.sim().world();
        for client in world.clients().iter().map(|traffic| traffic.client()) {
            let hops: Vec<&ObjectKey> =
                [&client.service].into_iter().chain(client.through.iter()).collect();
            for (caller, service) in hops.iter().zip(client.through.iter()) {
                let Some(address) = world.client_address(&client.name, service) else { continue };
                let (code, text, variable, until) =
                    if let Some((variable, last)) = &address.unfollowed {
                        ("address-not-simulated", UNFOLLOWED_ADDRESS, variable.clone(), *last)
                    } else if let Some(variable) =
                        changed_address_variable(run, [caller, service], address)
                    {
                        ("not-in-dump", OMITTED_ADDRESS, variable, run.now())
                    } else {
                        continue;
                    };
                // Once only the old address is retired, the simulated requests fail although the real ones may not.
                let has_pods = |hop: &ObjectKey| {
                    run.seen()
                        .is_some_and(|seen| !seen.model.pods_of(Kind::Service, hop).is_empty())
                };
                let is_retired = (address.missing.is_some() || !has_pods(service))
                    && hops.iter().all(|hop| *hop == service || has_pods(hop));
                let name = object_name(Kind::Service, service);
                let args =
                    [("client", client.name.as_str()), ("variable", &variable), ("service", &name)];
                let found = Untested::new(code, |lang| text.fill(lang, &args));
                self.doubt_requests(run, (&client.name, until), is_retired, found);
            }
        }
    }

    /// Adds `found` if the verdict depends on a client's requests up to `until`.
    fn doubt_requests(
        &mut self,
        run: &Run,
        (client, until): (&Str, SimTime),
        doubts_failures: bool,
        found: Untested,
    ) {
        let expectations = &run.plan().expect;
        let is_affected = |expected: &Expectation| {
            let Expectation::Requests(check) = expected else {
                return matches!(expected, Expectation::Upkeep(_));
            };
            check.traffic.as_ref().is_none_or(|name| name.value == client.as_str())
                && SimTime::ZERO + check.from.value.0 <= until
        };
        let is_judged = run.plan().is_bare && run.now().since(until) <= FINAL_PERIOD
            || expectations.iter().any(|expected| is_affected(&expected.value));
        if !is_judged {
            return;
        }
        if doubts_failures {
            self.doubt(|cause| {
                let VerdictCause::Expectation(number) = cause else {
                    return matches!(cause, VerdictCause::Host(HostFailure::Client { name, .. }) if name == client);
                };
                expectations.get(*number).is_some_and(|expected| is_affected(&expected.value))
            });
        }
        self.add_reason(VerdictStatus::Inconclusive, VerdictCause::Untested(found));
    }
}
