//! The device requests of a ResourceClaim, and matching devices against them.

use std::sync::Arc;

use serde_json::Value as Json;

use crate::api::cel::{Expression, MapKey, Value, Variables};
use crate::api::device_taints::DeviceToleration;
use crate::api::{Object, Quantity, Str};
use crate::kernel::OrderedMap;

use super::Device;

/// One request; the first of its alternatives that can be had counts.
#[derive(Clone, Debug)]
pub(in crate::scheduler) struct Request {
    pub(super) alternatives: Vec<Alternative>,
}

/// Devices of a class that all these expressions hold for.
#[derive(Clone, Debug)]
pub(super) struct Alternative {
    /// `gpu`, or `gpu/large` for one of several.
    pub(super) name: Str,
    selectors: Vec<Expression>,
    pub(super) count: Count,
    pub(super) is_admin: bool,
    pub(super) tolerations: Vec<DeviceToleration>,
}

/// How many devices.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub(super) enum Count {
    Exactly(usize),
    /// Every one that the machine has; at least one.
    All,
}

impl Request {
    /// The requests of a claim; `class` finds a DeviceClass.
    ///
    /// Errors: what keeps the claim from getting anything, in Kubernetes' words.
    pub(super) fn all<'o>(
        claim: &Object,
        class: impl Fn(&Str) -> Option<&'o Object>,
    ) -> Result<Vec<Request>, String> {
        let requests = claim.meta().rest.at("/spec/devices/requests").and_then(Json::as_array);
        let mut all = Vec::new();
        for own in requests.into_iter().flatten() {
            let name = own["name"].as_str().unwrap_or_default();
            let several = own["firstAvailable"].as_array().map(Vec::as_slice).unwrap_or_default();
            let mut alternatives = Vec::new();
            if !own["exactly"].is_null() {
                alternatives.push(Alternative::read(name.into(), &own["exactly"], &class)?);
            }
            for part in several {
                let name = format!("{name}/{}", part["name"].as_str().unwrap_or_default());
                alternatives.push(Alternative::read(name.into(), part, &class)?);
            }
            all.push(Request { alternatives });
        }
        Ok(all)
    }
}

impl Alternative {
    fn read<'o>(
        name: Str,
        own: &Json,
        class: &impl Fn(&Str) -> Option<&'o Object>,
    ) -> Result<Alternative, String> {
        let of: Str = own["deviceClassName"].as_str().unwrap_or_default().into();
        let class = class(&of)
            .ok_or_else(|| format!("request {name}: device class {of} does not exist"))?;
        let of_class = class.meta().rest.at("/spec/selectors");
        let mut selectors = Vec::new();
        for selector in [of_class, own.get("selectors")].into_iter().flatten() {
            for selector in selector.as_array().into_iter().flatten() {
                let text = selector.pointer("/cel/expression").and_then(Json::as_str);
                let expression = Expression::read(text.unwrap_or_default())?;
                if let Some(lacking) = expression.lacks().first() {
                    return Err(format!("request {name}: {lacking} is not simulated in selectors"));
                }
                selectors.push(expression);
            }
        }
        let count = own["count"].as_u64().and_then(|count| usize::try_from(count).ok());
        let count = if own["allocationMode"] == "All" {
            Count::All
        } else {
            Count::Exactly(count.unwrap_or(1))
        };
        let (is_admin, tolerations) = (own["adminAccess"] == true, DeviceToleration::of(own));
        Ok(Alternative { name, selectors, count, is_admin, tolerations })
    }

    /// Whether a device is meant.
    ///
    /// Errors: an expression cannot be worked out.
    pub(super) fn means(&self, device: &Device) -> Result<bool, String> {
        let seen = Seen(device_value(device));
        for selector in &self.selectors {
            if selector.evaluate(&seen)?.as_bool() != Some(true) {
                return Ok(false);
            }
        }
        Ok(true)
    }
}

/// What expressions can name: `device`.
struct Seen(Value);

impl Variables for Seen {
    fn get(&self, name: &str) -> Option<Result<Value, String>> {
        (name == "device").then(|| Ok(self.0.clone()))
    }
}

fn map(pairs: impl IntoIterator<Item = (String, Value)>) -> Value {
    let pairs = pairs.into_iter().map(|(key, value)| (MapKey::Text(key.into()), value));
    Value::Map(Arc::new(pairs.collect()))
}

/// A device as expressions see it: attributes and capacities by their domain, which is the driver's
/// where the name says none.
///
/// Source: kubernetes/dynamic-resource-allocation:cel/compile.go `DeviceMatches`.
fn device_value(device: &Device) -> Value {
    let driver = device.id.driver.as_str();
    let by_domain = |field: &str, read: fn(&Json) -> Option<Value>| {
        let mut domains: OrderedMap<String, OrderedMap<String, Value>> = OrderedMap::new();
        // A domain that nobody has written is an empty map.
        domains.entry(driver.to_owned()).or_default();
        for (name, value) in device.entry[field].as_object().into_iter().flatten() {
            let (domain, name) = name.split_once('/').unwrap_or((driver, name));
            if let Some(value) = read(value) {
                domains.entry(domain.to_owned()).or_default().insert(name.to_owned(), value);
            }
        }
        map(domains.into_iter().map(|(domain, values)| (domain, map(values))))
    };
    map([
        ("driver".to_owned(), Value::text(driver)),
        ("attributes".to_owned(), by_domain("attributes", attribute)),
        ("capacity".to_owned(), by_domain("capacity", capacity)),
        ("allowMultipleAllocations".to_owned(), Value::Bool(false)),
    ])
}

/// `{"string": "a100"}`, `{"int": 4}`, `{"bool": true}`, `{"version": "1.2.3"}`.
fn attribute(value: &Json) -> Option<Value> {
    value.as_object()?.values().next().map(Value::from)
}

/// `{"value": "40Gi"}`
fn capacity(value: &Json) -> Option<Value> {
    let amount: Quantity = value["value"].as_str()?.parse().ok()?;
    Some(Value::Quantity(amount))
}

/// An attribute by its full name, `gpu.example.com/model`.
pub(super) fn attribute_of(device: &Device, name: &str) -> Option<Json> {
    let own = name.strip_prefix(device.id.driver.as_str()).and_then(|it| it.strip_prefix('/'));
    let attributes = &device.entry["attributes"];
    attributes.get(name).or_else(|| attributes.get(own?)).cloned()
}
