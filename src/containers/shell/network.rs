//! The requests that network commands send, and the replies that the process table's owner returns.
//!
//! Each command enforces its own timeout, so the owner may leave a request unanswered.

/// The header that marks a response whose status and body are assumed. Its value is the notice to show to the
/// user.
pub const ASSUMED_HEADER: &str = "X-Prova-Assumed";

/// One operation on the simulated network. A `host` is a name or an IP address.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum NetworkRequest {
    /// A DNS query with the search list applied, or a reverse query if `name` is an IP address.
    Resolve {
        /// The name as typed.
        name: String,
    },
    /// Opens and closes a TCP connection.
    Connect {
        /// The destination.
        host: String,
        /// The destination port.
        port: u16,
    },
    /// One HTTP request.
    Http {
        /// The destination.
        host: String,
        /// The destination port.
        port: u16,
        /// Whether the scheme is `https`.
        tls: bool,
        /// The method, such as `GET`.
        method: String,
        /// The path with its query.
        path: String,
        /// The headers, which include `Host` and `User-Agent`.
        headers: Vec<(String, String)>,
        /// The body. Simplified: only the API server reads it, and no server in a pod.
        body: Vec<u8>,
    },
    /// One ICMP echo request, answered with [`NetworkReply::Connected`].
    Ping {
        /// The destination.
        host: String,
    },
}

impl NetworkRequest {
    /// Returns the destination host and port. The port is 0 if the request has no port.
    pub fn destination(&self) -> (&str, u16) {
        match self {
            Self::Resolve { name: host } | Self::Ping { host } => (host, 0),
            Self::Connect { host, port } | Self::Http { host, port, .. } => (host, *port),
        }
    }

    /// The request's target as text: `db`, `db:5432` or `web:80/cart`.
    pub(crate) fn subject(&self) -> String {
        match self {
            Self::Resolve { name: host } | Self::Ping { host } => host.clone(),
            Self::Connect { host, port } => format!("{host}:{port}"),
            Self::Http { host, port, path, .. } => format!("{host}:{port}{path}"),
        }
    }
}

/// A DNS resource record.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub struct NameRecord {
    /// The fully qualified name without the final dot; for `PTR`, the IP address.
    pub name: String,
    /// `A`, `CNAME`, `SRV` or `PTR`.
    pub kind: &'static str,
    /// The address or the target name.
    pub data: String,
}

/// The outcome of a [`NetworkRequest`]. An `address` is the IP address that the host resolved to.
#[derive(Clone, Debug, PartialEq, Eq, Hash)]
pub enum NetworkReply {
    /// `CNAME` records, then `A` and `SRV` records, and optionally a `PTR` record for each address.
    Records(Vec<NameRecord>),
    /// The connection was accepted, or the ping answered.
    Connected {
        /// The resolved address.
        address: String,
    },
    /// An HTTP response.
    Http {
        /// The resolved address.
        address: String,
        /// The status code.
        status: u16,
        /// The response headers.
        headers: Vec<(String, String)>,
        /// The response body.
        body: Vec<u8>,
    },
    /// The name does not exist (NXDOMAIN).
    NoName,
    /// No DNS server responds.
    NoServer,
    /// The connection was refused.
    Refused {
        /// The resolved address.
        address: String,
    },
    /// The packets are dropped. The owner may send this reply immediately, because the command still waits
    /// for its own timeout.
    TimedOut {
        /// The resolved address.
        address: String,
    },
    /// The outcome is unknown, for example for a host outside the cluster. The text names what is not
    /// simulated.
    NotSimulated(String),
}

impl NetworkReply {
    /// Returns the resolved IP address, or `host` itself if the reply contains no address. Returns `None` if
    /// name resolution failed.
    pub(crate) fn address<'a>(&'a self, host: &'a str) -> Option<&'a str> {
        match self {
            Self::Connected { address }
            | Self::Http { address, .. }
            | Self::Refused { address }
            | Self::TimedOut { address } => Some(if address.is_empty() { host } else { address }),
            Self::Records(_) | Self::NoName | Self::NoServer | Self::NotSimulated(_) => None,
        }
    }

    /// The `strerror` text of a failed connection.
    pub(crate) fn connect_error(&self) -> &'static str {
        if matches!(self, Self::Refused { .. }) {
            "Connection refused"
        } else {
            "Connection timed out"
        }
    }
}
