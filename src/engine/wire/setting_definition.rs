//! Named settings that override configuration defaults.
//!
//! Every constant of Kubernetes stands once, in the configuration of the component that uses it,
//! with the name of the real flag. A room lists its settings beside that configuration; the
//! cluster joins the lists, and a scenario changes any of them.

use crate::kernel::Span;

/// One changeable default of a configuration `C`.
#[derive(Clone, Copy, Debug)]
pub struct Setting<C: 'static> {
    /// The real flag or field: `node-monitor-grace-period`.
    pub name: &'static str,
    /// Where upstream says so.
    pub source: &'static str,
    /// Reads a text into the configuration; the error says what was expected.
    pub set: fn(&mut C, &str) -> Result<(), &'static str>,
    /// The present value, as text.
    pub get: fn(&C) -> String,
}

/// A value that can be read from a setting's text.
pub trait SettingValue: Sized {
    /// What is expected, for the error.
    const EXPECTED: &'static str;
    /// Whether it is a quantity: then its setting says from where on it makes sense.
    const IS_QUANTITY: bool = false;
    /// Reads it.
    fn read(text: &str) -> Option<Self>;
    /// Writes it.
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

/// Declares a setting of a configuration field by its real name.
///
/// `setting!(Config, node_monitor_period, "node-monitor-period", "kubernetes/kubernetes:…", "100ms")`
///
/// A quantity says last from which value on it makes sense: an interval of a nanosecond would fill the
/// memory with timers. `"1s" | "0s"` allows one smaller value, which means that it is off.
#[macro_export]
macro_rules! setting {
    ($config:ty, $($field:ident).+, $name:literal, $source:expr $(,)?) => {
        $crate::setting!(@ $config, $($field).+, $name, $source, $crate::wire::setting_definition::read)
    };
    (
        $config:ty, $($field:ident).+, $name:literal, $source:expr,
        $least:literal $(| $off:literal)? $(,)?
    ) => {
        $crate::setting!(@ $config, $($field).+, $name, $source, |text: &str| {
            $crate::wire::setting_definition::read_from(text, concat!("at least ", $least), &[$($off)?])
        })
    };
    (@ $config:ty, $($field:ident).+, $name:literal, $source:expr, $read:expr) => {
        $crate::wire::setting_definition::Setting::<$config> {
            name: $name,
            source: $source,
            set: |config, text| {
                let read = $read;
                config.$($field).+ = read(text)?;
                Ok(())
            },
            get: |config| $crate::wire::setting_definition::SettingValue::write(&config.$($field).+),
        }
    };
}

/// How the error for a value that is too small begins; the least value follows.
pub const AT_LEAST: &str = "at least ";

/// Reads a value that is no quantity, or says what was expected.
pub fn read<V: SettingValue>(text: &str) -> Result<V, &'static str> {
    const { assert!(!V::IS_QUANTITY, "a quantity needs its least value") };
    V::read(text).ok_or(V::EXPECTED)
}

/// Reads a quantity, or says what was expected; `least` is [`AT_LEAST`] with the least value. One of `off`
/// may be less.
pub fn read_from<V: SettingValue + PartialOrd>(
    text: &str,
    least: &'static str,
    off: &[&str],
) -> Result<V, &'static str> {
    let value = V::read(text).ok_or(V::EXPECTED)?;
    let bound = least.strip_prefix(AT_LEAST).and_then(V::read);
    let bound = bound.expect("the least value is one of its type");
    let is_off = off.iter().any(|off| V::read(off).is_some_and(|off| off == value));
    if value >= bound || is_off { Ok(value) } else { Err(least) }
}
