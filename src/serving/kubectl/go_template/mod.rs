//! Go templates for `-o go-template`: fields, variables, pipelines, `if`, `with` and `range`.
//!
//! Source: golang/go:src/text/template/exec.go.

mod functions;
mod parser;

use prova_apimachinery::go_formatting::format_value;
use serde_json::Value;

use crate::error::{Error, fail};
use crate::go_formatting::quote;
use functions::is_truthy;
use parser::{Node, Operand, Pipeline};

/// The limit on the bytes that a template may copy or print, which bounds its time and memory.
const WORK_MAX_BYTES: usize = 256 << 20;

pub(crate) fn render(
    template: &str,
    object: &Value,
    allows_missing_keys: bool,
) -> Result<String, Error> {
    let nodes = parser::parse(template)
        .map_err(|error| error.with_prefix(&format!("error parsing template {template}, ")))?;
    let variables = vec![("$", object.clone())];
    let mut state = State { variables, output: String::new(), work_bytes: 0, allows_missing_keys };
    match state.run(&nodes, object) {
        Ok(()) => Ok(state.output),
        Err(error) => {
            Err(error.with_prefix(&format!("error executing template {}: ", quote(template))))
        }
    }
}

struct State<'a> {
    /// The variables in scope, innermost last.
    variables: Vec<(&'a str, Value)>,
    output: String,
    work_bytes: usize,
    allows_missing_keys: bool,
}

fn size_bytes(value: &Value) -> usize {
    let fields = value.as_object().into_iter().flat_map(|fields| fields.values());
    let children: usize =
        fields.chain(value.as_array().into_iter().flatten()).map(size_bytes).sum();
    32 + value.as_str().map_or(children, str::len)
}

impl<'a> State<'a> {
    fn charge(&mut self, bytes: usize) -> Result<(), Error> {
        self.work_bytes += bytes;
        if self.work_bytes > WORK_MAX_BYTES {
            fail("the template does too much work")
        } else {
            Ok(())
        }
    }

    fn run(&mut self, nodes: &[Node<'a>], dot: &Value) -> Result<(), Error> {
        for node in nodes {
            match node {
                Node::Text(text) => {
                    self.charge(text.len() + 32)?;
                    self.output += text;
                }
                Node::Action(pipeline) => {
                    let value = self.evaluate(pipeline, dot)?;
                    self.bind(pipeline, &[&value])?;
                    if pipeline.variables.is_empty() {
                        self.output += &if value.is_null() {
                            "<no value>".to_owned()
                        } else {
                            format_value(&value)
                        };
                    }
                }
                Node::Block { keyword, head, body, otherwise } => {
                    let (scope, value) = (self.variables.len(), self.evaluate(head, dot)?);
                    self.bind(head, &[&value])?;
                    match *keyword {
                        _ if !is_truthy(&value) => self.run(otherwise, dot)?,
                        "if" => self.run(body, dot)?,
                        "with" => self.run(body, &value)?,
                        _ => self.range(head, body, &value)?,
                    }
                    self.variables.truncate(scope);
                }
            }
        }
        Ok(())
    }

    fn range(
        &mut self,
        head: &Pipeline<'a>,
        body: &[Node<'a>],
        value: &Value,
    ) -> Result<(), Error> {
        if !value.is_array() && !value.is_object() {
            return fail(format!("range can't iterate over {}", format_value(value)));
        }
        let items = (0_u64..).map(Value::from).zip(value.as_array().into_iter().flatten());
        let fields = value.as_object().into_iter().flatten();
        for (key, item) in items.chain(fields.map(|(key, item)| (key.as_str().into(), item))) {
            let scope = self.variables.len();
            self.bind(head, &[&key, item])?;
            self.run(body, item)?;
            self.variables.truncate(scope);
        }
        Ok(())
    }

    /// Assigns `values` to the pipeline's variables, matching both lists from the end.
    fn bind(&mut self, pipeline: &Pipeline<'a>, values: &[&Value]) -> Result<(), Error> {
        for (name, value) in pipeline.variables.iter().rev().zip(values.iter().rev()) {
            if pipeline.is_assignment {
                *self.variable(name)? = (*value).clone();
            } else {
                self.variables.push((name, (*value).clone()));
            }
        }
        Ok(())
    }

    fn variable(&mut self, name: &str) -> Result<&mut Value, Error> {
        let found = self.variables.iter_mut().rfind(|(candidate, _)| *candidate == name);
        found
            .map(|(_, value)| value)
            .ok_or_else(|| format!("undefined variable {}", quote(name)).into())
    }

    fn evaluate(&mut self, pipeline: &Pipeline<'a>, dot: &Value) -> Result<Value, Error> {
        let mut piped = None;
        for command in &pipeline.commands {
            piped = Some(match &command[..] {
                [Operand::Function(name), operands @ ..] => {
                    self.call(name, operands, dot, piped)?
                }
                [operand] if piped.is_none() => self.operand(operand, dot)?,
                [..] => return fail("can't give argument to non-function"),
            });
        }
        Ok(piped.unwrap_or_default())
    }

    fn call(
        &mut self,
        name: &str,
        operands: &[Operand<'a>],
        dot: &Value,
        piped: Option<Value>,
    ) -> Result<Value, Error> {
        let mut arguments = Vec::new();
        for operand in operands {
            let value = self.operand(operand, dot)?;
            if matches!((name, is_truthy(&value)), ("and", false) | ("or", true)) {
                return Ok(value);
            }
            arguments.push(value);
        }
        arguments.extend(piped);
        let result = functions::call(name, &arguments)
            .map_err(|error| error.with_prefix(&format!("error calling {name}: ")))?;
        self.charge(size_bytes(&result)).map(|()| result)
    }

    fn operand(&mut self, operand: &Operand<'a>, dot: &Value) -> Result<Value, Error> {
        let is_lenient = self.allows_missing_keys;
        let value = match operand {
            Operand::Literal(value) => value.clone(),
            Operand::Function(name) => self.call(name, &[], dot, None)?,
            Operand::Field("", path) => field(dot, path, is_lenient)?,
            Operand::Field(name, path) => field(self.variable(name)?, path, is_lenient)?,
            Operand::Group(pipeline, path) => {
                field(&self.evaluate(pipeline, dot)?, path, is_lenient)?
            }
        };
        self.charge(size_bytes(&value)).map(|()| value)
    }
}

fn field(mut value: &Value, path: &str, allows_missing_keys: bool) -> Result<Value, Error> {
    for name in path.split('.').filter(|name| !name.is_empty()) {
        if !value.is_object() && !value.is_null() {
            return fail(format!("can't evaluate field {name} in type interface {{}}"));
        } else if value.get(name).is_none() && !allows_missing_keys {
            return fail(format!("map has no entry for key {}", quote(name)));
        }
        value = &value[name];
    }
    Ok(value.clone())
}
