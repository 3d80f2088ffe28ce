//! CEL's opaque values: timestamps, addresses, versions and authorization checks.

use core::net::IpAddr;
use std::cmp::Ordering;
use std::fmt;

use semver::Version;

use super::authorizer_library::{AuthorizerCheck, AuthorizerDecision};
use super::network_functions::Url;
use super::timestamps;

/// A value of a type defined by a CEL or Kubernetes library.
#[derive(Clone, Debug)]
pub enum OpaqueValue {
    /// A timestamp such as `timestamp('2026-01-01T00:00:00Z')`, stored as nanoseconds since 1970 and a UTC
    /// offset in seconds.
    Timestamp(i128, i64),
    /// A duration such as `duration('1h30m')`, stored in nanoseconds.
    Duration(i128),
    /// A URL, such as `url('https://example.com/a')`.
    Url(Url),
    /// An IP address, such as `ip('10.0.0.1')`.
    Ip(IpAddr),
    /// `cidr('10.0.0.0/8')`: an address and a prefix length.
    Cidr(IpAddr, u32),
    /// A semantic version, such as `semver('1.2.3')`.
    Semver(Version),
    /// An `authorizer` check that is being built, with the request attributes that have been set so far.
    Check(AuthorizerCheck),
    /// The result of an authorization check.
    Decision(AuthorizerDecision),
    /// A named string format, such as `format.dns1123Label()`.
    Format(&'static str),
}

impl PartialEq for OpaqueValue {
    /// Ignores a timestamp's UTC offset and a version's build metadata.
    fn eq(&self, other: &Self) -> bool {
        match (self, other) {
            (OpaqueValue::Timestamp(a, _), OpaqueValue::Timestamp(b, _))
            | (OpaqueValue::Duration(a), OpaqueValue::Duration(b)) => a == b,
            (OpaqueValue::Url(a), OpaqueValue::Url(b)) => a == b,
            (OpaqueValue::Ip(a), OpaqueValue::Ip(b)) => a == b,
            (OpaqueValue::Cidr(a, bits), OpaqueValue::Cidr(b, other_bits)) => {
                a == b && bits == other_bits
            }
            (OpaqueValue::Semver(a), OpaqueValue::Semver(b)) => a.cmp_precedence(b).is_eq(),
            (OpaqueValue::Check(a), OpaqueValue::Check(b)) => a == b,
            (OpaqueValue::Decision(a), OpaqueValue::Decision(b)) => a == b,
            (OpaqueValue::Format(a), OpaqueValue::Format(b)) => a == b,
            _ => false,
        }
    }
}

impl OpaqueValue {
    pub(super) const fn type_name(&self) -> &'static str {
        match self {
            OpaqueValue::Timestamp(..) => "google.protobuf.Timestamp",
            OpaqueValue::Duration(_) => "google.protobuf.Duration",
            OpaqueValue::Url(_) => "kubernetes.URL",
            OpaqueValue::Ip(_) => "net.IP",
            OpaqueValue::Cidr(..) => "net.CIDR",
            OpaqueValue::Semver(_) => "kubernetes.Semver",
            OpaqueValue::Check(_) => "kubernetes.authorization.Authorizer",
            OpaqueValue::Decision(_) => "kubernetes.authorization.Decision",
            OpaqueValue::Format(_) => "kubernetes.NamedFormat",
        }
    }

    /// Whether this is the earliest timestamp or a zero duration.
    pub(super) const fn is_zero(&self) -> bool {
        matches!(
            self,
            OpaqueValue::Timestamp(timestamps::MIN_TIMESTAMP, _) | OpaqueValue::Duration(0)
        )
    }

    /// The size used for cost accounting: the bytes of an address, or 1 for other values.
    ///
    /// Source: kubernetes/apiserver:pkg/cel/{ip,cidr}.go `Size`.
    pub(super) fn cost_size(&self) -> usize {
        if let OpaqueValue::Ip(address) = self {
            if address.is_ipv4() { 4 } else { 16 }
        } else if let OpaqueValue::Cidr(_, bits) = self {
            bits.div_ceil(8) as usize
        } else {
            1
        }
    }

    /// Compares timestamps or durations. Other types are not ordered.
    pub(super) fn compare(&self, other: &OpaqueValue) -> Option<Ordering> {
        match (self, other) {
            (OpaqueValue::Timestamp(a, _), OpaqueValue::Timestamp(b, _))
            | (OpaqueValue::Duration(a), OpaqueValue::Duration(b)) => Some(a.cmp(b)),
            _ => None,
        }
    }
}

impl fmt::Display for OpaqueValue {
    /// Formats the value like `string(x)`.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            OpaqueValue::Timestamp(nanos, offset) => {
                f.write_str(&timestamps::format_timestamp(*nanos, *offset))
            }
            OpaqueValue::Duration(nanos) => f.write_str(&timestamps::format_duration(*nanos)),
            OpaqueValue::Url(url) => url.fmt(f),
            OpaqueValue::Ip(ip) => ip.fmt(f),
            OpaqueValue::Cidr(address, bits) => write!(f, "{address}/{bits}"),
            OpaqueValue::Semver(version) => version.fmt(f),
            OpaqueValue::Check(_) | OpaqueValue::Decision(_) | OpaqueValue::Format(_) => {
                f.write_str(self.type_name())
            }
        }
    }
}
