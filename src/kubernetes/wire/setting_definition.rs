//! Named settings that override configuration defaults.
//!
//! Each Kubernetes constant is defined once, in the configuration of the component that uses it, under the
//! real flag's name. Each module lists its settings next to that configuration. The cluster merges the lists,
//! and a scenario can override any setting.

use crate::kernel::Span;

/// An overridable default of the configuration `C`.
#[derive(Clone, Copy, Debug)]
pub struct Setting<C: 'static> {
    /// The real flag or field: `node-monitor-grace-period`.
    pub name: &'static str,
    /// The upstream source of the default.
    pub source: &'static str,
    /// Parses a value into the configuration. The error describes the expected format.
    pub set: fn(&mut C, &str) -> Result<(), &'static str>,
    /// Formats the current value.
    pub get: fn(&C) -> String,
}

/// A value that can be read from a setting's text.
pub trait SettingValue: Sized {
    /// The expected format, for error messages.
    const EXPECTED: &'static str;
    /// Whether the type is numeric, in which case the setting must declare a minimum.
    const IS_QUANTITY: bool = false;
    fn read(text: &str) -> Option<Self>;
    fn write(&self) -> String;
}

macro_rules! plain_values {
    ($($type:ty: $expected:literal, $is_quantity:literal;)*) => {
        $(impl SettingValue for $type {
            const EXPECTED: &'static str = $expected;
            const IS_QUANTITY: bool = $is_quantity;
            fn read(text: &str) -> Option<Self> { text.parse().ok() }
            fn write(&self) -> String { self.to_string() }
        })*
    };
}

plain_values! {
    Span: "a duration such as 50s", true;
    bool: "true or false", false;
    u32: "a whole number", true;
    u64: "a whole number", true;
    i32: "a whole number", true;
    i64: "a whole number", true;
    usize: "a whole number", true;
    f64: "a number", true;
}

/// Declares a setting that maps an upstream flag or field name to a configuration field.
///
/// `setting!(Config, node_monitor_period, "node-monitor-period", "kubernetes/kubernetes:…", "100ms")`
///
/// A numeric setting takes its minimum as the last argument, since a nanosecond interval would fill the
/// memory with timers. `"1s" | "0s"` also allows one smaller value that means disabled.
#[macro_export]
macro_rules! setting {
    ($config:ty, $($field:ident).+ $([$index:expr])?, $name:literal, $source:expr $(,)?) => {
        $crate::setting!(@ $config, $($field).+ $([$index])?, $name, $source, $crate::setting_definition::read)
    };
    (
        $config:ty, $($field:ident).+ $([$index:expr])?, $name:literal, $source:expr,
        $min:literal $(| $off:literal)? $(,)?
    ) => {
        $crate::setting!(@ $config, $($field).+ $([$index])?, $name, $source, |text: &str| {
            $crate::setting_definition::parse_with_minimum(text, concat!("at least ", $min), &[$($off)?])
        })
    };
    (@ $config:ty, $($field:ident).+ $([$index:expr])?, $name:literal, $source:expr, $read:expr) => {
        $crate::setting_definition::Setting::<$config> {
            name: $name,
            source: $source,
            set: |config, text| {
                let read = $read;
                config.$($field).+ $([$index])? = read(text)?;
                Ok(())
            },
            get: |config| $crate::setting_definition::SettingValue::write(&config.$($field).+ $([$index])?),
        }
    };
}

/// The prefix of the error for a value below the minimum.
pub const AT_LEAST: &str = "at least ";

/// Parses a non-numeric value. The error describes the expected format.
pub fn read<V: SettingValue>(text: &str) -> Result<V, &'static str> {
    const { assert!(!V::IS_QUANTITY, "a quantity needs a minimum") };
    V::read(text).ok_or(V::EXPECTED)
}

/// Parses a numeric value. `min` is [`AT_LEAST`] followed by the minimum; the values in `off` are exempt from
/// it.
pub fn parse_with_minimum<V: SettingValue + PartialOrd>(
    text: &str,
    min: &'static str,
    off: &[&str],
) -> Result<V, &'static str> {
    let value = V::read(text).ok_or(V::EXPECTED)?;
    let bound = min.strip_prefix(AT_LEAST).and_then(V::read);
    let bound = bound.expect("the minimum is valid for its type");
    let is_off = off.iter().any(|off| V::read(off).is_some_and(|off| off == value));
    if value >= bound || is_off { Ok(value) } else { Err(min) }
}
