//! File names of Windows in a scenario's terms, where `/` is the only separator.

/// The name with `/` between its folders. Windows reads both separators; elsewhere a backslash is
/// part of a name.
#[must_use]
pub fn portable(name: &str) -> String {
    if cfg!(windows) { with_slashes(name) } else { name.to_owned() }
}

/// A name of Windows with `/` between its folders. The verbatim prefix goes, because no `/` may
/// follow it.
#[must_use]
pub fn with_slashes(name: &str) -> String {
    let name = name.replace('\\', "/");
    match name.strip_prefix("//?/") {
        Some(rest) if has_drive(rest) => rest.to_owned(),
        Some(rest) => {
            rest.strip_prefix("UNC/").map_or_else(|| name.clone(), |it| format!("//{it}"))
        }
        None => name,
    }
}

/// Whether a name starts at a root: `/` or a drive such as `C:/`.
pub fn is_absolute(name: &str) -> bool {
    name.starts_with('/') || has_drive(name)
}

fn has_drive(name: &str) -> bool {
    matches!(name.as_bytes(), [letter, b':', b'/', ..] if letter.is_ascii_alphabetic())
}

#[cfg(test)]
mod tests {
    use super::super::source::join;
    use super::*;

    #[test]
    fn manifests_are_found_beside_a_scenario_with_a_name_of_windows() {
        for (scenario, mentioned, found) in [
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
            assert_eq!(join(&with_slashes(scenario), &with_slashes(mentioned)), found);
        }
    }

    #[test]
    fn a_backslash_separates_on_windows_only() {
        assert_eq!(portable(r"a\b.ron"), if cfg!(windows) { "a/b.ron" } else { r"a\b.ron" });
    }
}
