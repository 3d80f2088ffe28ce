//! Validates the resource requests and limits of containers.
//!
//! Source: kubernetes/kubernetes:pkg/apis/core/validation/validation.go
//! `ValidateContainerResourceRequirements`, pkg/apis/core/helper/helpers.go.

use crate::api::pod::ResourceRequirements;
use crate::api::{Container, Quantity, ResourceList};

use crate::validation::FieldError;
use crate::validation::object_meta::check_label_key;

const NANO: i128 = 1_000_000_000;
pub(crate) const NOT_STANDARD_ERROR: &str = "must be a standard resource type or fully qualified";
const NOT_FOR_CONTAINERS_ERROR: &str = "must be a standard resource for containers";

fn is_huge_page(name: &str) -> bool {
    name.starts_with("hugepages-")
}

/// Whether Kubernetes itself defines the resource.
fn is_native_resource(name: &str) -> bool {
    !name.contains('/') || name.contains("kubernetes.io/")
}

/// Whether requests may be lower than limits.
fn can_be_overcommitted(name: &str) -> bool {
    is_native_resource(name) && !is_huge_page(name)
}

pub(crate) fn check_resources(
    container: &Container,
    at: &dyn Fn() -> String,
    errors: &mut Vec<FieldError>,
) {
    let resources = &container.resources;
    for (field, list) in [("limits", &resources.limits), ("requests", &resources.requests)] {
        for (name, amount) in list {
            check_resource_quantity(
                name,
                amount,
                &|| format!("{}.resources.{field}[{name}]", at()),
                errors,
            );
        }
    }
    check_requests(resources, at, errors);
    let names = || resources.limits.iter().chain(&resources.requests).map(|(name, _)| name);
    if names().any(|name| is_huge_page(name))
        && !names().any(|name| *name == "cpu" || *name == "memory")
    {
        let detail = "HugePages require cpu or memory";
        errors.push(FieldError::forbidden(format!("{}.resources", at()), detail));
    }
}

pub(crate) fn check_overhead(amounts: &ResourceList, path: &str, errors: &mut Vec<FieldError>) {
    for (name, amount) in amounts {
        check_resource_quantity(name, amount, &|| format!("{path}[{name}]"), errors);
    }
}

pub(crate) fn check_resource_quantity(
    name: &str,
    amount: &Quantity,
    at: &dyn Fn() -> String,
    errors: &mut Vec<FieldError>,
) {
    check_resource_name(name, at, errors);
    if amount.nano < 0 {
        let detail = "must be greater than or equal to 0";
        errors.push(FieldError::invalid_text(at(), &amount.to_string(), detail));
    }
    if !is_native_resource(name) && amount.nano % NANO != 0 {
        errors.push(FieldError::invalid_text(at(), &amount.to_string(), "must be an integer"));
    }
    let page = name
        .strip_prefix("hugepages-")
        .map(|suffix| suffix.parse().map_or(0, |size: Quantity| size.nano));
    if page.is_some_and(|page| page <= 0 || page % NANO != 0 || amount.nano % page != 0) {
        let detail = format!("{amount} is not positive integer multiple of {name}");
        errors.push(FieldError::invalid_text(at(), &amount.to_string(), &detail));
    }
}

/// Source: the same file, `ValidateContainerResourceName`.
pub(crate) fn check_resource_name(
    name: &str,
    at: &dyn Fn() -> String,
    errors: &mut Vec<FieldError>,
) {
    let standard = ["cpu", "memory", "ephemeral-storage"].contains(&name) || is_huge_page(name);
    if !standard && !name.contains('/') {
        errors.push(FieldError::invalid_text(at(), name, NOT_STANDARD_ERROR));
        errors.push(FieldError::invalid_text(at(), name, NOT_FOR_CONTAINERS_ERROR));
    } else if !standard {
        check_label_key(name, &at(), errors);
    }
}

fn check_requests(
    resources: &ResourceRequirements,
    at: &dyn Fn() -> String,
    errors: &mut Vec<FieldError>,
) {
    for (name, request) in &resources.requests {
        let path = || format!("{}.resources.requests", at());
        match resources.limits.get(name) {
            Some(limit) if request != limit && !can_be_overcommitted(name) => {
                let detail = format!("must be equal to {name} limit of {limit}");
                errors.push(FieldError::invalid_text(path(), &request.to_string(), &detail));
            }
            Some(limit) if request > limit => {
                let detail = format!("must be less than or equal to {name} limit of {limit}");
                errors.push(FieldError::invalid_text(path(), &request.to_string(), &detail));
            }
            None if !can_be_overcommitted(name) => {
                let detail = "Limit must be set for non overcommitable resources";
                errors.push(FieldError::required(format!("{}.resources.limits", at()), detail));
            }
            Some(_) | None => {}
        }
    }
}
