//! Turns the text that tools write into plain YAML or JSON documents.

/// Source: kubernetes/kubectl:pkg/cmd/clusterinfo/clusterinfo_dump.go.
const LOG_START: &str = "==== START logs for ";
const LOG_END: &str = "==== END logs for ";
const CLOSING_LINE: &str = "Cluster info dumped to ";

/// Removes the container logs of `kubectl cluster-info dump`, and separates YAML lists that were appended to
/// one file. Returns `None` if the text needs neither.
pub(super) fn extract_documents(text: &str) -> Option<String> {
    let appended = ["\"\"\napiVersion:", "\"\"\r\napiVersion:"];
    if !text.contains(LOG_START)
        && !text.contains(CLOSING_LINE)
        && !appended.iter().any(|part| text.contains(part))
    {
        return None;
    }
    let (mut documents, mut is_log, mut has_version) = (String::new(), false, false);
    for line in text.split_inclusive('\n') {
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
        documents.push_str(line);
    }
    // kubectl ends every log, so the dump is cut off. The parser then reports the first log.
    (!is_log).then_some(documents)
}
