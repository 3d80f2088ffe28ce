//! Decodes and encodes the path of a request.

/// Decodes `%XX`, merges slashes and resolves `.` and `..`, as a web server does before it looks at a path.
/// Returns `None` if the path is malformed or leaves the root.
pub fn decode_path(path: &str) -> Option<String> {
    let mut parts = path.strip_prefix('/')?.split('%');
    let mut bytes = parts.next()?.as_bytes().to_vec();
    for part in parts {
        let (digits, rest) = part.split_at_checked(2).filter(|_| !part.starts_with('+'))?;
        bytes.push(u8::from_str_radix(digits, 16).ok().filter(|byte| *byte != 0)?);
        bytes.extend(rest.as_bytes());
    }
    let (text, mut names) = (String::from_utf8_lossy(&bytes), Vec::new());
    for name in text.split('/') {
        match name {
            "" | "." => {}
            ".." => drop(names.pop()?),
            _ => names.push(name),
        }
    }
    names.extend(matches!(text.rsplit('/').next(), Some("" | "." | "..")).then_some(""));
    Some(format!("/{}", names.join("/")))
}

/// Encodes the bytes that a path may not contain.
pub fn encode_path(path: &str) -> String {
    let encode = |byte: u8| {
        let is_plain = byte.is_ascii_graphic() && !b"\"#%<>?\\^`{|}".contains(&byte);
        if is_plain { char::from(byte).to_string() } else { format!("%{byte:02X}") }
    };
    path.bytes().map(encode).collect()
}
