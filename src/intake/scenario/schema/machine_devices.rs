//! The schema of a machine's devices.

use serde::Deserialize;
use serde_json::{Map, Value, json};

use super::Scalar;
use crate::api::resource_claims::DriverDevices;
use crate::kernel::OrderedMap;

/// Equal devices of one driver: `(driver: "gpu.example.com", count: 2, attributes: {"model": "a100"})`.
///
/// Each machine offers them in a ResourceSlice as soon as it has registered; pods get them by claims.
#[derive(Clone, Debug, PartialEq, Eq, Deserialize)]
pub struct Devices {
    /// Who looks after them. The devices are called after its first word: `gpu-0`, `gpu-1`.
    pub driver: String,
    /// How many. Range: 0 ..= 255. Default: 1.
    #[serde(default = "one")]
    pub count: u8,
    /// What selectors can ask for: `device.attributes["gpu.example.com"].model`. Default: nothing.
    #[serde(default)]
    pub attributes: OrderedMap<String, Scalar>,
    /// How much each has: `{"memory": "40Gi"}`. Default: nothing.
    #[serde(default)]
    pub capacity: OrderedMap<String, Scalar>,
}

fn one() -> u8 {
    1
}

/// An attribute with its type, as slices have it.
fn typed(value: &Scalar) -> Value {
    let text = value.0.as_str();
    if let Ok(number) = text.parse::<i64>() {
        return json!({"int": number});
    }
    text.parse::<bool>().map_or_else(|_| json!({"string": text}), |is| json!({"bool": is}))
}

/// What the drivers of a machine offer: one entry for each, with all its devices.
pub(crate) fn offers(all: &[Devices]) -> Vec<DriverDevices> {
    let mut offers: Vec<DriverDevices> = Vec::new();
    for own in all {
        let place = offers.iter().position(|offer| offer.driver == own.driver.as_str());
        let place = place.unwrap_or_else(|| {
            offers.push(DriverDevices { driver: own.driver.as_str().into(), devices: Vec::new() });
            offers.len() - 1
        });
        for _ in 0..own.count {
            let number = offers[place].devices.len();
            offers[place].devices.push(own.entry(number));
        }
    }
    offers
}

impl Devices {
    /// The entry of one device in a slice.
    fn entry(&self, number: usize) -> Value {
        let word = self.driver.split('.').next().unwrap_or_default();
        let fields = |all: &OrderedMap<String, Scalar>, read: fn(&Scalar) -> Value| -> Value {
            let all = all.iter().map(|(name, value)| (name.clone(), read(value)));
            Value::Object(all.collect::<Map<_, _>>())
        };
        let attributes = fields(&self.attributes, typed);
        let capacity = fields(&self.capacity, |amount| json!({"value": amount.0}));
        json!({"name": format!("{word}-{number}"), "attributes": attributes, "capacity": capacity})
    }
}
