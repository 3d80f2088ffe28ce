//! Validates a pod's DNS settings.
//!
//! Source: kubernetes/kubernetes:pkg/apis/core/validation/validation.go `validatePodDNSConfig`.

use serde_json::Value;

use crate::api::name_syntax::{SUBDOMAIN_LENGTH_MAX, is_dns1123_subdomain};

use super::ip_addresses::ip_fault;
use super::{FieldError, items};

/// Source: MaxDNSNameservers.
const NAMESERVERS_MAX: usize = 3;
/// Source: MaxDNSSearchPaths.
const SEARCHES_MAX: usize = 32;
/// Source: MaxDNSSearchListChars.
const SEARCH_LETTERS_MAX: usize = 2048;
const SEARCH: &str = "a lowercase RFC 1123 subdomain must consist of lower case alphanumeric characters, '_', '-' or '.', and must start and end with an alphanumeric character (e.g. 'example.com', regex used for validation is '_?[a-z0-9]([-_a-z0-9]*[a-z0-9])?(\\._?[a-z0-9]([-_a-z0-9]*[a-z0-9])?)*')";

/// Checks that a text is an address.
pub(super) fn check_ip(text: &str, path: String, errors: &mut Vec<FieldError>) {
    if let Some(why) = ip_fault(text) {
        errors.push(FieldError::invalid_text(path, text, why));
    }
}

pub(super) fn check_dns(
    policy: &str,
    config: Option<&Value>,
    path: &str,
    errors: &mut Vec<FieldError>,
) {
    let known = ["ClusterFirst", "ClusterFirstWithHostNet", "Default", "None"];
    if !policy.is_empty() && !known.contains(&policy) {
        errors.push(FieldError::not_supported(format!("{path}.dnsPolicy"), policy, &known));
    }
    let path = format!("{path}.dnsConfig");
    let servers = || items(config.and_then(|own| own.get("nameservers")));
    if policy == "None" && config.is_none() {
        let why = "must provide `dnsConfig` when `dnsPolicy` is None";
        return errors.push(FieldError::required(path, why));
    }
    if policy == "None" && servers().next().is_none() {
        let why = "must provide at least one DNS nameserver when `dnsPolicy` is None";
        return errors.push(FieldError::required(format!("{path}.nameservers"), why));
    }
    if servers().count() > NAMESERVERS_MAX {
        let why = format!("must not have more than {NAMESERVERS_MAX} nameservers");
        let all = config.and_then(|own| own.get("nameservers"));
        errors.push(FieldError::invalid_json(format!("{path}.nameservers"), &all, &why));
    }
    for (place, server) in servers() {
        let path = format!("{path}.nameservers[{place}]");
        check_ip(server.as_str().unwrap_or(""), path, errors);
    }
    check_searches(config, &path, errors);
    for (place, option) in items(config.and_then(|own| own.get("options"))) {
        if option["name"].as_str().unwrap_or("").is_empty() {
            let path = format!("{path}.options[{place}]");
            errors.push(FieldError::required(path, "must not be empty"));
        }
    }
}

/// Where short names are looked up.
fn check_searches(config: Option<&Value>, path: &str, errors: &mut Vec<FieldError>) {
    let all = config.and_then(|own| own.get("searches"));
    let names: Vec<&str> = items(all).map(|(_, name)| name.as_str().unwrap_or("")).collect();
    let path = format!("{path}.searches");
    if names.len() > SEARCHES_MAX {
        let why = format!("must not have more than {SEARCHES_MAX} search paths");
        errors.push(FieldError::invalid_json(path.clone(), &names, &why));
    }
    if names.iter().map(|name| name.len() + 1).sum::<usize>() > SEARCH_LETTERS_MAX + 1 {
        let why = format!(
            "must not have more than {SEARCH_LETTERS_MAX} characters (including spaces) in the search list"
        );
        errors.push(FieldError::invalid_json(path.clone(), &names, &why));
    }
    // One underscore may begin a part, as names of services do; inside it counts as a letter.
    let is_part = |part: &str| {
        let part = part.strip_prefix('_').unwrap_or(part);
        let outer = |letter: Option<char>| letter.is_some_and(|own| own != '_');
        let inner = part.replace('_', "a");
        outer(part.chars().next()) && outer(part.chars().last()) && is_dns1123_subdomain(&inner)
    };
    for (place, name) in names.iter().enumerate().filter(|(_, name)| **name != ".") {
        let name = name.strip_suffix('.').unwrap_or(name);
        let path = format!("{path}[{place}]");
        if name.len() > SUBDOMAIN_LENGTH_MAX {
            let why = format!("must be no more than {SUBDOMAIN_LENGTH_MAX} characters");
            errors.push(FieldError::invalid_text(path.clone(), name, &why));
        }
        if !name.split('.').all(is_part) {
            errors.push(FieldError::invalid_text(path, name, SEARCH));
        }
    }
}
