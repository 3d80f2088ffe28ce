//! Requests on behalf of programs that share the client's connection, each with its own account and
//! rate limit.

use crate::wire::Cx;
use crate::wire::api::{ApiCall, Spelling};

use super::super::config::{CallOptions, Signer};
use super::{ApiClient, Origin, Waiting};

impl<T: Clone + std::fmt::Debug> ApiClient<T> {
    /// Makes a call without the client's limit, as `signer` (none: as the client itself); the answer comes
    /// back with `tag`.
    pub fn call_for(
        &mut self,
        cx: &mut Cx<'_>,
        (tag, signer): (T, Option<Signer>),
        (call, spelled): (ApiCall, Option<Spelling>),
    ) {
        self.call_beside(cx, (Origin::Caller(tag), signer), (call, spelled));
    }

    /// The same for any origin.
    pub(in super::super) fn call_beside(
        &mut self,
        cx: &mut Cx<'_>,
        (origin, signer): (Origin<T>, Option<Signer>),
        (call, spelled): (ApiCall, Option<Spelling>),
    ) {
        let options = CallOptions { timeout: None, unlimited: true };
        self.begin(cx, Waiting { origin, call, options, signer, spelled });
    }
}
