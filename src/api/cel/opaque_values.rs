//! Values that only functions construct: timestamps, addresses, versions and authorization checks.

use core::net::IpAddr;
use std::cmp::Ordering;
use std::fmt;

use semver::Version;

use super::authorizer_library::{Check, Decision};
use super::network_functions::Url;
use super::timestamps;

/// A value of a type that CEL's or Kubernetes' libraries bring.
#[derive(Clone, Debug)]
pub enum Special {
    /// `timestamp('2026-01-01T00:00:00Z')`: nanoseconds since 1970, and how far the clock that it was
    /// written by is ahead of UTC \[s\].
    Timestamp(i128, i64),
    /// `duration('1h30m')`: nanoseconds.
    Duration(i128),
    /// `url('https://example.com/a')`
    Url(Url),
    /// `ip('10.0.0.1')`
    Ip(IpAddr),
    /// `cidr('10.0.0.0/8')`: an address and how many of its bits count.
    Cidr(IpAddr, u32),
    /// `semver('1.2.3')`
    Semver(Version),
    /// `authorizer`, and what is asked of it.
    Check(Check),
    /// What came of it.
    Decision(Decision),
    /// `format.dns1123Label()`: the name of a format.
    Format(&'static str),
}

impl PartialEq for Special {
    /// The clock that a moment was written by does not count, nor the build of a version.
    fn eq(&self, other: &Self) -> bool {
        match (self, other) {
            (Special::Timestamp(a, _), Special::Timestamp(b, _))
            | (Special::Duration(a), Special::Duration(b)) => a == b,
            (Special::Url(a), Special::Url(b)) => a == b,
            (Special::Ip(a), Special::Ip(b)) => a == b,
            (Special::Cidr(a, bits), Special::Cidr(b, others)) => a == b && bits == others,
            (Special::Semver(a), Special::Semver(b)) => a.cmp_precedence(b).is_eq(),
            (Special::Check(a), Special::Check(b)) => a == b,
            (Special::Decision(a), Special::Decision(b)) => a == b,
            (Special::Format(a), Special::Format(b)) => a == b,
            _ => false,
        }
    }
}

impl Special {
    /// The name of its type.
    pub(super) const fn type_name(&self) -> &'static str {
        match self {
            Special::Timestamp(..) => "google.protobuf.Timestamp",
            Special::Duration(_) => "google.protobuf.Duration",
            Special::Url(_) => "kubernetes.URL",
            Special::Ip(_) => "net.IP",
            Special::Cidr(..) => "net.CIDR",
            Special::Semver(_) => "kubernetes.Semver",
            Special::Check(_) => "kubernetes.authorization.Authorizer",
            Special::Decision(_) => "kubernetes.authorization.Decision",
            Special::Format(_) => "kubernetes.NamedFormat",
        }
    }

    /// Whether it is the first moment that there can be, or no time at all.
    pub(super) const fn is_zero(&self) -> bool {
        matches!(self, Special::Timestamp(timestamps::FIRST, _) | Special::Duration(0))
    }

    /// How long it is to whoever counts costs: addresses have bytes, everything else is one thing.
    ///
    /// Source: kubernetes/apiserver:pkg/cel/{ip,cidr}.go `Size`.
    pub(super) fn bytes(&self) -> usize {
        if let Special::Ip(address) = self {
            if address.is_ipv4() { 4 } else { 16 }
        } else if let Special::Cidr(_, bits) = self {
            bits.div_ceil(8) as usize
        } else {
            1
        }
    }

    /// How moments and times compare; `<` is not for the others.
    pub(super) fn compare(&self, other: &Special) -> Option<Ordering> {
        match (self, other) {
            (Special::Timestamp(a, _), Special::Timestamp(b, _))
            | (Special::Duration(a), Special::Duration(b)) => Some(a.cmp(b)),
            _ => None,
        }
    }
}

impl fmt::Display for Special {
    /// As `string(x)` gives it.
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        match self {
            Special::Timestamp(own, ahead) => f.write_str(&timestamps::written(*own, *ahead)),
            Special::Duration(own) => f.write_str(&timestamps::seconds(*own)),
            Special::Url(own) => own.fmt(f),
            Special::Ip(own) => own.fmt(f),
            Special::Cidr(address, bits) => write!(f, "{address}/{bits}"),
            Special::Semver(own) => own.fmt(f),
            Special::Check(_) | Special::Decision(_) | Special::Format(_) => {
                f.write_str(self.type_name())
            }
        }
    }
}
