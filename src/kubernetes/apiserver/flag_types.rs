//! Value types of API server flags: CIDRs, port ranges and plugin names.

use crate::api::Str;
use crate::wire::setting_definition::SettingValue;

/// A range of IPv4 addresses.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct Cidr {
    /// The first address, as a number.
    pub base: u32,
    /// The prefix length, from 8 to 30.
    pub bits: u8,
}

/// A set of admission plugin names.
#[derive(Clone, Debug, Default, PartialEq, Eq)]
pub struct PluginNames(Vec<&'static str>);

impl PluginNames {
    /// Whether the set contains this plugin.
    pub fn contains(&self, name: &str) -> bool {
        self.0.contains(&name)
    }

    pub(super) fn insert(&mut self, name: &'static str) {
        if !self.contains(name) {
            self.0.push(name);
        }
    }
}

/// An inclusive range of ports.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub struct NodePortRange {
    /// The lowest port.
    pub first: u16,
    /// The highest port.
    pub last: u16,
}

impl Cidr {
    /// The number of addresses in the range.
    pub const fn size(&self) -> u32 {
        1 << (32 - self.bits as u32)
    }

    /// The address at `offset` from the base.
    pub fn address(&self, offset: u32) -> Str {
        let [a, b, c, d] = (self.base + offset).to_be_bytes();
        Str::from(format!("{a}.{b}.{c}.{d}"))
    }

    /// Whether `address` is in the range, excluding the network and broadcast addresses.
    pub fn contains(&self, address: &str) -> bool {
        let last = self.base + (self.size() - 1);
        parse_address(address).is_some_and(|number| number > self.base && number < last)
    }
}

/// Parses a dotted-decimal IPv4 address. Rejects leading zeros.
fn parse_address(text: &str) -> Option<u32> {
    let mut parts = text.split('.');
    let mut address = 0;
    for _ in 0..4 {
        let part = parts.next()?;
        let is_plain = part == "0" || !part.starts_with('0') && !part.starts_with('+');
        let number: u8 = part.parse().ok().filter(|_| is_plain)?;
        address = address << 8 | u32::from(number);
    }
    parts.next().is_none().then_some(address)
}

impl SettingValue for Cidr {
    const EXPECTED: &'static str = "a range such as 10.96.0.0/12";

    fn read(text: &str) -> Option<Self> {
        let (base, bits) = text.split_once('/')?;
        let base = parse_address(base)?;
        let bits: u8 = bits.parse().ok().filter(|bits| (8..=30).contains(bits))?;
        let mask = u32::MAX << (32 - u32::from(bits));
        Some(Cidr { base: base & mask, bits })
    }

    fn write(&self) -> String {
        format!("{}/{}", self.address(0), self.bits)
    }
}

/// The command-line form of an empty list.
const EMPTY_LIST: &str = "\"\"";

impl SettingValue for PluginNames {
    const EXPECTED: &'static str =
        "names of admission plugins with commas between them, such as LimitRanger,PodSecurity";

    fn read(text: &str) -> Option<Self> {
        let text = if text == EMPTY_LIST { "" } else { text };
        let names = text.split(',').map(str::trim).filter(|name| !name.is_empty());
        let lookup = |name: &str| super::admission::plugin_names().find(|plugin| *plugin == name);
        names.map(lookup).collect::<Option<Vec<_>>>().map(PluginNames)
    }

    fn write(&self) -> String {
        if self.0.is_empty() { EMPTY_LIST.to_owned() } else { self.0.join(",") }
    }
}

impl SettingValue for NodePortRange {
    const EXPECTED: &'static str = "a range such as 30000-32767";

    fn read(text: &str) -> Option<Self> {
        let (first, last) = text.split_once('-')?;
        let (first, last): (u16, u16) = (first.parse().ok()?, last.parse().ok()?);
        (0 < first && first <= last).then_some(NodePortRange { first, last })
    }

    fn write(&self) -> String {
        format!("{}-{}", self.first, self.last)
    }
}
