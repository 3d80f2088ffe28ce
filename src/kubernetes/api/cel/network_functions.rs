//! CEL's IP, CIDR and URL libraries.
//!
//! Source: kubernetes/apiserver:pkg/cel/library/{ip,cidr,urls}.go; golang/go:src/net/url/url.go.

use crate::kernel::OrderedMap;

use core::net::IpAddr;
use std::fmt;
use std::sync::Arc;

use percent_encoding::{AsciiSet, NON_ALPHANUMERIC, percent_decode_str, utf8_percent_encode};

use super::address_parser::{parse_cidr, parse_ip};
use super::evaluate::EvalResult;
use super::opaque_values::OpaqueValue;
use super::value::{MapKey, Value};

/// The characters that Go escapes in a path.
const PATH_ESCAPES: &AsciiSet = &NON_ALPHANUMERIC
    .remove(b'-')
    .remove(b'_')
    .remove(b'.')
    .remove(b'~')
    .remove(b'$')
    .remove(b'&')
    .remove(b'+')
    .remove(b',')
    .remove(b'/')
    .remove(b':')
    .remove(b';')
    .remove(b'=')
    .remove(b'@');

/// An absolute URL or an absolute path.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct Url {
    scheme: String,
    host: String,
    path: String,
    query: String,
    text: String,
}

impl fmt::Display for Url {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(&self.text)
    }
}

impl Url {
    /// Parses a URL.
    ///
    /// Errors: the URL is invalid. The message matches Go's.
    /// Simplified: only the common errors of Go's `ParseRequestURI` are detected.
    pub(super) fn parse(text: &str) -> Result<Url, String> {
        let fail = |error: &str| Err(format!("parse {text:?}: {error}"));
        let base = text.split('#').next().unwrap_or("");
        let (address, query) = base.split_once('?').unwrap_or((base, ""));
        let build = |scheme: &str, host: &str, path: &str| {
            let [scheme, host, path] = [scheme, host, path].map(str::to_owned);
            Ok(Url { scheme, host, path, query: query.to_owned(), text: text.to_owned() })
        };
        if text.is_empty() {
            return fail("empty url");
        }
        if text.bytes().any(|byte| byte.is_ascii_control()) {
            return fail("net/url: invalid control character in URL");
        }
        if address.starts_with('/') {
            return build("", "", address);
        }
        let is_scheme_char = |ch: char| ch.is_ascii_alphanumeric() || "+-.".contains(ch);
        let (scheme, rest) = match address.split_once(':') {
            Some(("", _)) => return fail("missing protocol scheme"),
            Some((scheme, rest)) if scheme.chars().all(is_scheme_char) => (scheme, rest),
            _ => return fail("invalid URI for request"),
        };
        if !scheme.starts_with(|ch: char| ch.is_ascii_alphabetic()) {
            return fail("invalid URI for request");
        }
        let Some(rest) = rest.strip_prefix("//") else { return build(scheme, "", "") };
        let (host, path) = rest.split_at(rest.find('/').unwrap_or(rest.len()));
        let host = host.rsplit_once('@').map_or(host, |(_, host)| host);
        let tail = host.rfind(']').map_or(host, |end| &host[end..]);
        let port = tail.rfind(':').map_or("", |index| &tail[index..]);
        if !port.bytes().skip(1).all(|byte| byte.is_ascii_digit()) {
            return fail(&format!("invalid port {port:?} after host"));
        }
        if host.contains(' ') {
            return fail("invalid character \" \" in host name");
        }
        build(&scheme.to_ascii_lowercase(), host, path)
    }

    fn host_and_port(&self) -> (&str, &str) {
        if let Some(inner) = self.host.strip_prefix('[') {
            let (name, port) = inner.split_once(']').unwrap_or((inner, ""));
            return (name, port.trim_start_matches(':'));
        }
        self.host.rsplit_once(':').unwrap_or((&self.host, ""))
    }

    /// Returns the path unchanged, unless it contains characters that must be escaped.
    fn escaped_path(&self) -> String {
        let is_valid =
            |byte: u8| byte.is_ascii_alphanumeric() || b"-_.~$&+,/:;=@!'()*[]%".contains(&byte);
        if self.path.bytes().all(is_valid) {
            return self.path.clone();
        }
        let decoded = percent_decode_str(&self.path).decode_utf8_lossy();
        utf8_percent_encode(&decoded, PATH_ESCAPES).to_string()
    }

    fn query_params(&self) -> Value {
        let mut params: OrderedMap<MapKey, Vec<Value>> = OrderedMap::new();
        for pair in self.query.split('&').filter(|pair| !pair.is_empty()) {
            let (key, value) = pair.split_once('=').unwrap_or((pair, ""));
            let values =
                params.entry(MapKey::Text(query_unescape(key).as_str().into())).or_default();
            values.push(Value::text(&query_unescape(value)));
        }
        let lists = params.into_iter().map(|(key, values)| (key, Value::list(values)));
        Value::Map(Arc::new(lists.collect()))
    }
}

fn query_unescape(text: &str) -> String {
    let text = text.replace('+', " ");
    percent_decode_str(&text).decode_utf8_lossy().into_owned()
}

fn to_bits_and_width(address: IpAddr) -> (u128, u32) {
    match address {
        IpAddr::V4(v4) => (u128::from(v4.to_bits()), 32),
        IpAddr::V6(v6) => (v6.to_bits(), 128),
    }
}

