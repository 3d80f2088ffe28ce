//! Parses `shapes.txt`, the table of Kubernetes' built-in types.
//!
//! The first use only indexes the lines. A type's fields are parsed when they are first needed.

use std::collections::BTreeMap;
use std::sync::{LazyLock, OnceLock};

const DEFAULTS: &str = include_str!("../defaults.txt");

static TABLE: LazyLock<TypeTable> =
    LazyLock::new(|| TypeTable::parse(include_str!("../shapes.txt")));

struct TypeTable {
    kinds: Vec<BuiltinKind>,
    structs: BTreeMap<&'static str, (&'static str, OnceLock<StructDefinition>)>,
}

/// One version of a built-in kind.
#[derive(Debug)]
pub struct BuiltinKind {
    pub kind: &'static str,
    pub api_version: &'static str,
    pub shape: BuiltinType,
    /// False for a kind that is only the body of a request, such as Scale.
    pub is_manifest: bool,
}

/// A type with named fields.
#[derive(Debug)]
pub struct StructDefinition {
    /// The field names, sorted.
    pub names: Vec<&'static str>,
    /// The fields, in the same order as `names`.
    pub fields: Vec<StructField>,
    /// Whether server-side apply treats the struct as a single value.
    pub(crate) is_atomic: bool,
}

/// A field and its markers, which are documented in `.ci/protocol-marks`.
#[derive(Debug)]
pub struct StructField {
    pub(crate) name: &'static str,
    pub shape: BuiltinType,
    /// The protobuf field numbers of any enclosing inlined messages, then of this field. Empty if unknown.
    pub(crate) numbers: Vec<u64>,
    marks: &'static str,
    /// The field's entry in `defaults.txt`.
    pub(crate) server_default: Option<serde_json::Value>,
}

/// The type of a field.
#[derive(Debug)]
pub enum BuiltinType {
    Text,
    Bool,
    Int32,
    Int64,
    /// A float.
    Number,
    /// A base64-encoded string.
    Bytes,
    /// Holds the Kubernetes type name: `Time` or `MicroTime`.
    Time(&'static str),
    Quantity,
    /// An `IntOrString`.
    IntOrText,
    /// Any JSON.
    Any,
    List(Box<BuiltinType>),
    /// A map with arbitrary keys.
    Map(Box<BuiltinType>),
    /// A reference to a struct in the table.
    Struct(&'static str),
    /// A union type. The first type applies if the value is a JSON object, and the second otherwise.
    Either(Box<BuiltinType>, Box<BuiltinType>),
}

/// All built-in kinds, with the preferred version of each first.
pub fn kinds() -> &'static [BuiltinKind] {
    &TABLE.kinds
}

impl TypeTable {
    fn parse(text: &'static str) -> TypeTable {
        let (mut kinds, mut structs) = (Vec::new(), BTreeMap::new());
        for line in text.lines().filter(|line| !line.is_empty() && !line.starts_with('#')) {
            let mut words = line.split([' ', ';']);
            let mut next = || words.next().unwrap_or_default();
            match next() {
                label @ ("kind" | "body") => kinds.push(BuiltinKind {
                    kind: next(),
                    api_version: next(),
                    shape: BuiltinType::Struct(next()),
                    is_manifest: label == "kind",
                }),
                name => drop(structs.insert(name, (line, OnceLock::new()))),
            }
        }
        TypeTable { kinds, structs }
    }
}

impl StructDefinition {
    /// Looks up a type by a name such as `core.v1.Pod`.
    pub fn by_name(name: &str) -> Option<&'static StructDefinition> {
        let (line, parsed) = TABLE.structs.get(name)?;
        Some(parsed.get_or_init(|| StructDefinition::parse(line)))
    }

    pub fn field(&self, name: &str) -> Option<&StructField> {
        self.fields.get(self.names.binary_search(&name).ok()?)
    }

    fn parse(line: &'static str) -> StructDefinition {
        let mut words = line.split(' ');
        let is_atomic = words.next().is_some_and(|name| name.ends_with(";map=atomic"));
        let mut fields: Vec<_> = words.filter_map(StructField::parse).collect();
        let name = line.split([' ', ';']).next().unwrap_or_default();
        let defaults = DEFAULTS.lines().find_map(|row| row.strip_prefix(name)?.strip_prefix(' '));
        for field in &mut fields {
            let mut entries = defaults.unwrap_or_default().split(' ');
            let json = entries.find_map(|entry| entry.strip_prefix(field.name)?.strip_prefix('='));
            field.server_default = json.and_then(|json| serde_json::from_str(json).ok());
        }
        StructDefinition {
            names: fields.iter().map(|field| field.name).collect(),
            fields,
            is_atomic,
        }
    }
}

impl StructField {
    fn parse(word: &'static str) -> Option<StructField> {
        let (name, rest) = word.split_once(':')?;
        let (shape, marks) = rest.split_once(';').unwrap_or((rest, ""));
        let numbers =
            marks.split(';').next()?.split('.').filter_map(|number| number.parse().ok()).collect();
        Some(StructField {
            name,
            shape: BuiltinType::parse(shape),
            numbers,
            marks,
            server_default: None,
        })
    }

