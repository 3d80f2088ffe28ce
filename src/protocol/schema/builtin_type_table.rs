//! The reader of `shapes.txt`, the table of Kubernetes' built-in types.
//!
//! The first use only indexes the lines. A type's fields are parsed when they are first needed.

use std::collections::BTreeMap;
use std::sync::{LazyLock, OnceLock};

static TABLE: LazyLock<Table> = LazyLock::new(|| Table::parse(include_str!("../shapes.txt")));

struct Table {
    kinds: Vec<Kind>,
    structs: BTreeMap<&'static str, (&'static str, OnceLock<Struct>)>,
}

/// One version of a built-in kind.
#[derive(Debug)]
pub struct Kind {
    /// The field `kind`.
    pub kind: &'static str,
    /// The field `apiVersion`.
    pub api_version: &'static str,
    /// Its type.
    pub shape: Type,
    /// False for a kind that is only the body of a request, such as Scale.
    pub is_manifest: bool,
}

/// A type with named fields.
#[derive(Debug)]
pub struct Struct {
    /// The names of its fields, sorted.
    pub names: Vec<&'static str>,
    /// Its fields, in the same order.
    pub fields: Vec<Field>,
    /// Whether it has one owner as a whole.
    pub(crate) is_atomic: bool,
}

/// A field with its marks, which `.ci/protocol-marks` explains.
#[derive(Debug)]
pub struct Field {
    pub(crate) name: &'static str,
    /// Its type.
    pub shape: Type,
    /// Its protobuf number, after those of the inlined messages around it; empty if unknown.
    pub(crate) numbers: Vec<u64>,
    marks: &'static str,
}

/// What a field may hold.
#[derive(Debug)]
pub enum Type {
    /// A string.
    Text,
    /// A Boolean.
    Bool,
    /// A 32-bit integer.
    Int32,
    /// A 64-bit integer.
    Int64,
    /// A float.
    Number,
    /// Text in base64.
    Bytes,
    /// By the name of Kubernetes' type: `Time` or `MicroTime`.
    Time(&'static str),
    /// A resource quantity.
    Quantity,
    /// An `IntOrString`.
    IntOrText,
    /// Any JSON.
    Any,
    /// A list.
    List(Box<Type>),
    /// A map with arbitrary keys.
    Map(Box<Type>),
    /// By its name in the table.
    Struct(&'static str),
    /// An object of the first, or one of the second.
    Either(Box<Type>, Box<Type>),
}

/// All kinds; of several versions the one to recommend first.
#[must_use]
pub fn kinds() -> &'static [Kind] {
    &TABLE.kinds
}

impl Table {
    fn parse(text: &'static str) -> Table {
        let (mut kinds, mut structs) = (Vec::new(), BTreeMap::new());
        for line in text.lines().filter(|line| !line.is_empty() && !line.starts_with('#')) {
            let mut words = line.split([' ', ';']);
            let mut next = || words.next().unwrap_or_default();
            match next() {
                label @ ("kind" | "body") => kinds.push(Kind {
                    kind: next(),
                    api_version: next(),
                    shape: Type::Struct(next()),
                    is_manifest: label == "kind",
                }),
                name => drop(structs.insert(name, (line, OnceLock::new()))),
            }
        }
        Table { kinds, structs }
    }
}

impl Struct {
    /// The type of this name, such as `core.v1.Pod`.
    #[must_use]
    pub fn named(name: &str) -> Option<&'static Struct> {
        let (line, parsed) = TABLE.structs.get(name)?;
        Some(parsed.get_or_init(|| Struct::parse(line)))
    }

    /// The field of this name.
    #[must_use]
    pub fn field(&self, name: &str) -> Option<&Field> {
        self.fields.get(self.names.binary_search(&name).ok()?)
    }

    fn parse(line: &'static str) -> Struct {
        let mut words = line.split(' ');
        let is_atomic = words.next().is_some_and(|name| name.ends_with(";map=atomic"));
        let fields: Vec<_> = words.filter_map(Field::parse).collect();
        Struct { names: fields.iter().map(|own| own.name).collect(), fields, is_atomic }
    }
}

