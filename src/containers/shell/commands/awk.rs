//! `awk`: selects lines, and prints or sums their fields.

use std::cmp::Ordering;
use std::collections::BTreeMap;
use std::sync::Arc;

use super::awk_syntax::{Expression, Phase, RESERVED, Rule, Statement, parse, unescape};
use super::support::*;

/// An awk value. It is compared numerically if `number` is set, and otherwise as text.
#[derive(Clone)]
struct Value {
    text: String,
    number: Option<f64>,
}

impl Value {
    fn from_input(text: &str) -> Self {
        Self { text: text.to_owned(), number: leading_number(text).and(text.trim().parse().ok()) }
    }

    /// Simplified: a fraction is printed with six significant digits, as by `%.6g`, but never with an
    /// exponent.
    fn from_number(number: f64) -> Self {
        let rounded = if number.fract() == 0.0 {
            number + 0.0
        } else {
            format!("{number:.5e}").parse().unwrap_or(number)
        };
        Self { text: rounded.to_string(), number: Some(number) }
    }

    fn from_bool(is_true: bool) -> Self {
        Self::from_number(is_true.into())
    }

    fn to_number(&self) -> f64 {
        self.number.or_else(|| leading_number(&self.text)).unwrap_or(0.0)
    }

    fn is_true(&self) -> bool {
        self.number.map_or(!self.text.is_empty(), |number| number != 0.0)
    }
}

#[derive(Clone, Default)]
struct Awk {
    variables: BTreeMap<String, Value>,
    /// The current line (`$0`), followed by its fields (`$1`, `$2` and so on).
    fields: Vec<String>,
}

pub(super) fn start(cx: &mut Context, args: &[String]) -> Outcome {
    let mut options = Options::parse(cx, args, "F= v=")?;
    let program = options.shift()?;
    let rules =
        Arc::new(parse(cx, &program).ok_or_else(|| cx.unsupported(format!("'{program}'")))?);
    if let Some(assignment) = options.operands.iter().find(|operand| operand.contains('=')) {
        return Err(cx.unsupported(assignment));
    }
    let mut awk = Awk::default();
    let separator = format!("FS={}", options.value("F").unwrap_or(" "));
    for assignment in
        ["OFS= ", "ORS=\n", "NR=0", "NF=0", &separator].into_iter().chain(options.values("v"))
    {
        let pair = assignment
            .split_once('=')
            .filter(|(name, _)| RESERVED.split(' ').all(|word| word != *name));
        let (name, text) = pair.ok_or_else(|| cx.unsupported(format!("-v {assignment}")))?;
        awk.set(name, Value::from_input(&unescape(text)));
    }
    awk.run(cx, &rules, Phase::Begin)?;
    if rules.iter().all(|rule| rule.phase == Phase::Begin) {
        return exit(true);
    }
    filter(options.operands, Unit::Line, move |cx, item| {
        match item {
            Item::Open(name) => {
                awk.set("FILENAME", Value::from_input(name));
                awk.set("FNR", Value::from_number(0.0));
            }
            Item::Data(line) => {
                cx.charge(program.len());
                awk.split(cx, &String::from_utf8_lossy(without_newline(line)))?;
                awk.run(cx, &rules, Phase::Line)?;
            }
            Item::Finish(0) => awk.run(cx, &rules, Phase::End)?,
            Item::Close | Item::Finish(_) => {}
        }
        Ok(Flow::More)
    })
}

impl Awk {
    fn get(&self, name: &str) -> Value {
        self.variables
            .get(name)
            .cloned()
            .unwrap_or(Value { text: String::new(), number: Some(0.0) })
    }

    fn set(&mut self, name: &str, value: Value) {
        self.variables.insert(name.to_owned(), value);
    }

    fn split(&mut self, cx: &Context, line: &str) -> Result<(), Stop> {
        let fields: Vec<_> = match self.get("FS").text.as_str() {
            _ if line.is_empty() => Vec::new(),
            "" => line.split_inclusive(|_| true).collect(),
            " " => line.split_ascii_whitespace().collect(),
            single if single.len() == 1 => line.split(single).collect(),
            pattern => {
                posix_regex::compile(cx, &posix_regex::translate(cx, pattern, true)?, false)?
                    .split(line)
                    .collect()
            }
        };
        self.set("NF", Value::from_number(fields.len() as f64));
        self.fields = [line].into_iter().chain(fields).map(str::to_owned).collect();
        for name in ["NR", "FNR"] {
            self.set(name, Value::from_number(self.get(name).to_number() + 1.0));
        }
        Ok(())
    }

