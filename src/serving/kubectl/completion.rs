//! Completion of verbs, flags, resource types, names and field paths.

use prova_apimachinery::schema::builtin_type_table::{self, BuiltinType, StructDefinition};
use prova_kernel::StableSort as _;

use crate::argument_parser::{Flag, find_verb};
use crate::verbs::{self, Verb};

/// The resource types offered as completions. Each entry is the plural name followed by its aliases.
const TYPES: &str = "clusterrolebindings clusterroles configmaps,cm cronjobs,cj \
     customresourcedefinitions,crd,crds daemonsets,ds deployments,deploy endpoints,ep \
     endpointslices events,ev horizontalpodautoscalers,hpa ingressclasses,ingressclass \
     ingresses,ingress,ing jobs leases limitranges,limits namespaces,ns \
     networkpolicies,networkpolicy,netpol nodes,no persistentvolumeclaims,pvc \
     persistentvolumes,pv poddisruptionbudgets,pdb pods,po priorityclasses,priorityclass,pc \
     replicasets,rs resourcequotas,quota rolebindings roles secrets serviceaccounts,sa \
     services,svc statefulsets,sts storageclasses,storageclass,sc";

/// Returns the completions for the last word, which may be empty. Each replaces the entire word.
///
/// `words` contains the arguments after `kubectl`. The `names` callback lists the objects of a resource type
/// in a namespace. It receives the type's plural name or, for a custom type, the name as the user typed it.
pub fn complete(words: &[String], names: &dyn Fn(&str, &str) -> Vec<String>) -> Vec<String> {
    let (last, before) = words.split_last().map_or(("", words), |(last, rest)| (last, rest));
    let (path, rest) = find_verb(before);
    let verb = verbs::find_verb_by_path(&path);
    let flags = Flag::for_verb(verb);
    let (mut operands, mut namespace, mut pending) = (Vec::new(), "default", None::<Flag>);
    for word in rest {
        if word == "--" {
            return Vec::new();
        }
        let assigned = match pending.take() {
            Some(flag) => Some((flag, word)),
            None if word.starts_with('-') => {
                let (name, value) =
                    word.split_once('=').map_or((word, None), |(n, v)| (n, Some(v)));
                let flag = find_flag(&flags, name);
                pending = flag.filter(|flag| value.is_none() && flag.implied_value().is_none());
                flag.zip(value)
            }
            None => {
                operands.push(word);
                None
            }
        };
        if let Some((Flag { name: "namespace", .. }, value)) = assigned {
            namespace = value;
        }
    }
    let mut candidates = if let Some(flag) = pending {
        complete_flag_value(flag, names)
    } else if let Some((name, _)) = last.split_once('=').filter(|_| last.starts_with('-')) {
        let values = find_flag(&flags, name)
            .map(|flag| complete_flag_value(flag, names))
            .unwrap_or_default();
        values.iter().map(|value| format!("{name}={value}")).collect()
    } else if last.starts_with('-') {
        flags.iter().filter(|flag| flag.is_built_in).map(|f| format!("--{}", f.name)).collect()
    } else if path == "explain" && operands.is_empty() {
        complete_field_path(last).unwrap_or_default()
    } else if let Some((kind, _)) = last.split_once('/') {
        names(to_plural(kind), namespace).iter().map(|name| format!("{kind}/{name}")).collect()
    } else {
        let mut found =
            verb.map(|verb| complete_operand(verb, &operands, &|kind| names(kind, namespace)));
        let subcommands = verbs::subcommands(&path).into_iter().filter(|_| operands.is_empty());
        found.get_or_insert_default().extend(subcommands.map(str::to_owned));
        found.unwrap_or_default()
    };
    candidates.retain(|candidate| candidate.starts_with(last));
    candidates.stable_sort();
    candidates.dedup();
    candidates
}

/// Whether `word` is a command of kubectl, built in or not.
pub fn is_verb(word: &str) -> bool {
    verbs::resolve_subcommand("", word).is_some() || verbs::is_unsupported(word)
}

fn find_flag(flags: &[Flag], word: &str) -> Option<Flag> {
    let is_short = |flag: &Flag| flag.short.is_some_and(|short| word == format!("-{short}"));
    flags.iter().copied().find(|flag| word.strip_prefix("--") == Some(flag.name) || is_short(flag))
}

fn complete_flag_value(flag: Flag, names: &dyn Fn(&str, &str) -> Vec<String>) -> Vec<String> {
    let words = match flag.name {
        "namespace" => return names("namespaces", ""),
        "output" => "custom-columns= json jsonpath= name wide yaml",
        "dry-run" => "client none server",
        "cascade" => "background foreground orphan",
        _ => "",
    };
    words.split_whitespace().map(str::to_owned).collect()
}

/// The first word of the verb's usage string determines the kind of operand.
fn complete_operand(
    verb: &Verb,
    operands: &[&str],
    names: &dyn Fn(&str) -> Vec<String>,
) -> Vec<String> {
    let first = verb.usage.trim_start_matches(['(', '[']).split([' ', '/', ']', '[', '.']).next();
    match (first, operands) {
        (Some("POD"), []) => names("pods"),
        (Some("NODE"), _) => names("nodes"),
        (Some("TYPE"), []) => {
            resource_aliases().filter_map(|mut s| s.next()).map(str::to_owned).collect()
        }
        (Some("TYPE"), [kind, ..]) if !kind.contains('/') => names(to_plural(kind)),
        _ => Vec::new(),
    }
}

/// Completes `TYPE.FIELD...` for a built-in kind. A candidate that has fields itself ends with a dot.
fn complete_field_path(typed: &str) -> Option<Vec<String>> {
    let Some((parent, _)) = typed.rsplit_once('.') else {
        return resource_aliases()
            .map(|mut aliases| Some(format!("{}.", aliases.next()?)))
            .collect();
    };
    let mut words = parent.split('.');
    let type_name = words.next()?.to_lowercase();
    let mut kinds = builtin_type_table::kinds().iter();
    let kind = kinds.find(|row| to_plural(&row.kind.to_lowercase()) == to_plural(&type_name))?;
    let definition = words.try_fold(kind.shape.as_struct()?, |definition, word| {
        element_struct(&definition.field(word)?.shape)
    })?;
    let candidates = definition.names.iter().zip(&definition.fields).map(|(name, field)| {
        format!("{parent}.{name}{}", element_struct(&field.shape).map_or("", |_| "."))
    });
    Some(candidates.collect())
}

fn element_struct(shape: &BuiltinType) -> Option<&'static StructDefinition> {
    if let BuiltinType::List(element) | BuiltinType::Map(element) = shape {
        return element_struct(element);
    }
    shape.as_struct()
}

fn resource_aliases() -> impl Iterator<Item = std::str::Split<'static, char>> {
    TYPES.split_whitespace().map(|entry| entry.split(','))
}

fn to_plural(typed: &str) -> &str {
    let matches = |alias: &str| alias == typed || alias.strip_suffix('s') == Some(typed);
    let found = resource_aliases().find(|aliases| aliases.clone().any(matches));
    found.and_then(|mut aliases| aliases.next()).unwrap_or(typed)
}
