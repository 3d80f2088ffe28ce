//! Converts the output of tools such as `kubectl cluster-info dump` into plain YAML or JSON documents.

/// Source: kubernetes/kubectl:pkg/cmd/clusterinfo/clusterinfo_dump.go.
const LOG_START: &str = "==== START logs for ";
const LOG_END: &str = "==== END logs for ";
const CLOSING_LINE: &str = "Cluster info dumped to ";
/// The mask that replaces addresses and passwords in a support bundle. If it is unquoted, YAML parses it as
/// an alias.
const MASK: &str = "***HIDDEN***";

/// Removes the container logs of `kubectl cluster-info dump`, separates YAML lists that were appended to one
/// file, and makes masked values parsable. Returns `None` if the text needs no changes.
pub(super) fn extract_documents(text: &str) -> Option<String> {
    let signs = [LOG_START, CLOSING_LINE, MASK, "\"\"\napiVersion:", "\"\"\r\napiVersion:"];
    if !signs.iter().any(|part| text.contains(part)) {
        return None;
    }
    let (mut documents, mut is_log, mut has_version) = (String::new(), false, false);
    for (number, line) in text.split_inclusive('\n').enumerate() {
        if is_log || line.starts_with(LOG_START) || line.starts_with(CLOSING_LINE) {
            // The end marker may be in the middle of a line, because a log need not end with a newline. Write
            // an empty line to preserve later line numbers.
            is_log = (is_log || line.starts_with(LOG_START)) && !line.contains(LOG_END);
            documents.push('\n');
            continue;
        }
        if line.starts_with("---") {
            has_version = false;
        } else if line.starts_with("apiVersion:") && std::mem::replace(&mut has_version, true) {
            documents.push_str("---\n");
        }
        // Masked keys must remain unique, and masked values must remain equal to their copies in other
        // objects.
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
    // kubectl writes an end marker after every log, so a missing one means that the dump is truncated. Return
    // `None`, so that the parser reports an error at the first log.
    (!is_log).then_some(documents)
}
