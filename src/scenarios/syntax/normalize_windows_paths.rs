//! Normalizes Windows paths to use `/` as the separator.

/// Converts backslashes on Windows only; elsewhere they are ordinary file name characters.
pub fn normalize_path(name: &str) -> String {
    if cfg!(windows) { to_forward_slashes(name) } else { name.to_owned() }
}

/// Converts backslashes to `/` and removes the Windows verbatim prefix, which does not allow `/`.
pub fn to_forward_slashes(name: &str) -> String {
    let name = name.replace('\\', "/");
    match name.strip_prefix("//?/") {
        Some(rest) if has_drive(rest) => rest.to_owned(),
        Some(rest) => {
            rest.strip_prefix("UNC/").map_or_else(|| name.clone(), |share| format!("//{share}"))
        }
        None => name,
    }
}

/// Returns whether a path is absolute, meaning that it starts with `/` or a drive such as `C:/`.
pub fn is_absolute(name: &str) -> bool {
    name.starts_with('/') || has_drive(name)
}

fn has_drive(name: &str) -> bool {
    matches!(name.as_bytes(), [ch, b':', b'/', ..] if ch.is_ascii_alphabetic())
}

#[cfg(test)]
mod tests {
    use super::super::source::resolve_relative_path;
    use super::*;

    #[test]
    fn manifests_resolve_relative_to_windows_paths() {
        for (scenario, relative, expected) in [
            (r"dersler\shop.ron", "web.yaml", "dersler/web.yaml"),
            (r"dersler\1\shop.ron", r"..\m\web.yaml", "dersler/m/web.yaml"),
            (r".\shop.ron", "../web.yaml", "./../web.yaml"),
            (r"C:\dersler\shop.ron", "../web.yaml", "C:/web.yaml"),
            (r"C:\shop.ron", "../web.yaml", "C:/../web.yaml"),
            (r"dersler\shop.ron", r"D:\web.yaml", "D:/web.yaml"),
            (r"\\okul\ders\shop.ron", "web.yaml", "//okul/ders/web.yaml"),
            (r"\\?\C:\ders\shop.ron", "web.yaml", "C:/ders/web.yaml"),
            (r"\\?\UNC\okul\ders\shop.ron", "web.yaml", "//okul/ders/web.yaml"),
        ] {
            assert_eq!(
                resolve_relative_path(&to_forward_slashes(scenario), &to_forward_slashes(relative)),
                expected
            );
        }
    }

    #[test]
    fn backslash_is_a_path_separator_only_on_windows() {
        assert_eq!(normalize_path(r"a\b.ron"), if cfg!(windows) { "a/b.ron" } else { r"a\b.ron" });
    }
}