impl Field {
    fn parse(word: &'static str) -> Option<Field> {
        let (name, rest) = word.split_once(':')?;
        let (shape, marks) = rest.split_once(';').unwrap_or((rest, ""));
        let numbers =
            marks.split(';').next()?.split('.').filter_map(|own| own.parse().ok()).collect();
        Some(Field { name, shape: Type::parse(shape), numbers, marks })
    }

    /// Whether it has a mark such as `required`.
    pub(crate) fn is(&self, flag: &str) -> bool {
        self.marks.split(';').any(|mark| mark == flag)
    }

    /// The value of a mark such as `by=name`.
    pub(crate) fn mark(&self, name: &str) -> Option<&'static str> {
        self.marks.split(';').find_map(|mark| mark.strip_prefix(name)?.strip_prefix('='))
    }
}

impl Type {
    fn parse(word: &'static str) -> Type {
        let inner = |open: char, close: char| word.strip_prefix(open)?.strip_suffix(close);
        if let Some(item) = inner('[', ']') {
            return Type::List(Box::new(Type::parse(item)));
        }
        if let Some(value) = inner('{', '}') {
            return Type::Map(Box::new(Type::parse(value)));
        }
        if let Some((one, other)) = word.split_once('|') {
            return Type::Either(Box::new(Type::parse(one)), Box::new(Type::parse(other)));
        }
        match word {
            "text" => Type::Text,
            "bool" => Type::Bool,
            "int32" => Type::Int32,
            "int64" => Type::Int64,
            "number" => Type::Number,
            "bytes" => Type::Bytes,
            "time" => Type::Time("Time"),
            "micro-time" => Type::Time("MicroTime"),
            "quantity" => Type::Quantity,
            "int-or-text" => Type::IntOrText,
            "any" => Type::Any,
            name => Type::Struct(name),
        }
    }

    /// The fields of a struct.
    #[must_use]
    pub fn as_struct(&self) -> Option<&'static Struct> {
        if let Type::Struct(name) = self { Struct::named(name) } else { None }
    }

    /// The type of what stands under `key` in a value of this type.
    #[must_use]
    pub fn under(&'static self, key: &str) -> Option<&'static Type> {
        if let Type::Map(value) = self {
            return Some(value);
        }
        Some(&self.as_struct()?.field(key)?.shape)
    }

    /// The name as Kubernetes spells it; empty for Go's own types.
    #[must_use]
    pub fn name(&self) -> &'static str {
        match self {
            Type::Time(name) => name,
            Type::Quantity => "Quantity",
            Type::IntOrText => "IntOrString",
            Type::Struct(name) => name.rsplit('.').next().unwrap_or_default(),
            Type::Either(_, other) if matches!(**other, Type::Bool) => "JSONSchemaPropsOrBool",
            Type::Either(..) => "JSONSchemaPropsOrArray",
            Type::Text
            | Type::Bool
            | Type::Int32
            | Type::Int64
            | Type::Number
            | Type::Bytes
            | Type::Any
            | Type::List(_)
            | Type::Map(_) => "",
        }
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn check(own: &Type) {
        if let Type::Struct(name) = own {
            assert!(Struct::named(name).is_some(), "{name}");
        } else if let Type::List(of) | Type::Map(of) = own {
            check(of);
        } else if let Type::Either(one, other) = own {
            [one, other].into_iter().for_each(|own| check(own));
        }
    }

    #[test]
    fn the_table_is_closed_and_its_fields_are_sorted_and_numbered_once() {
        kinds().iter().for_each(|own| check(&own.shape));
        for name in TABLE.structs.keys() {
            let own = Struct::named(name).unwrap();
            assert!(own.names.is_sorted(), "{name}");
            own.fields.iter().for_each(|field| check(&field.shape));
            for field in own.fields.iter().filter(|field| !field.numbers.is_empty()) {
                let same = own.fields.iter().filter(|other| other.numbers == field.numbers);
                assert_eq!(same.count(), 1, "{name}.{}", field.name);
            }
        }
    }
}
