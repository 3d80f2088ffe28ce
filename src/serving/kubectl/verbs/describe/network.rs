//! The descriptions of Services, endpoints, Ingresses and NetworkPolicies.

use std::collections::BTreeSet;

use serde_json::Value;

use crate::context::Context;
use crate::error::{Result, VerbResultExt};
use crate::go_formatting::{join, non_empty_or};
use crate::json_field_access::JsonFieldAccess;
use crate::verbs::describe::output_templates::{
    LABELS_AND_ANNOTATIONS, METADATA, NAME, NAME_AND_NAMESPACE, fill_template,
    fill_template_per_item, format_list_section,
};
use crate::{label_selector_text, resource_discovery};

fn list_endpoint_slices(
    cx: &mut Context<'_>,
    namespace: &str,
    service: &str,
) -> Result<Vec<Value>> {
    let path =
        resource_discovery::resource_path("discovery.k8s.io/v1", "endpointslices", namespace, "");
    cx.list(&path, &format!("kubernetes.io/service-name={service}"), "")
}

/// Formats the first three ready endpoint addresses for a Service port.
fn format_addresses(slices: &[Value], port_name: &str) -> String {
    let mut addresses = Vec::new();
    for slice in slices {
        let named = slice.array_at("ports").iter().filter(|port| port.str_at("name") == port_name);
        let mut suffixes: Vec<String> = named.map(|port| fill_template(port, ":{port}")).collect();
        suffixes.extend(slice.array_at("ports").is_empty().then(String::new));
        for suffix in suffixes {
            let ready = slice
                .array_at("endpoints")
                .iter()
                .filter(|endpoint| *endpoint.value_at("conditions.ready") != false);
            addresses.extend(
                ready.map(|endpoint| format!("{}{suffix}", endpoint["addresses"][0].str_at(""))),
            );
        }
    }
    match addresses.len() {
        _ if slices.is_empty() => "<none>".to_owned(),
        ..=3 => addresses.join(","),
        count => format!("{} + {} more...", addresses[..3].join(","), count - 3),
    }
}

pub(super) fn describe_service(cx: &mut Context<'_>, service: &Value) -> Result<String> {
    let slices = list_endpoint_slices(cx, service.namespace(), service.name())
        .catch_failure()?
        .unwrap_or_default();
    let mut text = fill_template(service, METADATA);
    text += &fill_template(
        &service["spec"],
        "Selector:\t{selector:set}\nType:\t{type}\n?IP Family Policy:\t{ipFamilyPolicy}\nIP \
         Families:\t{ipFamilies:commas|<none>}\nIP:\t{clusterIP}\nIPs:\t{clusterIPs:\
         commas|<none>}\n?External IPs:\t{externalIPs:commas}\n?Desired LoadBalancer \
         IP:\t{loadBalancerIP}\n?External Name:\t{externalName}\n",
    );
    let balancers = service.array_at("status.loadBalancer.ingress");
    if !balancers.is_empty() {
        let address = |entry: &Value| {
            non_empty_or(entry.str_at("ip"), entry.str_at("hostname")).to_owned()
                + &fill_template(entry, "? ({ipMode})")
        };
        text += &format!("LoadBalancer Ingress:\t{}\n", join(balancers.iter().map(address), ", "));
    }
    for port in service.array_at("spec.ports") {
        text += &fill_template(
            port,
            "Port:\t{name|<unset>}\t{port}/{protocol}\nTargetPort:\t{targetPort|0}/{protocol}\n?\
             {nodePort:if}NodePort:\t{name|<unset>}\t{nodePort}/{protocol}\n",
        );
        text += &format!("Endpoints:\t{}\n", format_addresses(&slices, port.str_at("name")));
    }
    let policies = "Session Affinity:\t{sessionAffinity}\n?External Traffic \
                    Policy:\t{externalTrafficPolicy}\n?Internal Traffic \
                    Policy:\t{internalTrafficPolicy}\n?HealthCheck \
                    NodePort:\t{healthCheckNodePort}\n?LoadBalancer Source \
                    Ranges:\t{loadBalancerSourceRanges:commas}\n?Traffic \
                    Distribution:\t{trafficDistribution}\n";
    Ok(text + &fill_template(&service["spec"], policies))
}

