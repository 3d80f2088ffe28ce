//! The `kubeReserved` settings of the kubelet.
//!
//! Allocatable depends only on the sum of `kubeReserved` and `systemReserved`, so these settings add to the
//! fields of `systemReserved` and keep no value of their own.

use crate::api::Quantity;
use crate::wire::setting_definition::Setting;

use super::config::Config;

const SOURCE: &str = "kubernetes.io/docs/tasks/administer-cluster/reserve-compute-resources";

/// `kubeReserved.cpu`, in cores or millicores, such as `1` or `250m`.
pub(super) const CPU: Setting<Config> = Setting {
    name: "kubeReserved.cpu",
    source: SOURCE,
    set: |config, text| add_quantity(&mut config.reserved_cpu_milli, text, Quantity::milli_value),
    get: |_| "0".to_owned(),
};

/// `kubeReserved.memory`, such as `512Mi`.
pub(super) const MEMORY: Setting<Config> = Setting {
    name: "kubeReserved.memory",
    source: SOURCE,
    set: |config, text| add_quantity(&mut config.reserved_memory, text, Quantity::value),
    get: |_| "0".to_owned(),
};

fn add_quantity(
    total: &mut u64,
    text: &str,
    amount: fn(&Quantity) -> i64,
) -> Result<(), &'static str> {
    let quantity = text.parse::<Quantity>().ok();
    let more = quantity.and_then(|quantity| u64::try_from(amount(&quantity)).ok());
    *total = total.saturating_add(more.ok_or("a quantity such as 250m or 512Mi")?);
    Ok(())
}
