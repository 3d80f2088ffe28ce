//! Validates a pod's DNS settings.
//!
//! Source: kubernetes/kubernetes:pkg/apis/core/validation/validation.go `validatePodDNSConfig`.

use serde_json::Value;

use crate::api::name_syntax::{SUBDOMAIN_LENGTH_MAX, is_dns1123_subdomain};

use crate::validation::networking::ip_addresses::ip_error;
use crate::validation::{FieldError, indexed_items};

/// Source: MaxDNSNameservers.
const NAMESERVERS_MAX: usize = 3;
/// Source: MaxDNSSearchPaths.
const SEARCHES_MAX: usize = 32;
/// Source: MaxDNSSearchListChars.
const MAX_SEARCH_LIST_CHARS: usize = 2048;
const INVALID_SEARCH_DOMAIN: &str = "a lowercase RFC 1123 subdomain must consist of lower case alphanumeric characters, '_', '-' or '.', and must start and end with an alphanumeric character (e.g. 'example.com', regex used for validation is '_?[a-z0-9]([-_a-z0-9]*[a-z0-9])?(\\._?[a-z0-9]([-_a-z0-9]*[a-z0-9])?)*')";

pub(crate) fn check_ip(text: &str, path: String, errors: &mut Vec<FieldError>) {
    if let Some(detail) = ip_error(text) {
        errors.push(FieldError::invalid_text(path, text, detail));
    }
}

pub(crate) fn check_dns(
    policy: &str,
    config: Option<&Value>,
    path: &str,
    errors: &mut Vec<FieldError>,
) {
    let supported = ["ClusterFirst", "ClusterFirstWithHostNet", "Default", "None"];
    if !policy.is_empty() && !supported.contains(&policy) {
        errors.push(FieldError::not_supported(format!("{path}.dnsPolicy"), policy, &supported));
    }
    let path = format!("{path}.dnsConfig");
    let servers = || indexed_items(config.and_then(|config| config.get("nameservers")));
    if policy == "None" && config.is_none() {
        let detail = "must provide `dnsConfig` when `dnsPolicy` is None";
        return errors.push(FieldError::required(path, detail));
    }
    if policy == "None" && servers().next().is_none() {
        let detail = "must provide at least one DNS nameserver when `dnsPolicy` is None";
        return errors.push(FieldError::required(format!("{path}.nameservers"), detail));
    }
    if servers().count() > NAMESERVERS_MAX {
        let detail = format!("must not have more than {NAMESERVERS_MAX} nameservers");
        let nameservers = config.and_then(|config| config.get("nameservers"));
        errors.push(FieldError::invalid_json(format!("{path}.nameservers"), &nameservers, &detail));
    }
    for (index, server) in servers() {
        let path = format!("{path}.nameservers[{index}]");
        check_ip(server.as_str().unwrap_or(""), path, errors);
    }
    check_search_domains(config, &path, errors);
    for (index, option) in indexed_items(config.and_then(|config| config.get("options"))) {
        if option["name"].as_str().unwrap_or("").is_empty() {
            let path = format!("{path}.options[{index}]");
            errors.push(FieldError::required(path, "must not be empty"));
        }
    }
}

fn check_search_domains(config: Option<&Value>, path: &str, errors: &mut Vec<FieldError>) {
    let searches = config.and_then(|config| config.get("searches"));
    let names: Vec<&str> =
        indexed_items(searches).map(|(_, name)| name.as_str().unwrap_or("")).collect();
    let path = format!("{path}.searches");
    if names.len() > SEARCHES_MAX {
        let detail = format!("must not have more than {SEARCHES_MAX} search paths");
        errors.push(FieldError::invalid_json(path.clone(), &names, &detail));
    }
    if names.iter().map(|name| name.len() + 1).sum::<usize>() > MAX_SEARCH_LIST_CHARS + 1 {
        let detail = format!(
            "must not have more than {MAX_SEARCH_LIST_CHARS} characters (including spaces) in the search list"
        );
        errors.push(FieldError::invalid_json(path.clone(), &names, &detail));
    }
    // A label may start with one underscore, as in SRV names. An inner underscore counts as a letter.
    let is_valid_label = |part: &str| {
        let part = part.strip_prefix('_').unwrap_or(part);
        let is_valid_edge = |ch: Option<char>| ch.is_some_and(|ch| ch != '_');
        let inner = part.replace('_', "a");
        is_valid_edge(part.chars().next())
            && is_valid_edge(part.chars().last())
            && is_dns1123_subdomain(&inner)
    };
    for (index, name) in names.iter().enumerate().filter(|(_, name)| **name != ".") {
        let name = name.strip_suffix('.').unwrap_or(name);
        let path = format!("{path}[{index}]");
        if name.len() > SUBDOMAIN_LENGTH_MAX {
            let detail = format!("must be no more than {SUBDOMAIN_LENGTH_MAX} characters");
            errors.push(FieldError::invalid_text(path.clone(), name, &detail));
        }
        if !name.split('.').all(is_valid_label) {
            errors.push(FieldError::invalid_text(path, name, INVALID_SEARCH_DOMAIN));
        }
    }
}
