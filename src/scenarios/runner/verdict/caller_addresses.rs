//! Makes a verdict inconclusive if a client's requests may not have gone where a calling pod's variables point.

use crate::HostFailure;
use crate::api::pod_env::{EnvFromSource, EnvVar, REDACTED_VALUE};
use crate::api::{Container, Kind, Object, ObjectKey, Pod, Resource as _, Str};
use crate::final_health::dump_baseline::dumped;
use crate::kernel::{OrderedSet, SimTime, Span};
use crate::run::Run;
use crate::runtime::{ClientAddress, omitted_sources};
use crate::scenario::expect::Expectation;
use crate::simulation_texts::LocalizedText;

use super::lost_services::restart_count;
use super::open_questions::object_name;
use super::program_findings::top_owner;
use super::{Assumption, Untested, Verdict, VerdictCause, VerdictStatus};

/// A run without expectations is judged by the requests of this last period.
const FINAL_PERIOD: Span = Span::secs(30);

const UNFOLLOWED_ADDRESS: LocalizedText = LocalizedText {
    tr: "{client}: {variable} değişkeni kaldırıldı ya da yeni adresi benzetilmiyor; istekler yine {service} servisine gönderildi. Değişkene, podu olan bir servisin adını ve portunu yazın",
    en: "{client}: the variable {variable} was removed or its new address is not simulated, so the requests still went to {service}. Set it to the name and port of a Service that has pods",
};
const OMITTED_ADDRESS: LocalizedText = LocalizedText {
    tr: "{client}: çağıran podun değişkenleri değişmiş olabilir; {service} servisinin adresini hangisinin tuttuğu dökümden anlaşılmıyor. Bu değişikliği `cluster.from` olmadan, uygulamanın bildirim dosyalarıyla deneyin",
    en: "{client}: the caller's variables may have changed, and the dump does not show which one held the address of {service}. Try this change on the application's manifests, without `cluster.from`",
};

fn containers(workload: &Object) -> impl Iterator<Item = &Container> {
    workload.pod_spec().into_iter().flat_map(|spec| &*spec.containers)
}

/// The environment of a workload's containers.
#[derive(Default)]
struct Environment {
    variables: Vec<EnvVar>,
    /// The `envFrom` sources whose content the dump omits.
    omitted_sources: Vec<EnvFromSource>,
}

impl Environment {
    /// `find` looks up ConfigMaps and Secrets.
    fn of<'o>(workload: &Object, find: &dyn Fn(Kind, ObjectKey) -> Option<&'o Object>) -> Self {
        let find =
            |kind: Kind, name: &Str| find(kind, ObjectKey::new(&workload.meta().namespace, name));
        let mut environment = Environment::default();
        for container in containers(workload) {
            environment.variables.extend(container.with_values(&find).env);
            environment.omitted_sources.extend(omitted_sources(container, &find));
        }
        environment
    }

    fn get(&self, name: &Str) -> Option<&EnvVar> {
        self.variables.iter().rfind(|variable| variable.name == *name)
    }

    fn is_complete(&self) -> bool {
        let is_omitted = |variable: &EnvVar| {
            variable.value == REDACTED_VALUE
                || variable.value_from.as_ref().is_some_and(|from| from.field_ref.is_none())
        };
        self.omitted_sources.is_empty() && !self.variables.iter().any(is_omitted)
    }

    /// Whether setting `name` may replace a variable, or complete one as `API_PORT` completes `API_HOST`.
    fn may_be_affected_by(&self, name: &Str) -> bool {
        let has_prefix =
            |prefix: &str| self.variables.iter().any(|variable| variable.name.starts_with(prefix));
        self.get(name).is_some()
            || !self.omitted_sources.is_empty()
            || name.strip_suffix("PORT").is_some_and(has_prefix)
    }
}

