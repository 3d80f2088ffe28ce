//! `echo` and `printf`.

use super::print_and_exit;
use crate::arithmetic::parse_number;
use crate::command::{Context, Outcome, Step, Stop};
use crate::limits::MAX_BUFFER_BYTES;

const OUT_OF_MEMORY: &str = "out of memory";

/// The suffix of the error message for a format specifier that [`format`] does not support.
const INVALID_FORMAT: &str = ": invalid format";

pub(super) fn echo(cx: &mut Context, arguments: &[String]) -> Outcome {
    let is_option =
        |word: &&String| word.len() > 1 && word.trim_end_matches(['n', 'e', 'E']) == "-";
    let (options, words) = arguments.split_at(arguments.iter().take_while(is_option).count());
    let (options, text) = (options.concat(), words.join(" "));
    let (mut output, is_cut) =
        if options.contains('e') { unescape(&text, true) } else { (text.into_bytes(), false) };
    output.extend((!is_cut && !options.contains('n')).then_some(b'\n'));
    print_and_exit(cx, output)
}

pub(crate) fn printf(cx: &mut Context, arguments: &[String]) -> Outcome {
    let arguments = arguments.strip_prefix(&["--".to_owned()]).unwrap_or(arguments);
    let (template, values) = match arguments.split_first() {
        None => return Err(Stop::Failed(2, "usage: printf FORMAT [ARGUMENT...]".into())),
        Some((first, _)) if first == "-v" => return Err(cx.unsupported(first)),
        Some(split) => split,
    };
    let (output, mut errors) = format(template, values);
    if errors.last().is_some_and(|error| error == OUT_OF_MEMORY) {
        return Err(Stop::Limit(1, OUT_OF_MEMORY.into()));
    }
    // Only BusyBox reports an error for an empty or missing number.
    errors.retain(|error| cx.flavour != crate::Flavour::Gnu || !error.ends_with(" ''"));
    let unknown = errors.last().and_then(|error| error.strip_suffix(INVALID_FORMAT));
    if let Some(conversion) =
        unknown.filter(|text| text.ends_with(['e', 'E', 'g', 'G', 'q', '(', '\'']))
    {
        return Err(cx.unsupported(conversion));
    }
    cx.print(output);
    errors.iter().for_each(|error| cx.warn(error));
    Ok(Step::Exit((!errors.is_empty()).into()))
}

/// Replaces backslash escapes. Also returns whether a `\c` escape cut the text short. For `echo`, an octal
/// escape may have an extra leading 0.
pub(crate) fn unescape(text: &str, is_echo: bool) -> (Vec<u8>, bool) {
    let (mut output, mut rest) = (Vec::new(), text);
    while let Some((before, after)) = rest.split_once('\\') {
        output.extend(before.bytes());
        let (skipped, radix, max_digits) = match after.as_bytes() {
            [b'c', ..] => return (output, true),
            [b'x', ..] => (1, 16, 2),
            [b'0', b'0'..=b'7', ..] if is_echo => (1, 8, 3),
            _ => (0, 8, 3),
        };
        let number = (1..=max_digits).rev().find_map(|count| {
            let digits =
                after.get(skipped..skipped + count).filter(|digits| !digits.starts_with('+'))?;
            Some((u8::from_str_radix(digits, radix).ok()?, skipped + count))
        });
        let named = after.chars().next().and_then(|ch| "abefnrtv\\".find(ch));
        let (byte, length) = number
            .or(named.map(|index| (b"\x07\x08\x1b\x0c\n\r\t\x0b\\"[index], 1)))
            .unwrap_or((b'\\', 0));
        output.push(byte);
        rest = &after[length..];
    }
    output.extend(rest.bytes());
    (output, false)
}

/// Applies the format string repeatedly until all values are consumed. Returns the output and the errors.
pub(crate) fn format(template: &str, values: &[String]) -> (Vec<u8>, Vec<String>) {
    let mut formatter = Formatter { values: values.iter(), output: Vec::new(), errors: Vec::new() };
    while formatter.apply(template).is_some() && (1..values.len()).contains(&formatter.values.len())
    {
    }
    (formatter.output, formatter.errors)
}

struct Formatter<'a> {
    values: std::slice::Iter<'a, String>,
    output: Vec<u8>,
    errors: Vec<String>,
}