pub(super) fn describe_endpoints(_: &mut Context<'_>, object: &Value) -> Result<String> {
    let mut text = fill_template(object, METADATA) + "Subsets:\n";
    for subset in object.array_at("subsets") {
        for (title, key) in [("Addresses", "addresses"), ("NotReadyAddresses", "notReadyAddresses")]
        {
            let addresses =
                join(subset.array_at(key).iter().map(|address| address.str_at("ip")), ",");
            text += &format!("  {title}:\t{}\n", non_empty_or(&addresses, "<none>"));
        }
        let heading = "  Ports:\n    Name\tPort\tProtocol\n    ----\t----\t--------\n";
        text += &(format_list_section(
            subset,
            "ports",
            heading,
            "    {name|<unset>}\t{port}\t{protocol}\n",
        ) + "\n");
    }
    Ok(text)
}

pub(super) fn describe_endpoint_slice(_: &mut Context<'_>, slice: &Value) -> Result<String> {
    let heading = "Ports:\n  Name\tPort\tProtocol\n  ----\t----\t--------\n";
    let ports = format_list_section(
        slice,
        "ports",
        heading,
        "  {name|<unset>}\t{port|<unset>}\t{protocol}\n",
    );
    let endpoint = "  - Addresses:\t{addresses:spaced|<none>}\n    Conditions:\n      \
                    Ready:\t{conditions.ready|<unset>}\n    Hostname:\t{hostname|<unset>}\n?    \
                    TargetRef:\t{targetRef.kind}/{targetRef.name}\n    \
                    NodeName:\t{nodeName|<unset>}\n    Zone:\t{zone|<unset>}\n";
    let endpoints = format_list_section(slice, "endpoints", "Endpoints:\n", endpoint);
    let head = fill_template(slice, &[METADATA, "AddressType:\t{addressType}\n"].concat());
    Ok(head
        + non_empty_or(&ports, "Ports: <unset>\n")
        + non_empty_or(&endpoints, "Endpoints: <none>\n"))
}

fn describe_backend(cx: &mut Context<'_>, namespace: &str, backend: &Value) -> Result<String> {
    if !backend.has_value_at("service") {
        return Ok(fill_template(
            &backend["resource"],
            "APIGroup: {apiGroup|<none>}, Kind: {kind}, Name: {name}",
        ));
    }
    let (name, backend_port) = (backend.str_at("service.name"), backend.value_at("service.port"));
    let slices = list_endpoint_slices(cx, namespace, name).catch_failure()?;
    let service = cx
        .get(&resource_discovery::resource_path("v1", "services", namespace, name))
        .catch_failure()?;
    let endpoints = match (slices, service) {
        (Ok(slices), Ok(service)) => {
            let matches = |port: &&Value| {
                if backend_port.has_value_at("number") {
                    port["port"] == backend_port["number"]
                } else {
                    port["name"] == backend_port["name"]
                }
            };
            format_addresses(
                &slices,
                service
                    .array_at("spec.ports")
                    .iter()
                    .find(matches)
                    .map_or("", |port| port.str_at("name")),
            )
        }
        (Err(error), _) | (_, Err(error)) => format!("<error: {error}>"),
    };
    Ok(format!("{name}:{} ({endpoints})", fill_template(backend_port, "{number}{name}")))
}

