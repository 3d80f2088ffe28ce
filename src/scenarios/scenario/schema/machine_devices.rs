//! The schema of a machine's devices.

use serde::Deserialize;
use serde_json::{Map, Value, json};

use super::Scalar;
use crate::api::resource_claims::DriverDevices;
use crate::kernel::OrderedMap;

/// Identical devices of one driver: `(driver: "gpu.example.com", count: 2, attributes: {"model": "a100"})`.
///
/// Each node publishes them in a ResourceSlice once it has registered. Pods request them through claims.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
pub struct Devices {
    /// The driver name. Its first DNS label is used as the prefix of the device names, such as `gpu-0` and
    /// `gpu-1`.
    pub driver: String,
    /// The number of devices. Range: 0 ..= 255. Default: 1.
    #[serde(default = "default_device_count")]
    pub count: u8,
    /// The attributes for selectors, such as `device.attributes["gpu.example.com"].model`. Default: none.
    #[serde(default)]
    pub attributes: OrderedMap<String, Scalar>,
    /// The capacity of each device, such as `{"memory": "40Gi"}`. Default: none.
    #[serde(default)]
    pub capacity: OrderedMap<String, Scalar>,
}

fn default_device_count() -> u8 {
    1
}

fn typed_attribute(value: &Scalar) -> Value {
    let text = value.0.as_str();
    if let Ok(number) = text.parse::<i64>() {
        return json!({"int": number});
    }
    text.parse::<bool>().map_or_else(|_| json!({"string": text}), |flag| json!({"bool": flag}))
}

pub(crate) fn devices_by_driver(all: &[Devices]) -> Vec<DriverDevices> {
    let mut offers: Vec<DriverDevices> = Vec::new();
    for group in all {
        let index = offers.iter().position(|offer| offer.driver == group.driver.as_str());
        let index = index.unwrap_or_else(|| {
            offers
                .push(DriverDevices { driver: group.driver.as_str().into(), devices: Vec::new() });
            offers.len() - 1
        });
        for _ in 0..group.count {
            let number = offers[index].devices.len();
            offers[index].devices.push(group.device_json(number));
        }
    }
    offers
}

impl Devices {
    /// Builds the JSON entry for one device in a ResourceSlice.
    fn device_json(&self, number: usize) -> Value {
        let prefix = self.driver.split('.').next().unwrap_or_default();
        let fields = |all: &OrderedMap<String, Scalar>, read: fn(&Scalar) -> Value| -> Value {
            let all = all.iter().map(|(name, value)| (name.clone(), read(value)));
            Value::Object(all.collect::<Map<_, _>>())
        };
        let attributes = fields(&self.attributes, typed_attribute);
        let capacity = fields(&self.capacity, |amount| json!({"value": amount.0}));
        json!({"name": format!("{prefix}-{number}"), "attributes": attributes, "capacity": capacity})
    }
}
