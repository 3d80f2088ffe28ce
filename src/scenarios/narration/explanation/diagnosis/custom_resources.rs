//! Diagnoses a custom resource through its operator and the StatefulSet that the operator writes.

use crate::api::service_account::pod_user_name;
use crate::api::{Kind, Object, gateway, prometheus_operator};
use crate::controllers::prometheus_operator::{operator_container, stateful_set_key};
use crate::simulation_texts::diagnosis::{ObjectDiagnosis, ServiceDiagnosis};

use super::{Args, Explainer, Finding, FindingLevel, name};

impl Explainer<'_> {
    pub(super) fn custom_resource_finding(&self, object: &Object) -> Option<Finding> {
        let kind = object.kind();
        if !prometheus_operator::KINDS.contains(&kind) {
            return (!gateway::KINDS.contains(&kind))
                .then(|| self.remark(ObjectDiagnosis::OnlyStored, &[("kind", &kind.name())]));
        }
        let set = stateful_set_key(object);
        let replicas = object.meta().rest.at("/spec/replicas").and_then(serde_json::Value::as_i64);
        let wanted = replicas.unwrap_or(1);
        let written = self.model.get(Kind::StatefulSet, &set).and_then(Object::replicas);
        let args: Args<'_> = &[
            ("object", &name(kind, &object.key())),
            ("wanted", &wanted),
            ("set", &name(Kind::StatefulSet, &set)),
            ("count", &written.unwrap_or(0)),
        ];
        let text = match written {
            Some(count) if i64::from(count) == wanted => {
                return self.object_problem(Kind::StatefulSet, &set);
            }
            Some(_) => ObjectDiagnosis::NotReconciled,
            None => ObjectDiagnosis::NotWritten,
        };
        Some(
            self.in_progress(text, args)
                .field("spec.replicas")
                .because(self.operator_problem(object)),
        )
    }

    /// Why no operator reconciles a resource.
    fn operator_problem(&self, resource: &Object) -> Option<Finding> {
        let operators =
            self.model.all(Kind::Deployment).filter(|object| operator_container(object).is_some());
        let Some(operator) = operators.max_by_key(|operator| operator.replicas()) else {
            return Some(
                self.problem(ObjectDiagnosis::NoOperator, &[("kind", &resource.kind().name())]),
            );
        };
        let (kind, key) = (operator.kind(), operator.key());
        if operator.replicas() == Some(0) {
            let scaled = self.latest_change(self.end(), (kind, &key), |change| {
                change.old.as_ref().and_then(Object::replicas) != Some(0)
            });
            let reason =
                self.problem(ServiceDiagnosis::ScaledToZero, &[("object", &name(kind, &key))]);
            let reason = reason.about(kind, &key).field("spec.replicas").caused_by(scaled);
            return Some(self.problem(ObjectDiagnosis::OperatorStopped, &[]).because([reason]));
        }
        let user = pod_user_name(&key.namespace, operator.pod_spec()?);
        let denial = self.denial(|other| user == other);
        let finding = self.object_problem(kind, &key);
        finding
            .filter(|finding| finding.level == FindingLevel::Problem || denial.is_none())
            .or(denial)
    }
}