pub(super) fn describe_ingress(cx: &mut Context<'_>, ingress: &Value) -> Result<String> {
    let (namespace, spec) = (ingress.namespace(), &ingress["spec"]);
    let balancers = ingress.array_at("status.loadBalancer.ingress").iter();
    let addresses: BTreeSet<&str> =
        balancers.map(|entry| non_empty_or(entry.str_at("ip"), entry.str_at("hostname"))).collect();
    let default = if spec.has_value_at("defaultBackend") {
        describe_backend(cx, namespace, &spec["defaultBackend"])?
    } else {
        "<default>".to_owned()
    };
    let mut text = fill_template(
        ingress,
        "Name:\t{metadata.name}\nLabels:\t{metadata.labels:labels}\nNamespace:\t{metadata.\
         namespace}\n",
    );
    text += &format!(
        "Address:\t{}\n{}",
        join(addresses, ","),
        fill_template(spec, "Ingress Class:\t{ingressClassName|<none>}\n")
    );
    text += &format!("Default backend:\t{default}\n{}", fill_template(spec, "?{tls:if}TLS:\n"));
    for entry in spec.array_at("tls") {
        text += &fill_template(
            entry,
            if entry.has_value_at("secretName") {
                "  {secretName} terminates {hosts:commas}\n"
            } else {
                "  SNI routes {hosts:commas}\n"
            },
        );
    }
    let mut rules = String::new();
    for rule in spec.array_at("rules").iter().filter(|rule| rule.has_value_at("http")) {
        rules += &fill_template(rule, "  {host|*}\t\n");
        for path in rule.array_at("http.paths") {
            rules += &format!(
                "    \t{} \t{}\n",
                path.str_at("path"),
                describe_backend(cx, namespace, &path["backend"])?
            );
        }
    }
    text += &format!(
        "Rules:\n  Host\tPath\tBackends\n  ----\t----\t--------\n{}",
        non_empty_or(&rules, &format!("  *\t*\t{default}\n"))
    );
    Ok(text + &fill_template(ingress, "Annotations:\t{metadata.annotations:annotations}\n"))
}

pub(super) fn describe_ingress_class(_: &mut Context<'_>, class: &Value) -> Result<String> {
    let details = "Controller:\t{spec.controller}\n?{spec.parameters:if}Parameters:\n?  \
                   APIGroup:\t{spec.parameters.apiGroup}\n?  Kind:\t{spec.parameters.kind}\n?  \
                   Name:\t{spec.parameters.name}\n";
    Ok(fill_template(class, &[NAME, LABELS_AND_ANNOTATIONS, details].concat()))
}

pub(super) fn describe_network_policy(_: &mut Context<'_>, policy: &Value) -> Result<String> {
    let created =
        policy.str_at("metadata.creationTimestamp").replace('T', " ").replace('Z', " +0000 UTC");
    let selector = label_selector_text::format_selector(policy.value_at("spec.podSelector"));
    let selector = non_empty_or(
        &selector,
        "<none> (Allowing the specific traffic to all pods in this namespace)",
    );
    let mut text = format!(
        "{}Created on:\t{created}\n{}Spec:\n  PodSelector:     {selector}\n",
        fill_template(policy, NAME_AND_NAMESPACE),
        fill_template(policy, LABELS_AND_ANNOTATIONS)
    );
    for (policy_type, title, peer) in
        [("Ingress", "From", "source"), ("Egress", "To", "destination")]
    {
        let direction = policy_type.to_lowercase();
        if !policy.strings_at("spec.policyTypes").contains(&policy_type) {
            text += &format!("  Not affecting {direction} traffic\n");
            continue;
        }
        let rules = join(
            policy["spec"]
                .array_at(&direction)
                .iter()
                .map(|entry| format_policy_rule(entry, title, peer)),
            "    ----------\n",
        );
        let isolated =
            format!("    <none> (Selected pods are isolated for {direction} connectivity)\n");
        text += &format!("  Allowing {direction} traffic:\n{}", non_empty_or(&rules, &isolated));
    }
    Ok(text + &fill_template(policy, "  Policy Types: {spec.policyTypes:spaced|<none>}\n"))
}

fn format_policy_rule(rule: &Value, title: &str, peer: &str) -> String {
    let port = |port: &Value| match port.has_value_at("endPort") {
        true => fill_template(port, "    To Port Range: {port}-{endPort}/{protocol|TCP}\n"),
        false => fill_template(port, "    To Port: {port|<nil>}/{protocol|TCP}\n"),
    };
    let ports: String = rule.array_at("ports").iter().map(port).collect();
    let template = "?      NamespaceSelector: {namespaceSelector:selector}\n?      PodSelector: \
                    {podSelector:selector}\n?{ipBlock:if}      IPBlock:\n?        CIDR: \
                    {ipBlock.cidr}\n?{ipBlock:if}        Except: {ipBlock.except:spaced}\n";
    let peers =
        fill_template_per_item(rule, &title.to_lowercase(), &format!("    {title}:\n{template}"));
    let any_peer = format!("    {title}: <any> (traffic not restricted by {peer})\n");
    [
        non_empty_or(&ports, "    To Port: <any> (traffic allowed to all ports)\n"),
        non_empty_or(&peers, &any_peer),
    ]
    .concat()
}