    /// Whether the field is a pointer in Go, so that its zero value differs from an absent value. A field
    /// without a protobuf number is assumed to be a pointer, because its Go declaration is unknown.
    pub(crate) fn is_pointer(&self) -> bool {
        self.numbers.is_empty() || self.has_marker("pointer")
    }

    /// Whether an absent field has the zero value of its type, such as 0 or `false`.
    pub fn is_zero_when_omitted(&self) -> bool {
        !self.is_pointer() && self.server_default.is_none()
    }

    /// Whether the field has a marker such as `required`.
    pub(crate) fn has_marker(&self, flag: &str) -> bool {
        self.marks.split(';').any(|mark| mark == flag)
    }

    /// Returns the value of a marker such as `by=name`.
    pub(crate) fn marker_value(&self, name: &str) -> Option<&'static str> {
        self.marks.split(';').find_map(|mark| mark.strip_prefix(name)?.strip_prefix('='))
    }
}

impl BuiltinType {
    fn parse(word: &'static str) -> BuiltinType {
        let inner = |open: char, close: char| word.strip_prefix(open)?.strip_suffix(close);
        if let Some(item) = inner('[', ']') {
            return BuiltinType::List(Box::new(BuiltinType::parse(item)));
        }
        if let Some(value) = inner('{', '}') {
            return BuiltinType::Map(Box::new(BuiltinType::parse(value)));
        }
        if let Some((left, right)) = word.split_once('|') {
            return BuiltinType::Either(
                Box::new(BuiltinType::parse(left)),
                Box::new(BuiltinType::parse(right)),
            );
        }
        match word {
            "text" => BuiltinType::Text,
            "bool" => BuiltinType::Bool,
            "int32" => BuiltinType::Int32,
            "int64" => BuiltinType::Int64,
            "number" => BuiltinType::Number,
            "bytes" => BuiltinType::Bytes,
            "time" => BuiltinType::Time("Time"),
            "micro-time" => BuiltinType::Time("MicroTime"),
            "quantity" => BuiltinType::Quantity,
            "int-or-text" => BuiltinType::IntOrText,
            "any" => BuiltinType::Any,
            name => BuiltinType::Struct(name),
        }
    }

    pub fn as_struct(&self) -> Option<&'static StructDefinition> {
        if let BuiltinType::Struct(name) = self { StructDefinition::by_name(name) } else { None }
    }

    /// The type of the field or map entry `key`.
    pub fn child_type(&'static self, key: &str) -> Option<&'static BuiltinType> {
        if let BuiltinType::Map(value) = self {
            return Some(value);
        }
        Some(&self.as_struct()?.field(key)?.shape)
    }

    /// The Kubernetes type name. Empty for Go's built-in types.
    pub fn name(&self) -> &'static str {
        match self {
            BuiltinType::Time(name) => name,
            BuiltinType::Quantity => "Quantity",
            BuiltinType::IntOrText => "IntOrString",
            BuiltinType::Struct(name) => name.rsplit('.').next().unwrap_or_default(),
            BuiltinType::Either(_, other) if matches!(**other, BuiltinType::Bool) => {
                "JSONSchemaPropsOrBool"
            }
            BuiltinType::Either(..) => "JSONSchemaPropsOrArray",
            BuiltinType::Text
            | BuiltinType::Bool
            | BuiltinType::Int32
            | BuiltinType::Int64
            | BuiltinType::Number
            | BuiltinType::Bytes
            | BuiltinType::Any
            | BuiltinType::List(_)
            | BuiltinType::Map(_) => "",
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn assert_resolves(shape: &BuiltinType) {
        if let BuiltinType::Struct(name) = shape {
            assert!(StructDefinition::by_name(name).is_some(), "{name}");
        } else if let BuiltinType::List(element) | BuiltinType::Map(element) = shape {
            assert_resolves(element);
        } else if let BuiltinType::Either(left, right) = shape {
            [left, right].into_iter().for_each(|shape| assert_resolves(shape));
        }
    }

    #[test]
    fn every_default_belongs_to_a_field() {
        let rows = DEFAULTS.lines().filter(|row| !row.starts_with('#'));
        for (name, entries) in rows.filter_map(|row| row.split_once(' ')) {
            let fields = &StructDefinition::by_name(name).expect(name).fields;
            let found = fields.iter().filter(|field| field.server_default.is_some());
            assert_eq!(found.count(), entries.split(' ').count(), "{name}");
        }
    }

    #[test]
    fn all_types_resolve_and_fields_are_sorted_with_unique_numbers() {
        kinds().iter().for_each(|kind| assert_resolves(&kind.shape));
        for name in TABLE.structs.keys() {
            let definition = StructDefinition::by_name(name).unwrap();
            assert!(definition.names.is_sorted(), "{name}");
            definition.fields.iter().for_each(|field| assert_resolves(&field.shape));
            for field in definition.fields.iter().filter(|field| !field.numbers.is_empty()) {
                let same = definition.fields.iter().filter(|other| other.numbers == field.numbers);
                assert_eq!(same.count(), 1, "{name}.{}", field.name);
            }
        }
    }
}
