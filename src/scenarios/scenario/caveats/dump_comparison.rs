//! Repeats the prediction of a caveat for another form of its workload, such as the one in a cluster dump.

use super::{Caveat, find_object_caveats};
use crate::api::Object;
use crate::images::Catalog;

impl Caveat {
    /// The caveats that static analysis yields for `objects`, a workload and its configuration.
    pub fn predict(catalog: &Catalog, objects: &[&Object]) -> Vec<Caveat> {
        find_object_caveats(catalog, objects)
    }

    /// Whether static analysis of `objects`, a workload and its configuration, yields this caveat too. The caveat comes
    /// from that analysis, so it cannot be compared with what a run observed.
    pub fn is_predicted_for(&self, catalog: &Catalog, objects: &[&Object]) -> bool {
        let caveats = find_object_caveats(catalog, objects);
        caveats.iter().any(|other| other.field == self.field && other.turn == self.turn)
    }
}
