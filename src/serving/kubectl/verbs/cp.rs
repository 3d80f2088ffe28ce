//! `kubectl cp`: copies files through `tar` in the container.
//!
//! Source: kubernetes/kubectl:pkg/cmd/cp/cp.go.

use prova_shell::commands::{pack_archive, unpack_archive};
use prova_shell::files::Inode;
use prova_shell::limits::MAX_BUFFER_BYTES;
use serde_json::Value;

use crate::context::{Context, unexpected_reply_error};
use crate::error::{Result, aggregate_errors, fail};
use crate::go_formatting::{non_empty_or, quote};
use crate::invocation_state_machine::{IoReply, IoRequest};
use crate::resource_discovery::resource_path;
use crate::verbs::remote_command::{RemoteCommand, Streams, check_exit_code};
use crate::verbs::{Verb, target_pod};

pub(super) const VERB: Verb = Verb {
    name: "cp",
    aliases: &[],
    usage: "[[NAMESPACE/]POD:]SOURCE [[NAMESPACE/]POD:]DESTINATION",
    summary: "Copy files and directories to and from containers",
    flags: &["c/container= no-preserve retries=int"],
    run,
};

/// A path in a container.
struct RemotePath<'a> {
    pod: Value,
    container: String,
    path: &'a str,
}

fn run(cx: &mut Context<'_>) -> Result {
    let [source, destination] = &cx.args.operands[..] else {
        return fail("source and destination are required");
    };
    let (pod, path) = match (source.split_once(':'), destination.split_once(':')) {
        (Some(remote), None) | (None, Some(remote)) => remote,
        (Some(_), Some(_)) => return fail("one of src or dest must be a local file specification"),
        (None, None) => return fail("one of src or dest must be a remote file specification"),
    };
    let (namespace, name) = pod.split_once('/').unwrap_or((cx.args.namespace(), pod));
    if namespace.is_empty() || name.is_empty() || name.contains('/') {
        return fail("filespec must match the canonical format: [[namespace/]pod:]file/path");
    } else if source.is_empty() || destination.is_empty() || source.ends_with(':') {
        return fail("filepath can not be empty");
    }
    let pod = cx.get(&resource_path("v1", "pods", namespace, name))?;
    let container = target_pod::choose_container(cx, &pod, "exec into")?;
    let remote = RemotePath { pod, container, path: non_empty_or(path, ".") };
    if source.contains(':') { remote.download(cx, destination) } else { remote.upload(cx, source) }
}

fn components(path: &str) -> Vec<&str> {
    path.split('/').filter(|part| !["", "."].contains(part)).collect()
}

impl RemotePath<'_> {
    fn exec(&self, cx: &mut Context<'_>, words: &[&str], input: &[u8]) -> Result<(i32, Vec<u8>)> {
        let command: Vec<_> = words.iter().map(|word| (*word).to_owned()).collect();
        let (pod, container) = (&self.pod, &self.container);
        RemoteCommand { pod, container, command: &command, streams: Streams::Captured(input) }
            .run(cx)
    }

    fn upload(&self, cx: &mut Context<'_>, source: &str) -> Result {
        let reply = cx.request_io(|| IoRequest::ReadTree(source.to_owned()))?;
        let IoReply::Files(files) = &*reply else { return Err(unexpected_reply_error()) };
        let (directory, name) = match self.exec(cx, &["test", "-d", self.path], &[])?.0 {
            0 => (self.path, source.trim_end_matches('/').rsplit('/').next().unwrap_or(".")),
            _ => {
                let path = self.path.trim_end_matches('/');
                path.rsplit_once('/').unwrap_or((".", path))
            }
        };
        let member = |path: &str| components(&format!("{name}/{path}")).join("/");
        let members: Vec<_> =
            files.iter().map(|(path, bytes)| (member(path), Inode::file(bytes))).collect();
        let archive = pack_archive(&members);
        // Check the size here. The pod would reject the archive too, but only after the request was recorded
        // in the session.
        if archive.len() > MAX_BUFFER_BYTES {
            let limit = MAX_BUFFER_BYTES >> 20;
            return fail(format!(
                "{source} is too large: Prova copies at most {limit} MiB at once"
            ));
        }
        let command = ["tar", "-xmf", "-", "-C", non_empty_or(directory, "/")];
        check_exit_code(self.exec(cx, &command, &archive)?.0)
    }

    fn download(&self, cx: &mut Context<'_>, destination: &str) -> Result {
        let members = cx.run_once(|cx| {
            let (code, archive) = self.exec(cx, &["tar", "cf", "-", self.path], &[])?;
            check_exit_code(code)?;
            unpack_archive(&archive).map_or(fail("tar contents corrupted"), Ok)
        })?;
        // Compute the source path as it appears in the archive. tar strips everything up to the last `..`
        // from member names.
        let source = components(self.path);
        let prefix = source.rsplit(|part| *part == "..").next().unwrap_or_default();
        aggregate_errors(cx.for_each(&members, |cx, (name, inode)| {
            let parts = components(name);
            let Some(rest) = parts.strip_prefix(prefix).filter(|rest| !rest.contains(&"..")) else {
                return fail(format!("file {} is outside target destination", quote(name)));
            };
            if inode.is_file() {
                let path = [&[destination][..], rest].concat().join("/");
                cx.request_io(|| IoRequest::WriteFile { path, bytes: inode.bytes().to_vec() })?;
            }
            Ok(())
        })?)
    }
}