fn network_address((address, length): (IpAddr, u32)) -> IpAddr {
    let (number, width) = to_bits_and_width(address);
    let host_bits = width - length;
    let first =
        number.checked_shr(host_bits).and_then(|prefix| prefix.checked_shl(host_bits)).unwrap_or(0);
    match address {
        IpAddr::V4(_) => IpAddr::V4(u32::try_from(first).unwrap_or(0).into()),
        IpAddr::V6(_) => IpAddr::V6(first.into()),
    }
}

fn cidr_contains(outer: (IpAddr, u32), address: IpAddr) -> bool {
    outer.0.is_ipv4() == address.is_ipv4()
        && network_address((address, outer.1)) == network_address(outer)
}

/// Calls an IP, CIDR or URL function. Returns `None` if no overload matches.
pub(super) fn call_function(name: &str, args: &[Value]) -> Option<EvalResult> {
    match (name, args) {
        ("url", [Value::Text(text)]) => Some(match Url::parse(text) {
            Ok(url) => Ok(OpaqueValue::Url(url).into()),
            Err(error) => Err(format!("URL parse error during conversion from string: {error}")),
        }),
        ("isURL", [Value::Text(text)]) => Some(Ok(Value::Bool(Url::parse(text).is_ok()))),
        ("ip", [Value::Text(text)]) => {
            Some(parse_ip(text).map(|addr| OpaqueValue::Ip(addr).into()))
        }
        ("isIP", [Value::Text(text)]) => Some(Ok(Value::Bool(parse_ip(text).is_ok()))),
        ("ip.isCanonical", [Value::Text(text)]) => {
            Some(parse_ip(text).map(|addr| Value::Bool(addr.to_string() == **text)))
        }
        ("cidr", [Value::Text(text)]) => {
            Some(parse_cidr(text).map(|(address, bits)| OpaqueValue::Cidr(address, bits).into()))
        }
        ("isCIDR", [Value::Text(text)]) => Some(Ok(Value::Bool(parse_cidr(text).is_ok()))),
        (_, [Value::Special(special), rest @ ..]) => match (&**special, rest) {
            (OpaqueValue::Url(url), []) => call_url_method(name, url).map(Ok),
            (OpaqueValue::Ip(addr), []) => call_ip_method(name, *addr).map(Ok),
            (OpaqueValue::Cidr(address, length), _) => {
                call_cidr_method(name, (*address, *length), rest)
            }
            _ => None,
        },
        _ => None,
    }
}

fn call_url_method(name: &str, url: &Url) -> Option<Value> {
    Some(match name {
        "getScheme" => Value::text(&url.scheme),
        "getHost" => Value::text(&url.host),
        "getHostname" => Value::text(url.host_and_port().0),
        "getPort" => Value::text(url.host_and_port().1),
        "getEscapedPath" => Value::text(&url.escaped_path()),
        "getQuery" => url.query_params(),
        _ => return None,
    })
}

fn call_ip_method(name: &str, addr: IpAddr) -> Option<Value> {
    let (link_local, local_multicast) = match addr {
        IpAddr::V4(v4) => (v4.is_link_local(), v4.octets()[..3] == [224, 0, 0]),
        IpAddr::V6(v6) => (v6.is_unicast_link_local(), v6.segments()[0] & 0xff0f == 0xff02),
    };
    let broadcast = matches!(addr, IpAddr::V4(v4) if v4.is_broadcast());
    let unicast = !addr.is_unspecified() && !addr.is_loopback() && !addr.is_multicast();
    Some(match name {
        "family" => Value::Int(if addr.is_ipv4() { 4 } else { 6 }),
        "isUnspecified" => Value::Bool(addr.is_unspecified()),
        "isLoopback" => Value::Bool(addr.is_loopback()),
        "isLinkLocalMulticast" => Value::Bool(local_multicast),
        "isLinkLocalUnicast" => Value::Bool(link_local),
        "isGlobalUnicast" => Value::Bool(unicast && !link_local && !broadcast),
        _ => return None,
    })
}

fn call_cidr_method(name: &str, network: (IpAddr, u32), rest: &[Value]) -> Option<EvalResult> {
    Some(Ok(match (name, rest) {
        ("containsIP", [Value::Text(text)]) => match parse_ip(text) {
            Ok(inner) => Value::Bool(cidr_contains(network, inner)),
            Err(error) => return Some(Err(error)),
        },
        ("containsCIDR", [Value::Text(text)]) => match parse_cidr(text) {
            Ok((inner, length)) => {
                Value::Bool(length >= network.1 && cidr_contains(network, inner))
            }
            Err(error) => return Some(Err(error)),
        },
        ("containsIP", [Value::Special(inner)]) => {
            let OpaqueValue::Ip(inner) = **inner else { return None };
            Value::Bool(cidr_contains(network, inner))
        }
        ("containsCIDR", [Value::Special(inner)]) => {
            let OpaqueValue::Cidr(inner, length) = **inner else { return None };
            Value::Bool(length >= network.1 && cidr_contains(network, inner))
        }
        ("ip", []) => OpaqueValue::Ip(network.0).into(),
        ("prefixLength", []) => Value::Int(network.1.into()),
        ("masked", []) => OpaqueValue::Cidr(network_address(network), network.1).into(),
        _ => return None,
    }))
}
