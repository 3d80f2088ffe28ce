//! The API server's `Status` errors.

use crate::api::Str;

/// A refusal, as Kubernetes words it.
///
/// Source: k8s.io/apimachinery `metav1.Status`.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Status {
    /// Why.
    pub reason: StatusReason,
    /// In a sentence.
    pub message: Str,
    /// What is behind it, where the API has more to say: the budget that forbids an eviction, or,
    /// for `Invalid`, a JSON array with the `reason`, `message` and `field` of each error.
    ///
    /// Source: k8s.io/apimachinery `metav1.StatusDetails.Causes`.
    pub cause: Str,
}

impl Status {
    /// A refusal without a further cause.
    #[must_use]
    pub fn new(reason: StatusReason, message: impl Into<Str>) -> Self {
        Status { reason, message: message.into(), cause: Str::new() }
    }
}

/// Why a call was refused.
#[derive(Clone, Copy, Debug, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum StatusReason {
    /// 400
    BadRequest,
    /// 401
    Unauthorized,
    /// 403
    Forbidden,
    /// 404
    NotFound,
    /// 409: somebody was first.
    AlreadyExists,
    /// 409: the version or the identity is another one.
    Conflict,
    /// 410: that version is forgotten; list again.
    Expired,
    /// 422
    Invalid,
    /// 429
    TooManyRequests,
    /// 500
    InternalError,
    /// 503
    ServiceUnavailable,
    /// 504: the store did not answer in time; the write may still happen.
    Timeout,
    /// No answer: the connection broke or the client gave up. Made by the client itself.
    ConnectionLost,
}

impl StatusReason {
    /// The HTTP code; 0 for [`StatusReason::ConnectionLost`], which has none.
    #[must_use]
    pub const fn code(self) -> u16 {
        match self {
            StatusReason::BadRequest => 400,
            StatusReason::Unauthorized => 401,
            StatusReason::Forbidden => 403,
            StatusReason::NotFound => 404,
            StatusReason::AlreadyExists | StatusReason::Conflict => 409,
            StatusReason::Expired => 410,
            StatusReason::Invalid => 422,
            StatusReason::TooManyRequests => 429,
            StatusReason::InternalError => 500,
            StatusReason::ServiceUnavailable => 503,
            StatusReason::Timeout => 504,
            StatusReason::ConnectionLost => 0,
        }
    }
}
