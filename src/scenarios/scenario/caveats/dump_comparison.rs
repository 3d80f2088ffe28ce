//! Repeats the prediction of a caveat for another form of its workload, such as the one in a cluster dump.

use super::{Caveat, find_object_caveats};
use crate::api::Object;
use crate::images::Catalog;

impl Caveat {
    /// Whether these objects, a workload and its configuration, get this caveat too. A caveat is itself a
    /// prediction, so only a prediction can be compared with it.
    #[doc(hidden)]
    pub fn is_predicted_for(&self, catalog: &Catalog, objects: &[&Object]) -> bool {
        let caveats = find_object_caveats(catalog, objects);
        caveats.iter().any(|other| other.field == self.field && other.turn == self.turn)
    }
}
