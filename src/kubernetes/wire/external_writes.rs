//! Write requests from clients outside the simulation, and their results.

use std::fmt::Debug;
use std::sync::Arc;

use crate::kernel::{Digest, SimTime};
use prova_api::{Object, Str};

use super::api::{ApiOk, ApiRequest, Status};

/// Derives the desired object from the stored one: a patch, or an update that tracks field managers.
///
/// The API server recomputes the desired object after each write conflict in etcd.
/// Source: kubernetes/apiserver:pkg/registry/rest/rest.go `UpdatedObjectInfo`.
pub trait UpdatedObject: Debug + Send + Sync {
    /// Returns the desired object. For a deletion, only the error is used; it indicates a failed
    /// precondition.
    ///
    /// Errors: the request does not apply to `current`.
    fn updated(&self, current: &Object, now: SimTime) -> Result<Object, Status>;
}

/// A write from a client outside the simulation.
///
/// Simplified: the write is delivered directly to an API server, bypassing the simulated network.
#[derive(Clone, Debug)]
pub struct ExternalWrite {
    /// The API request. Its `id` is unique within the run and identifies the corresponding result.
    pub request: ApiRequest,
    /// If set, computes the object to write in an update. The object in the request is then used only to
    /// identify the target.
    pub updated: Option<Arc<dyn UpdatedObject>>,
    /// Whether a write to the main resource also updates the status, as for a custom resource without a
    /// `status` subresource.
    pub includes_status: bool,
    /// Whether to process the request without persisting it to etcd (`dryRun=All`).
    pub dry_run: bool,
    /// A hash of the HTTP request, for the run's digest.
    pub fingerprint: Digest,
}

/// The API server's response to an [`ExternalWrite`].
#[derive(Clone, Debug)]
pub struct ExternalResult {
    pub result: Result<ApiOk, Status>,
    /// The warnings returned by admission control.
    pub warnings: Vec<Str>,
    /// Whether the server wrote to etcd. It does not for an update that changes nothing.
    pub is_stored: bool,
}

/// An external client's certificate subject and optional other credentials.
pub type Credentials<'a> = (&'a Str, Option<&'a super::credentials::Login>);

/// An authenticated user.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct UserInfo {
    pub name: Str,
    pub groups: Vec<Str>,
}

/// The request attributes that authorizers see.
///
/// Source: kubernetes/apiserver:pkg/authorization/authorizer/interfaces.go `Attributes`.
#[derive(Clone, Copy, Debug, Default)]
pub struct RequestAttributes<'a> {
    /// The request verb, such as `get`, `list` or `create`.
    pub verb: &'a str,
    pub group: &'a str,
    /// The plural resource name, or empty for a non-resource URL.
    pub resource: &'a str,
    /// The subresource, or empty.
    pub subresource: &'a str,
    /// The namespace, or empty.
    pub namespace: &'a str,
    /// The object's name, or empty.
    pub name: &'a str,
    /// The path of a non-resource URL.
    pub path: &'a str,
}
