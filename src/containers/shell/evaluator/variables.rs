//! Assignments, and the builtins that declare, list and remove variables.

use std::sync::Arc;

use super::fields::DEFAULT_IFS;
use super::{Cleanup, Frame, Shell, error};
use crate::command::{Context, Stop};
use crate::grammar::{is_name, quote};
use crate::limits::MAX_VARIABLE_BYTES;
use crate::process_table::Variable;
use crate::utilities::Options;

pub(super) const DECLARATIONS: &str = "export local readonly declare typeset";

pub(super) fn check_size(bytes: usize) -> Result<(), Stop> {
    if bytes > MAX_VARIABLE_BYTES {
        return Err(Stop::Limit(
            2,
            format!(
                "out of memory (at most {} MiB of variables or arguments)",
                MAX_VARIABLE_BYTES >> 20
            ),
        ));
    }
    Ok(())
}

/// Returns the variable's entry, or fails if the variable is read-only.
fn writable(cx: &Context, name: &str) -> Result<Variable, Stop> {
    let variable = declared(cx, name)?;
    if variable.is_read_only { Err(error(format!("{name}: is read only"))) } else { Ok(variable) }
}

fn declared(cx: &Context, name: &str) -> Result<Variable, Stop> {
    if !is_name(name) {
        return Err(error(format!("{name}: bad variable name")));
    }
    Ok(cx.current().env.variables.entry(name).cloned().unwrap_or_default())
}

pub(super) fn list_variables(
    cx: &mut Context,
    prefix: &str,
    is_listed: fn(&Variable) -> bool,
) -> i32 {
    for (name, variable) in
        cx.variables().clone().iter().filter(|(_, variable)| is_listed(variable))
    {
        let value = variable.value.as_ref().map(|value| format!("={}", quote(value)));
        cx.print(format!("{prefix}{name}{}\n", value.unwrap_or_default()));
    }
    0
}

impl Shell {
    pub(super) fn initialize_variables(&mut self, cx: &mut Context) -> Result<(), Stop> {
        let inherited = cx.variables().clone();
        cx.charge(inherited.size_bytes);
        for (name, variable) in
            inherited.iter().filter(|(_, variable)| !variable.is_exported || variable.is_read_only)
        {
            let kept =
                variable.is_exported.then(|| Variable { is_read_only: false, ..variable.clone() });
            cx.variables().replace(name, kept);
        }
        let level = cx.env("SHLVL").and_then(|level| level.parse::<u16>().ok()).unwrap_or(0);
        let cwd = cx.cwd().to_owned();
        cx.variables().export("SHLVL", &level.saturating_add(1).to_string());
        cx.variables().export("PWD", &cwd);
        self.assign(cx, "IFS", DEFAULT_IFS)?;
        self.assign(cx, "PPID", &cx.current().parent.to_string())?;
        for (name, value) in [("HOSTNAME", cx.hostname), ("PATH", "/sbin:/usr/sbin:/bin:/usr/bin")]
        {
            if cx.env(name).is_none() {
                self.assign(cx, name, value)?;
            }
        }
        Ok(())
    }

    pub(super) fn assign(&mut self, cx: &mut Context, name: &str, value: &str) -> Result<(), Stop> {
        match name {
            "RANDOM" => self.random = value.parse().unwrap_or_default(),
            "SECONDS" if self.scope.is_bash() && value == "0" => self.scope.started_at = cx.now(),
            "SECONDS" if self.scope.is_bash() => return Err(cx.unsupported("SECONDS=")),
            _ => {
                let old = writable(cx, name)?;
                check_size(
                    cx.variables().size_bytes - old.value.as_deref().map_or(0, str::len)
                        + value.len(),
                )?;
                let is_exported = old.is_exported || self.has_option('a');
                let new =
                    Variable { value: Some(value.into()), is_exported, ..Variable::default() };
                self.undo.push((name.into(), cx.variables().replace(name, Some(new))));
            }
        }
        Ok(())
    }

    /// Runs one of [`DECLARATIONS`].
    pub(super) fn declare(
        &mut self,
        cx: &mut Context,
        builtin: &str,
        arguments: &[String],
    ) -> Result<i32, Stop> {
        let is_global = ["export", "readonly"].contains(&builtin);
        let options = Options::parse(cx, arguments, if is_global { "pn" } else { "grx" })?;
        match (builtin, options.operands) {
            ("local", _) if self.scope.call_depth == 0 => return Err(error("not in a function")),
            ("export", []) => {
                return Ok(list_variables(cx, "export ", |variable| variable.is_exported));
            }
            ("readonly", []) => {
                return Ok(list_variables(cx, "readonly ", |variable| variable.is_read_only));
            }
            ("declare" | "typeset", []) => {
                return Ok(list_variables(cx, "", |variable| variable.value.is_some()));
            }
            _ => {}
        }
        for operand in options.operands {
            let (name, value) = operand
                .split_once('=')
                .map_or((&**operand, None), |(name, value)| (name, Some(value)));
            if !is_global && !options.has('g') {
                self.make_local(cx, name)?;
            }
            value.map_or(Ok(()), |value| self.assign(cx, name, value))?;
            let mut variable = declared(cx, name)?;
            variable.is_read_only |= builtin == "readonly" || options.has('r');
            if builtin == "export" || options.has('x') {
                variable.is_exported = !options.has('n');
            }
            check_size(cx.variables().size_bytes)?;
            cx.variables().replace(name, Some(variable));
        }
        Ok(0)
    }

    fn make_local(&mut self, cx: &mut Context, name: &str) -> Result<(), Stop> {
        let locals = self.stack.iter_mut().rev().find_map(|(frame, _)| {
            if let Frame::Cleanup(Cleanup::Function(_, locals)) = frame {
                Some(locals)
            } else {
                None
            }
        });
        if let Some(locals) = locals.filter(|locals| locals.iter().all(|(local, _)| local != name))
        {
            // In dash, a local variable starts with the outer value.
            let outer = writable(cx, name)?;
            let local = if self.scope.is_dash() {
                outer
            } else {
                Variable { is_exported: outer.is_exported, ..Variable::default() }
            };
            locals.push((name.into(), cx.variables().replace(name, Some(local))));
        }
        Ok(())
    }

    pub(super) fn unset(&mut self, cx: &mut Context, arguments: &[String]) -> Result<i32, Stop> {
        let options = Options::parse(cx, arguments, "fv")?;
        for name in options.operands {
            if options.has('f') {
                Arc::make_mut(&mut self.scope.functions).remove(name.as_str());
                continue;
            }
            writable(cx, name)?;
            // Keep an entry without a value, to record that the variable is unset even if the image defines
            // it.
            let variables = cx.variables();
            let is_recorded = variables.is_incomplete && check_size(variables.size_bytes).is_ok();
            variables.replace(name, is_recorded.then(Variable::default));
        }
        Ok(0)
    }
}
