//! CEL's IP, CIDR and URL libraries.
//!
//! Source: kubernetes/apiserver:pkg/cel/library/{ip,cidr,urls}.go; golang/go:src/net/url/url.go.

use crate::kernel::OrderedMap;

use core::net::IpAddr;
use std::fmt;
use std::sync::Arc;

use super::address_parser::{cidr, ip};
use super::evaluate::Outcome;
use super::opaque_values::Special;
use super::value::{Key, Value};

/// An absolute address of a page, or only its path.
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
    /// Reads an address of a page.
    ///
    /// Errors: why it is none, in Go's words.
    /// Simplified: of what Go's `ParseRequestURI` refuses, the common mistakes are found.
    pub(super) fn read(text: &str) -> Result<Url, String> {
        let refused = |why: &str| Err(format!("parse {text:?}: {why}"));
        let whole = text.split('#').next().unwrap_or("");
        let (address, query) = whole.split_once('?').unwrap_or((whole, ""));
        let own = |scheme: &str, host: &str, path: &str| {
            let [scheme, host, path] = [scheme, host, path].map(str::to_owned);
            Ok(Url { scheme, host, path, query: query.to_owned(), text: text.to_owned() })
        };
        if text.is_empty() {
            return refused("empty url");
        }
        if text.bytes().any(|byte| byte.is_ascii_control()) {
            return refused("net/url: invalid control character in URL");
        }
        if address.starts_with('/') {
            return own("", "", address);
        }
        let fits = |own: char| own.is_ascii_alphanumeric() || "+-.".contains(own);
        let (scheme, rest) = match address.split_once(':') {
            Some(("", _)) => return refused("missing protocol scheme"),
            Some((scheme, rest)) if scheme.chars().all(fits) => (scheme, rest),
            _ => return refused("invalid URI for request"),
        };
        if !scheme.starts_with(|own: char| own.is_ascii_alphabetic()) {
            return refused("invalid URI for request");
        }
        let Some(rest) = rest.strip_prefix("//") else { return own(scheme, "", "") };
        let (host, path) = rest.split_at(rest.find('/').unwrap_or(rest.len()));
        let host = host.rsplit_once('@').map_or(host, |(_, host)| host);
        let behind = host.rfind(']').map_or(host, |end| &host[end..]);
        let port = behind.rfind(':').map_or("", |place| &behind[place..]);
        if !port.bytes().skip(1).all(|own| own.is_ascii_digit()) {
            return refused(&format!("invalid port {port:?} after host"));
        }
        if host.contains(' ') {
            return refused("invalid character \" \" in host name");
        }
        own(&scheme.to_ascii_lowercase(), host, path)
    }

    /// The host and the port behind it.
    fn parts(&self) -> (&str, &str) {
        if let Some(inner) = self.host.strip_prefix('[') {
            let (name, port) = inner.split_once(']').unwrap_or((inner, ""));
            return (name, port.trim_start_matches(':'));
        }
        self.host.rsplit_once(':').unwrap_or((&self.host, ""))
    }

    /// The path as it was written, unless it has letters that may not stand there.
    fn escaped_path(&self) -> String {
        let is_plain = |byte: u8| byte.is_ascii_alphanumeric() || b"-_.~$&+,/:;=@".contains(&byte);
        if self.path.bytes().all(|byte| is_plain(byte) || b"!'()*[]%".contains(&byte)) {
            return self.path.clone();
        }
        let letter = |byte: u8| {
            if is_plain(byte) { char::from(byte).to_string() } else { format!("%{byte:02X}") }
        };
        unescaped(&self.path.replace('+', "%2B")).bytes().map(letter).collect()
    }

    fn query(&self) -> Value {
        let mut all: OrderedMap<Key, Vec<Value>> = OrderedMap::new();
        for pair in self.query.split('&').filter(|pair| !pair.is_empty()) {
            let (key, value) = pair.split_once('=').unwrap_or((pair, ""));
            let values = all.entry(Key::Text(unescaped(key).as_str().into())).or_default();
            values.push(Value::text(&unescaped(value)));
        }
        let lists = all.into_iter().map(|(key, own)| (key, Value::list(own)));
        Value::Map(Arc::new(lists.collect()))
    }
}

fn unescaped(text: &str) -> String {
    let (mut out, mut rest) = (Vec::new(), text.as_bytes());
    while let [byte, behind @ ..] = rest {
        let code = behind.get(..2).and_then(|own| std::str::from_utf8(own).ok());
        let code = code.and_then(|own| u8::from_str_radix(own, 16).ok());
        let (letter, next) = match (byte, code) {
            (b'%', Some(code)) => (code, &behind[2..]),
            (b'+', _) => (b' ', behind),
            _ => (*byte, behind),
        };
        out.push(letter);
        rest = next;
    }
    String::from_utf8_lossy(&out).into_owned()
}

fn bits(address: IpAddr) -> (u128, u32) {
    match address {
        IpAddr::V4(own) => (u128::from(own.to_bits()), 32),
        IpAddr::V6(own) => (own.to_bits(), 128),
    }
}

