//! Builds the pods of a Job.
//!
//! Source: kubernetes/kubernetes:pkg/controller/job/job_controller.go (`manageJob`) and
//! indexed_job_utils.go (`addCompletionIndexEnvVariables`).

use std::sync::Arc;

use crate::api::job::CompletionMode;
use crate::api::pod_env::{EnvVar, EnvVarSource, ObjectFieldSelector};
use crate::api::{Container, Job, Kind, ObjectMeta, Pod, PodSpec, Str};

use super::super::controller_ref_manager::owner_reference;
use super::backoff_per_index;
use super::completion_indexes::{COMPLETION_INDEX, indexed_pod_name_prefix};
use super::sync_plan::FINALIZER;

const INDEX_ENV_VAR: Str = arcstr::literal!("JOB_COMPLETION_INDEX");

/// Builds the parts of a Job's pod that do not depend on the completion index. The result is built once and
/// shared.
pub(super) fn base_pod(job: &Job) -> Pod {
    let template = &job.spec.template;
    let metadata = ObjectMeta {
        generate_name: format!("{}-", job.metadata.name).into(),
        namespace: job.metadata.namespace.clone(),
        labels: template.metadata.labels.clone(),
        annotations: template.metadata.annotations.clone(),
        owner_references: vec![owner_reference(Kind::Job, &job.metadata)].into(),
        finalizers: vec![FINALIZER].into(),
        ..ObjectMeta::default()
    };
    let mut spec = template.spec.clone();
    if job.spec.completion_mode == CompletionMode::Indexed {
        let spec: &mut PodSpec = &mut spec;
        for list in [&mut spec.containers, &mut spec.init_containers] {
            let containers: Vec<Container> = list.iter().map(with_index_env_var).collect();
            *list = containers.into();
        }
    }
    Pod { metadata, spec, ..Pod::default() }
}

/// Adds `JOB_COMPLETION_INDEX` unless the container already defines it.
fn with_index_env_var(container: &Container) -> Container {
    let mut container = container.clone();
    if !container.env.iter().any(|var| var.name == INDEX_ENV_VAR) {
        let field_path = format!("metadata.labels['{COMPLETION_INDEX}']").into();
        let field = ObjectFieldSelector { field_path, ..ObjectFieldSelector::default() };
        let from = EnvVarSource { field_ref: Some(field), ..EnvVarSource::default() };
        let value_from = Some(Arc::new(from));
        container.env.push(EnvVar { name: INDEX_ENV_VAR, value_from, ..EnvVar::default() });
    }
    container
}

/// Builds the pod for `index`. `last` is the failed pod that it replaces.
pub(super) fn pod_for_index(
    base_pod: &Pod,
    job: &Job,
    index: Option<i32>,
    last: Option<&Arc<Pod>>,
) -> Pod {
    let mut pod = base_pod.clone();
    let Some(index) = index else { return pod };
    let (meta, name) = (&mut pod.metadata, &job.metadata.name);
    meta.generate_name = indexed_pod_name_prefix(name, index).into();
    meta.labels = meta.labels.with(COMPLETION_INDEX, index.to_string());
    meta.annotations = meta.annotations.with(COMPLETION_INDEX, index.to_string());
    if job.spec.backoff_limit_per_index.is_some() {
        meta.annotations =
            backoff_per_index::add_failure_annotations(job, meta.annotations.clone(), last);
    }
    pod.spec.rest.set("hostname", Some(format!("{name}-{index}").into()));
    pod
}