    fn run(&mut self, cx: &mut Context, rules: &[Rule], phase: Phase) -> Result<(), Stop> {
        for rule in rules {
            if rule.phase == phase && self.evaluate(&rule.condition)?.is_true() {
                rule.statements.iter().try_for_each(|statement| self.execute(cx, statement))?;
            }
        }
        Ok(())
    }

    fn execute(&mut self, cx: &mut Context, statement: &Statement) -> Result<(), Stop> {
        let values = |list: &[Expression]| {
            list.iter().map(|item| self.evaluate(item)).collect::<Result<Vec<_>, _>>()
        };
        match statement {
            Statement::Print(list) => {
                let texts: Vec<_> = values(list)?.into_iter().map(|value| value.text).collect();
                cx.print(texts.join(&self.get("OFS").text) + &self.get("ORS").text);
            }
            Statement::Printf(list) => print_formatted(cx, &values(list)?)?,
            Statement::Assign(name, expression) => {
                let value = self.evaluate(expression)?;
                cx.charge(value.text.len());
                self.set(name, value);
                check_memory(self.variables.values().map(|value| value.text.len()).sum())?;
            }
        }
        Ok(())
    }

    fn evaluate(&self, expression: &Expression) -> Result<Value, Stop> {
        Ok(match expression {
            Expression::Number(number) => Value::from_number(*number),
            Expression::Text(text) => Value { text: text.clone(), number: None },
            Expression::Variable(name) => self.get(name),
            Expression::Field(index) => {
                let index = self.evaluate(index)?.to_number().trunc().to_string().parse();
                let index = to_usize(index.map_err(|_| failure("Access to negative field"))?);
                Value::from_input(self.fields.get(index).map_or("", String::as_str))
            }
            Expression::Not(operand) => Value::from_bool(!self.evaluate(operand)?.is_true()),
            Expression::Matches(operand, regex) => {
                Value::from_bool(regex.is_match(&self.evaluate(operand)?.text))
            }
            Expression::Binary(operator, left, right) => match (*operator, self.evaluate(left)?) {
                ("&&", left) => Value::from_bool(left.is_true() && self.evaluate(right)?.is_true()),
                ("||", left) => Value::from_bool(left.is_true() || self.evaluate(right)?.is_true()),
                (_, left) => apply(operator, left, &self.evaluate(right)?)?,
            },
        })
    }
}

fn apply(operator: &str, left: Value, right: &Value) -> Result<Value, Stop> {
    let (first, second) = (left.to_number(), right.to_number());
    check_memory(left.text.len() + right.text.len())?;
    Ok(Value::from_number(match operator {
        "" => return Ok(Value { text: left.text + &right.text, number: None }),
        "+" => first + second,
        "-" => first - second,
        "*" => first * second,
        "/" | "%" if second == 0.0 => return Err(failure("Division by zero")),
        "/" => first / second,
        "%" => first % second,
        _ => {
            let numeric = left.number.and(right.number).and(first.partial_cmp(&second));
            f64::from(match numeric.unwrap_or_else(|| left.text.cmp(&right.text)) {
                Ordering::Less => operator.starts_with(['<', '!']),
                Ordering::Equal => matches!(operator, "<=" | "==" | ">="),
                Ordering::Greater => operator.starts_with(['>', '!']),
            })
        }
    }))
}

/// Runs awk's `printf`. Unlike the shell command, it first converts each value to the type that its format
/// specifier expects.
fn print_formatted(cx: &mut Context, values: &[Value]) -> Result<(), Stop> {
    let format = &values[0].text;
    let mut args = Vec::new();
    for (conversion, value) in format.replace("%%", "").split('%').skip(1).zip(&values[1..]) {
        args.push(match conversion.chars().find(|ch| !"0123456789-+. ".contains(*ch)) {
            Some('s') => value.text.clone(),
            Some('f') => value.to_number().to_string(),
            Some('d' | 'i' | 'x') => value.to_number().trunc().to_string(),
            _ => return Err(cx.unsupported(format!("printf %{conversion}"))),
        });
    }
    let (output, errors) = crate::utilities::printf::format(&format.replace('\\', "\\\\"), &args);
    cx.print(output);
    errors.into_iter().next().map_or(Ok(()), |error| Err(failure(error)))
}
