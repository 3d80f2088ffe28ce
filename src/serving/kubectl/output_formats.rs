//! The output formats of `-o`.

use prova_apimachinery::{jsonpath, yaml};
use prova_kernel::StableSort as _;
use serde_json::{Value, json};

use crate::argument_parser::{DryRun, KubectlArgs};
use crate::context::Context;
use crate::error::{Result, fail, not_built_in};
use crate::go_formatting::{non_empty_or, quote};
use crate::go_template;
use crate::json_field_access::{JsonFieldAccess, go_json};
use crate::resource_discovery::qualified_name;

/// The flags shared by subcommands that print objects.
pub(crate) const FLAGS: &str =
    "o/output= template= allow-missing-template-keys show-managed-fields";

const FORMATS: &str = "go-template,go-template-file,json,jsonpath,jsonpath-as-json,jsonpath-file,\
                       name,template,templatefile,yaml";

#[derive(Clone, Debug, PartialEq, Eq)]
pub(crate) enum PrintFormat {
    /// The default format when `-o` is not given. It prints the object's name and the operation performed.
    Report,
    Name,
    Json,
    Yaml,
    GoTemplate(String),
    JsonPath(String),
    JsonPathAsJson(String),
}

/// Prints objects in the format selected by the flags.
#[derive(Clone, Debug)]
pub(crate) struct Printer {
    pub(crate) format: PrintFormat,
    pub(crate) dry_run: DryRun,
    allows_missing_keys: bool,
    shows_managed_fields: bool,
    /// Whether JSON output follows the field order of the Go structs, as it does for objects that kubectl
    /// generates.
    pub(crate) is_typed: bool,
}

/// Formats the object's kind and name, such as `deployment.apps/web`.
pub(crate) fn format_kind_and_name(object: &Value) -> String {
    let group = object.str_at("apiVersion").rsplit_once('/').map_or("", |(group, _)| group);
    let kind = qualified_name(&object.str_at("kind").to_lowercase(), group);
    format!("{kind}/{}", non_empty_or(object.name(), "<unknown>"))
}

pub(crate) fn to_list_object(items: Vec<Value>) -> Value {
    let mut list = json!({"apiVersion": "v1", "kind": "List", "metadata": {"resourceVersion": ""}});
    list.set_value_at("items", items);
    list
}

fn unknown_format_message(args: &KubectlArgs) -> String {
    let formats = match args.path.as_str() {
        "get" => {
            format!("custom-columns,custom-columns-file,{}", FORMATS.replace("yaml", "wide,yaml"))
        }
        _ => FORMATS.to_owned(),
    };
    let output = quote(args.get_str("output"));
    format!(
        "unable to match a printer suitable for the output format {output}, allowed formats are: \
         {formats}"
    )
}

impl Printer {
    pub(crate) fn new(cx: &mut Context<'_>) -> Result<Printer> {
        let args = cx.args;
        let output = args.get_str("output");
        let (name, template) = output.split_once('=').unwrap_or((output, args.get_str("template")));
        let format = match name.to_lowercase().as_str() {
            "" if template.is_empty() => PrintFormat::Report,
            "name" => PrintFormat::Name,
            "json" => PrintFormat::Json,
            "yaml" => PrintFormat::Yaml,
            "jsonpath" | "jsonpath-file" | "jsonpath-as-json" | "go-template" | "template"
            | "go-template-file" | "templatefile"
                if template.is_empty() =>
            {
                return fail("template format specified but no template given");
            }
            "jsonpath" => PrintFormat::JsonPath(template.to_owned()),
            "jsonpath-as-json" => PrintFormat::JsonPathAsJson(template.to_owned()),
            "jsonpath-file" => {
                PrintFormat::JsonPath(String::from_utf8_lossy(&cx.read_file(template)?).into())
            }
            "" | "go-template" | "template" => PrintFormat::GoTemplate(template.to_owned()),
            "go-template-file" | "templatefile" => {
                PrintFormat::GoTemplate(String::from_utf8_lossy(&cx.read_file(template)?).into())
            }
            "kyaml" => return Err(not_built_in("-o kyaml")),
            _ => return fail(unknown_format_message(args)),
        };
        if args.get("dry-run") == Some("unchanged") {
            cx.warn("--dry-run is deprecated and can be replaced with --dry-run=client.");
        }
        Ok(Printer {
            format,
            dry_run: args.dry_run()?,
            allows_missing_keys: !args.is_flag_disabled("allow-missing-template-keys"),
            shows_managed_fields: args.is_flag_enabled("show-managed-fields"),
            is_typed: false,
        })
    }

    /// A printer for objects that kubectl decodes into Go's types.
    pub(crate) fn for_typed_objects(cx: &mut Context<'_>) -> Result<Printer> {
        Ok(Printer { is_typed: true, ..Printer::new(cx)? })
    }

