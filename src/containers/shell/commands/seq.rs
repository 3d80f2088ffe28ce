//! `seq`: prints a sequence of numbers.

use super::support::*;

const MAX_DIGITS: usize = 40;
const STEP_OUTPUT_BYTES: usize = 4096;

pub(super) fn start(cx: &mut Context, args: &[String]) -> Outcome {
    // A negative number must not be parsed as an option.
    let mut args = args.to_vec();
    if let Some(index) = args
        .iter()
        .take_while(|arg| *arg != "--")
        .position(|arg| arg.starts_with('-') && arg.parse::<f64>().is_ok())
    {
        args.insert(index, "--".to_owned());
    }
    let options = Options::parse(cx, &args, "w|equal-width s|separator=")?;
    let words: [&str; 3] = match options.required()? {
        [last] => ["1", "1", last],
        [first, last] => [first, "1", last],
        [first, increment, last] => [first, increment, last],
        _ => return Err(failure("extra operand")),
    };
    let [first, increment, last] = words.map(|word| {
        let number =
            word.parse::<f64>().ok().filter(|number| !number.is_nan() && word.len() <= MAX_DIGITS);
        number.ok_or_else(|| failure(format!("invalid number '{word}'")))
    });
    let (first, increment, last) = (first?, increment?, last?);
    let parts = words.map(|word| word.split_once('.').unwrap_or((word, "")));
    let precision = parts[0].1.len().max(parts[1].1.len());
    let widest = parts[0].0.len().max(parts[2].0.len()) + precision + usize::from(precision > 0);
    let (width, mut index) = (if options.has("w") { widest } else { 0 }, 0.0);
    resume(move |cx| {
        let mut output = String::new();
        while output.len() < STEP_OUTPUT_BYTES {
            let value = first + index * increment;
            if (increment < 0.0 && value < last) || (increment >= 0.0 && value > last) {
                cx.print(output + if index > 0.0 { "\n" } else { "" });
                return exit(true);
            }
            let separator = if index > 0.0 { options.value("s").unwrap_or("\n") } else { "" };
            output += &format!("{separator}{value:0width$.precision$}");
            index += 1.0;
        }
        cx.print(output);
        Ok(Step::Continue)
    })
}