/// Whether the address may have changed in a dumped workload behind `caller`. The dump does not show the values
/// that its pods had, so any variable may have held the address, whatever its name.
fn may_have_moved(run: &Run, caller: &ObjectKey, address: &ClientAddress) -> bool {
    let Some(seen) = run.plan().cluster.snapshot.as_ref().and(run.seen()) else { return false };
    let (model, followed) = (&seen.model, address.variable.as_ref());
    let pods = model.pods_of(Kind::Service, caller);
    let is_started = |pod: &&Pod| {
        let old = dumped(run, &(Kind::Pod, pod.metadata.key())).and_then(Pod::of);
        old.is_none_or(|old| {
            old.metadata.uid != pod.metadata.uid || restart_count(old) != restart_count(pod)
        })
    };
    let has_started_pod = pods.iter().any(is_started);
    let workloads: OrderedSet<_> = pods
        .iter()
        .map(|pod| top_owner(run, &top_owner(run, &(Kind::Pod, pod.metadata.key()))))
        .collect();
    let mut workloads =
        workloads.iter().filter_map(|id| dumped(run, id).zip(model.get(id.0, &id.1)));
    workloads.any(|(old, current)| {
        let before = Environment::of(old, &|kind, key| dumped(run, &(kind, key)));
        // A change that was undone is still in its ReplicaSet, and matters to expectations about that time.
        let revisions = model.all(Kind::ReplicaSet).filter(|set| {
            !run.plan().is_bare
                && set.meta().controller().is_some_and(|owner| owner.uid == old.meta().uid)
                && dumped(run, &(Kind::ReplicaSet, set.key())).is_none()
        });
        // An added variable may name the Service for another purpose, such as metrics.
        let added = followed.filter(|name| before.get(name).is_none());
        let latest = Environment::of(current, &|kind, key| model.get(kind, &key));
        has_started_pod.then_some(current).into_iter().chain(revisions).any(|new| {
            let after = Environment::of(new, &|kind, key| model.get(kind, &key));
            let mut changed = after.variables.iter().chain(&before.variables).filter(|variable| {
                before.variables.contains(variable) != after.variables.contains(variable)
                    && followed != Some(&variable.name)
                    && before.may_be_affected_by(&variable.name)
            });
            // The run may have found the variable only once a wrong value was corrected.
            let was_corrected = followed.is_some_and(|name| {
                ![before.get(name), latest.get(name)].contains(&after.get(name))
            });
            was_corrected
                || added.is_some() && address.missing.is_some() && !after.is_complete()
                || changed.next().is_some()
                || !before.omitted_sources.iter().all(|from| after.omitted_sources.contains(from))
        })
    })
}

/// Whether a pod behind `caller` has any environment variable, and so may read an address from one.
fn has_variables(run: &Run, caller: &ObjectKey) -> bool {
    let pods = run.seen().into_iter().flat_map(|seen| seen.model.pods_of(Kind::Service, caller));
    pods.flat_map(|pod| &*pod.spec.containers)
        .any(|container| !container.env.is_empty() || !container.env_from.is_empty())
}

impl Verdict {
    pub(super) fn doubt_caller_addresses(&mut self, run: &Run) {
        let (world, mut assumed) = (run.sim().world(), OrderedSet::new());
        for client in world.clients().iter().map(|traffic| traffic.client()) {
            let hops: Vec<&ObjectKey> =
                [&client.service].into_iter().chain(client.through.iter()).collect();
            for (caller, service) in hops.iter().zip(client.through.iter()) {
                let Some(address) = world.client_address(&client.name, service) else { continue };
                let (code, text, variable, until) =
                    if let Some((variable, last)) = &address.unfollowed {
                        ("address-not-simulated", UNFOLLOWED_ADDRESS, variable.clone(), *last)
                    } else if may_have_moved(run, caller, address) {
                        ("not-in-dump", OMITTED_ADDRESS, Str::default(), run.now())
                    } else {
                        let is_unknown =
                            address.variable.is_none() || run.plan().cluster.snapshot.is_some();
                        if is_unknown && has_variables(run, caller) {
                            assumed.insert(service.clone());
                        }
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
        if !assumed.is_empty() {
            self.assumptions
                .insert(0, Assumption::ServicesAreCalled(assumed.into_iter().collect()));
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
