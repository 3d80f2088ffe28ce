//! Turns the text that tools write into plain YAML or JSON documents.

/// Source: kubernetes/kubectl:pkg/cmd/clusterinfo/clusterinfo_dump.go.
const LOG_START: &str = "==== START logs for ";
const LOG_END: &str = "==== END logs for ";
const CLOSING_LINE: &str = "Cluster info dumped to ";
/// What a support bundle has in place of an address or a password. Unquoted, YAML would read it as an alias.
const MASK: &str = "***HIDDEN***";

/// Removes the container logs of `kubectl cluster-info dump`, separates YAML lists that were appended to one
/// file, and makes masked values parsable. Returns `None` if the text needs none of this.
pub(super) fn extract_documents(text: &str) -> Option<String> {
    let signs = [LOG_START, CLOSING_LINE, MASK, "\"\"\napiVersion:", "\"\"\r\napiVersion:"];
    if !signs.iter().any(|part| text.contains(part)) {
        return None;
    }
    let (mut documents, mut is_log, mut has_version) = (String::new(), false, false);
    for (number, line) in text.split_inclusive('\n').enumerate() {
        if is_log || line.starts_with(LOG_START) || line.starts_with(CLOSING_LINE) {
            // A log need not end with a line break. The empty line keeps the numbers of later lines.
            is_log = (is_log || line.starts_with(LOG_START)) && !line.contains(LOG_END);
            documents.push('\n');
            continue;
        }
        if line.starts_with("---") {
            has_version = false;
        } else if line.starts_with("apiVersion:") && std::mem::replace(&mut has_version, true) {
            documents.push_str("---\n");
        }
        // Masked keys must stay distinct, and masked values equal to their copies in other objects.
        let key = line.split_once(": ").map(|(key, _)| key).or(line.trim_end().strip_suffix(':'));
        let is_key =
            key.is_some_and(|key| key.trim_start().split(' ').all(|word| word.contains(MASK)));
        documents.push_str(
            &line.replace(
                MASK,
                &if is_key { format!("hidden{number}") } else { "hidden".to_owned() },
            ),
        );
    }
    // kubectl ends every log, so the dump is cut off. The parser then reports the first log.
    (!is_log).then_some(documents)
}
