//! Diagnoses a pod whose requests queue, because of its CPU limit or because its node is full.

use crate::api::well_known_constants::CPU;
use crate::api::{Kind, ObjectKey, Pod};
use crate::kernel::{OrderedMap, Span};
use crate::runtime::CpuShortage;
use crate::simulation_texts::diagnosis::PodDiagnosis;

use super::{Args, Condition, Explainer, Finding, name};

crate::simulation_texts::texts! {
    enum OverloadText {
        WithRequest { tr: "{pod} aşırı yüklü: istekler {span} sırada bekliyor (resources.requests.cpu: {request})", en: "{pod} is overloaded: requests queue for {span} (resources.requests.cpu: {request})" },
        WithoutRequest { tr: "{pod} aşırı yüklü: istekler {span} sırada bekliyor (işlemci talebi yok)", en: "{pod} is overloaded: requests queue for {span} (it has no CPU request)" },
        NodeFull { tr: "{node} düğümünün işlemcisi ({cpu}m) dolu; en çok {consumer} kullanıyor", en: "the CPU of {node} ({cpu}m) is fully used; {consumer} uses the most" },
    }
}

impl Explainer<'_> {
    /// Says why the requests of a pod queue for `delay`.
    pub(super) fn overloaded_pod(&self, pod: &Pod, delay: Span) -> Finding {
        let args: Args<'_> =
            &[("pod", &name(Kind::Pod, &pod.metadata.key())), ("span", &self.span(delay))];
        let runtime = self.run.sim().world().runtime(&pod.spec.node_name);
        let shortage = runtime.and_then(|runtime| runtime.cpu_shortage(pod.metadata.uid, self.now));
        let finding = match shortage {
            Some(shortage) => self.pod_on_full_node(pod, &shortage, args),
            None => self.pod_at_cpu_limit(pod, args),
        };
        finding.classified(Condition::PodOverloaded)
    }

    fn pod_at_cpu_limit(&self, pod: &Pod, args: Args<'_>) -> Finding {
        let limit = pod.spec.limits().get(&CPU).map_or_else(|| "-".to_owned(), ToString::to_string);
        let field = "resources.limits.cpu";
        let default = self.limit_range_default(pod, None, "cpu", "limit");
        self.problem(PodDiagnosis::Overloaded, &[args, &[("limit", &limit)]].concat())
            .field(field)
            .because(default.map(|default| default.field(field)))
    }

    fn pod_on_full_node(&self, pod: &Pod, shortage: &CpuShortage<'_>, args: Args<'_>) -> Finding {
        let finding = match shortage.container.resources.requests.get(&CPU) {
            Some(request) => {
                self.problem(OverloadText::WithRequest, &[args, &[("request", request)]].concat())
            }
            None => self.problem(OverloadText::WithoutRequest, args),
        };
        let node = &pod.spec.node_name;
        let reason = self.largest_consumer(shortage).map(|consumer| {
            let args: Args<'_> =
                &[("node", node), ("cpu", &shortage.node_milli), ("consumer", &consumer)];
            self.problem(OverloadText::NodeFull, args)
                .about(Kind::Node, &ObjectKey::new("", node.clone()))
        });
        finding.because(reason)
    }

    /// The name of the workload whose pods together use the most CPU on the node.
    fn largest_consumer(&self, shortage: &CpuShortage<'_>) -> Option<String> {
        let mut totals: OrderedMap<String, u64> = OrderedMap::new();
        for (pod, milli) in &shortage.usage {
            let (kind, key) = self.top_controller(&(Kind::Pod, pod.metadata.key()));
            *totals.entry(name(kind, &key)).or_insert(0) += milli;
        }
        totals.iter().max_by_key(|(_, milli)| **milli).map(|(workload, _)| workload.clone())
    }
}
