//! Splits a command line into words, as a shell does.
//!
//! Unlike the parser of `prova-shell`, this expands no variables or globs: a `kubectl` step runs without a shell.

/// Splits a command line into arguments, processing quotes and backslashes and removing a leading `kubectl`
/// or `k`.
///
/// ```
/// let words = prova_kubectl::split_shell_words("kubectl get pods -l 'app in (a, b)'");
/// assert_eq!(words.unwrap(), ["get", "pods", "-l", "app in (a, b)"]);
/// ```
///
/// # Errors
/// An unclosed quote, or an operator that needs a shell.
pub fn split_shell_words(line: &str) -> Result<Vec<String>, String> {
    let (mut words, mut word, mut quote) = (Vec::new(), None::<String>, None);
    let mut chars = line.chars().peekable();
    while let Some(c) = chars.next() {
        match (quote, c) {
            (Some(open), _) if c == open => quote = None,
            (Some('"'), '\\') => {
                let escaped = chars.next_if(|next| "\"\\$`".contains(*next));
                word.get_or_insert_default().push(escaped.unwrap_or(c));
            }
            (None, '\\') => match chars.next() {
                Some('\n') => {}
                next => word.get_or_insert_default().push(next.unwrap_or(c)),
            },
            (None, '"' | '\'') => {
                quote = Some(c);
                word.get_or_insert_default();
            }
            (None, '|' | '<' | '>' | ';' | '&') => {
                return Err(format!(
                    "`{c}` needs a shell, and there is none here; put it in quotes if it is text"
                ));
            }
            (None, '#') if word.is_none() => break,
            (None, _) if c.is_whitespace() => words.extend(word.take()),
            _ => word.get_or_insert_default().push(c),
        }
    }
    if let Some(open) = quote {
        return Err(format!("the quote {open} is not closed"));
    }
    words.extend(word);
    if words.first().is_some_and(|first| first == "kubectl" || first == "k") {
        words.remove(0);
    }
    Ok(words)
}