/// The first address of a network.
fn masked((address, length): (IpAddr, u32)) -> IpAddr {
    let (number, all) = bits(address);
    let free = all - length;
    let first = number.checked_shr(free).and_then(|own| own.checked_shl(free)).unwrap_or(0);
    match address {
        IpAddr::V4(_) => IpAddr::V4(u32::try_from(first).unwrap_or(0).into()),
        IpAddr::V6(_) => IpAddr::V6(first.into()),
    }
}

fn contains(outer: (IpAddr, u32), address: IpAddr) -> bool {
    outer.0.is_ipv4() == address.is_ipv4() && masked((address, outer.1)) == masked(outer)
}

/// Calls a function about addresses; none when there is none for these values.
pub(super) fn call(name: &str, args: &[Value]) -> Option<Outcome> {
    match (name, args) {
        ("url", [Value::Text(text)]) => Some(match Url::read(text) {
            Ok(own) => Ok(Special::Url(own).into()),
            Err(why) => Err(format!("URL parse error during conversion from string: {why}")),
        }),
        ("isURL", [Value::Text(text)]) => Some(Ok(Value::Bool(Url::read(text).is_ok()))),
        ("ip", [Value::Text(text)]) => Some(ip(text).map(|own| Special::Ip(own).into())),
        ("isIP", [Value::Text(text)]) => Some(Ok(Value::Bool(ip(text).is_ok()))),
        ("ip.isCanonical", [Value::Text(text)]) => {
            Some(ip(text).map(|own| Value::Bool(own.to_string() == **text)))
        }
        ("cidr", [Value::Text(text)]) => {
            Some(cidr(text).map(|(address, bits)| Special::Cidr(address, bits).into()))
        }
        ("isCIDR", [Value::Text(text)]) => Some(Ok(Value::Bool(cidr(text).is_ok()))),
        (_, [Value::Special(own), rest @ ..]) => match (&**own, rest) {
            (Special::Url(own), []) => of_url(name, own).map(Ok),
            (Special::Ip(own), []) => of_ip(name, *own).map(Ok),
            (Special::Cidr(address, length), _) => of_cidr(name, (*address, *length), rest),
            _ => None,
        },
        _ => None,
    }
}

fn of_url(name: &str, url: &Url) -> Option<Value> {
    Some(match name {
        "getScheme" => Value::text(&url.scheme),
        "getHost" => Value::text(&url.host),
        "getHostname" => Value::text(url.parts().0),
        "getPort" => Value::text(url.parts().1),
        "getEscapedPath" => Value::text(&url.escaped_path()),
        "getQuery" => url.query(),
        _ => return None,
    })
}

fn of_ip(name: &str, own: IpAddr) -> Option<Value> {
    let (is_near, is_for_neighbours) = match own {
        IpAddr::V4(own) => (own.is_link_local(), own.octets()[..3] == [224, 0, 0]),
        IpAddr::V6(own) => (own.is_unicast_link_local(), own.segments()[0] & 0xff0f == 0xff02),
    };
    let is_for_all = matches!(own, IpAddr::V4(own) if own.is_broadcast());
    let is_one = !own.is_unspecified() && !own.is_loopback() && !own.is_multicast();
    Some(match name {
        "family" => Value::Int(if own.is_ipv4() { 4 } else { 6 }),
        "isUnspecified" => Value::Bool(own.is_unspecified()),
        "isLoopback" => Value::Bool(own.is_loopback()),
        "isLinkLocalMulticast" => Value::Bool(is_for_neighbours),
        "isLinkLocalUnicast" => Value::Bool(is_near),
        "isGlobalUnicast" => Value::Bool(is_one && !is_near && !is_for_all),
        _ => return None,
    })
}

fn of_cidr(name: &str, own: (IpAddr, u32), rest: &[Value]) -> Option<Outcome> {
    Some(Ok(match (name, rest) {
        ("containsIP", [Value::Text(text)]) => match ip(text) {
            Ok(inner) => Value::Bool(contains(own, inner)),
            Err(why) => return Some(Err(why)),
        },
        ("containsCIDR", [Value::Text(text)]) => match cidr(text) {
            Ok((inner, length)) => Value::Bool(length >= own.1 && contains(own, inner)),
            Err(why) => return Some(Err(why)),
        },
        ("containsIP", [Value::Special(inner)]) => {
            let Special::Ip(inner) = **inner else { return None };
            Value::Bool(contains(own, inner))
        }
        ("containsCIDR", [Value::Special(inner)]) => {
            let Special::Cidr(inner, length) = **inner else { return None };
            Value::Bool(length >= own.1 && contains(own, inner))
        }
        ("ip", []) => Special::Ip(own.0).into(),
        ("prefixLength", []) => Value::Int(own.1.into()),
        ("masked", []) => Special::Cidr(masked(own), own.1).into(),
        _ => return None,
    }))
}