    /// Returns a printer that omits the dry-run suffix.
    pub(crate) fn without_dry_run_note(&self) -> Printer {
        Printer { dry_run: DryRun::None, ..self.clone() }
    }

    pub(crate) fn is_client_dry_run(&self) -> bool {
        self.dry_run == DryRun::Client
    }

    /// Prints an object in the selected format. If `-o` is not given, prints only the object's name and
    /// `operation`.
    pub(crate) fn print(&self, cx: &mut Context<'_>, object: &Value, operation: &str) -> Result {
        let text = self.render(object, operation)?;
        cx.print(text)
    }

    /// Like [`Printer::print`], but for one object in a sequence. Prints a separator between YAML documents.
    pub(crate) fn print_next(
        &self,
        cx: &mut Context<'_>,
        object: &Value,
        operation: &str,
        is_first: bool,
    ) -> Result {
        cx.print(if self.format == PrintFormat::Yaml && !is_first { "---\n" } else { "" })?;
        self.print(cx, object, operation)
    }

    pub(crate) fn render(&self, object: &Value, operation: &str) -> Result<String> {
        let is_list = object.str_at("kind").ends_with("List") && object.has_value_at("items");
        let members = if is_list { object.array_at("items") } else { std::slice::from_ref(object) };
        let names = |suffix: &str| {
            members.iter().map(|o| format_kind_and_name(o) + suffix + "\n").collect()
        };
        let visible = || {
            let mut object = object.clone();
            if !self.shows_managed_fields {
                object.remove("metadata", "managedFields");
                for item in object.array_at_mut("items") {
                    item.remove("metadata", "managedFields");
                }
            }
            object
        };
        Ok(match &self.format {
            PrintFormat::Report if operation.is_empty() => names(""),
            PrintFormat::Report => names(&format!(" {operation}{}", self.dry_run.suffix())),
            PrintFormat::Name => names(""),
            PrintFormat::Json => to_pretty_json(&visible(), self.is_typed),
            PrintFormat::Yaml => yaml::to_string(&visible()),
            PrintFormat::GoTemplate(template) => {
                go_template::render(template, object, self.allows_missing_keys)?
            }
            PrintFormat::JsonPath(template) => {
                jsonpath::render_template(template, object, self.allows_missing_keys)
                    .map_err(|error| format_template_error(template, &error))?
            }
            PrintFormat::JsonPathAsJson(template) => {
                let found = jsonpath::find_values_at_path(template, object);
                let found = found.map_err(|error| format_template_error(template, &error))?;
                to_pretty_json(&found.into_iter().cloned().collect(), false)
            }
        })
    }
}

/// Simplified: kubectl also appends a Go-syntax dump of the object to execution errors.
fn format_template_error(template: &str, error: &str) -> String {
    match jsonpath::check_syntax(template) {
        Err(error) => format!("error parsing jsonpath {template}, {error}"),
        Ok(()) => format!("error executing jsonpath {}: {error}", quote(template)),
    }
}

/// The order of fields in Go's types, for the objects that kubectl generates. Other fields follow.
const FIELD_ORDER: &str = "kind apiVersion metadata name namespace uid resourceVersion generation \
                           creationTimestamp labels annotations spec status protocol port \
                           targetPort nodePort image command args ports env verbs apiGroups \
                           resources replicas minAvailable selector template strategy containers \
                           restartPolicy dnsPolicy schedule jobTemplate subjects roleRef";

/// Indented JSON, as `-o json` prints it.
pub(crate) fn to_pretty_json(value: &Value, is_typed: bool) -> String {
    let mut text = String::new();
    write_pretty(&mut text, value, 0, is_typed);
    text + "\n"
}

fn write_pretty(text: &mut String, value: &Value, depth: usize, is_typed: bool) {
    let items = value.array_at("").iter().map(|item| (None, item));
    let fields = value.as_object().into_iter().flatten().map(|(key, field)| (Some(key), field));
    let mut members: Vec<_> = items.chain(fields).collect();
    if members.is_empty() {
        return text.push_str(&go_json(value));
    }
    if is_typed {
        let rank = |key: &String| FIELD_ORDER.split_whitespace().position(|field| field == key);
        members.stable_sort_by_key(|(key, _)| key.and_then(rank).unwrap_or(usize::MAX));
    }
    let (open, close) = if value.is_array() { ('[', ']') } else { ('{', '}') };
    for (index, (key, member)) in members.into_iter().enumerate() {
        text.extend([if index == 0 { open } else { ',' }, '\n']);
        text.push_str(&"    ".repeat(depth + 1));
        text.extend(key.map(|key| go_json(&key.as_str().into()) + ": "));
        let is_map = key
            .is_some_and(|key| ["labels", "annotations", "data", "matchLabels"].contains(&&**key));
        write_pretty(text, member, depth + 1, is_typed && !is_map);
    }
    text.push_str(&format!("\n{}{close}", "    ".repeat(depth)));
}