impl<'a> Formatter<'a> {
    /// Applies the format string once. Returns `None` if formatting must stop, for example after `\c`.
    fn apply(&mut self, mut rest: &str) -> Option<()> {
        while !rest.is_empty() {
            let (text, conversion) = rest.split_at(rest.find('%').unwrap_or(rest.len()));
            let (bytes, is_cut) = unescape(text, false);
            self.output.extend(bytes);
            if is_cut {
                return None;
            }
            rest = if conversion.is_empty() { conversion } else { self.convert(conversion)? };
            if self.output.len() > MAX_BUFFER_BYTES {
                self.output.clear();
                self.errors.push(OUT_OF_MEMORY.into());
                return None;
            }
        }
        Some(())
    }

    fn text(&mut self) -> &'a str {
        self.values.next().map_or("", String::as_str)
    }

    fn number<T: Default>(&mut self, parse: fn(&str) -> Option<T>) -> T {
        let text = self.text();
        parse(text.trim_start()).unwrap_or_else(|| {
            self.errors.push(format!("invalid number '{text}'"));
            T::default()
        })
    }

    fn integer(&mut self) -> i64 {
        self.number(|text| match text.as_bytes() {
            [b'\'' | b'"', code, ..] => Some((*code).into()),
            [b'-', ..] => parse_number(&text[1..]).map(i64::wrapping_neg),
            _ => parse_number(text.strip_prefix('+').unwrap_or(text)),
        })
    }

    /// Formats the conversion at the start of the template, and returns the rest.
    fn convert<'t>(&mut self, template: &'t str) -> Option<&'t str> {
        let split = |text: &'t str, set: &str| {
            text.split_at(text.find(|ch| !set.contains(ch)).unwrap_or(text.len()))
        };
        let (flags, rest) = split(&template[1..], "-+ #0");
        let (sizes, rest) = split(rest, "0123456789.*");
        let mut rest = rest.trim_start_matches(['l', 'h', 'z']).chars();
        let mut sizes = sizes
            .split('.')
            .map(|size| if size == "*" { self.integer() } else { size.parse().unwrap_or(0) });
        let bounded = |size: i64| {
            usize::try_from(size.unsigned_abs()).unwrap_or(usize::MAX).min(MAX_BUFFER_BYTES + 1)
        };
        let (width, precision) =
            (sizes.next().unwrap_or(0), sizes.next().filter(|size| *size >= 0).map(bounded));
        let (conversion, mut is_cut) = (rest.next().unwrap_or('?'), false);
        let mut body = match conversion {
            '%' => b"%".into(),
            's' => self.text().into(),
            'c' => vec![self.text().bytes().next().unwrap_or(0)],
            'b' => {
                let unescaped = unescape(self.text(), true);
                is_cut = unescaped.1;
                unescaped.0
            }
            'd' | 'i' | 'u' | 'o' | 'x' | 'X' | 'f' => {
                let is_filled = flags.contains('0') && !flags.contains('-') && width > 0;
                self.numeral(
                    conversion,
                    flags,
                    if is_filled { bounded(width) } else { 0 },
                    precision,
                )
                .into()
            }
            _ => {
                self.errors.push(format!(
                    "{}{INVALID_FORMAT}",
                    &template[..template.len() - rest.as_str().len()]
                ));
                return None;
            }
        };
        body.truncate(precision.filter(|_| conversion == 's').unwrap_or(usize::MAX));
        let padding = vec![b' '; bounded(width).saturating_sub(body.len())];
        self.output.extend(
            if flags.contains('-') || width < 0 { [body, padding] } else { [padding, body] }
                .concat(),
        );
        (!is_cut).then_some(rest.as_str())
    }

    /// Formats a numeric argument, padded with zeros to `width`.
    fn numeral(
        &mut self,
        conversion: char,
        flags: &str,
        width: usize,
        precision: Option<usize>,
    ) -> String {
        let (text, alternate) = match conversion {
            'f' => (
                format!(
                    "{:.*}",
                    precision.unwrap_or(6).min(1000),
                    self.number::<f64>(|text| text.parse().ok())
                ),
                None,
            ),
            'u' => (self.integer().cast_unsigned().to_string(), Some("")),
            'o' => (format!("{:o}", self.integer()), Some("0")),
            'x' => (format!("{:x}", self.integer()), Some("0x")),
            'X' => (format!("{:X}", self.integer()), Some("0X")),
            _ => (self.integer().to_string(), None),
        };
        let digits = text.trim_start_matches('-');
        let prefix = match alternate {
            Some(prefix) if flags.contains('#') && digits != "0" => prefix,
            Some(_) => "",
            None if digits != text => "-",
            None => ["+", " "].into_iter().find(|sign| flags.contains(sign)).unwrap_or(""),
        };
        let length =
            precision.filter(|_| conversion != 'f').unwrap_or(width.saturating_sub(prefix.len()));
        format!("{prefix}{}{digits}", "0".repeat(length.saturating_sub(digits.len())))
    }
}
