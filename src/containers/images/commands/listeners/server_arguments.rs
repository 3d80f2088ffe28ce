//! The arguments that determine a server's ports. Script text is excluded: a script's programs and their
//! arguments are found by running it.

use std::borrow::Cow;

use crate::Catalog;
use crate::api::pod::ContainerPort;
use crate::api::{Container, Pod, PodSpec, Str};
use crate::commands::{ContainerImage, dry_run};
use crate::container_index::ContainerIndex;
use crate::reference::contains_word;

/// Returns the words of a container's command line. For `sh -c SCRIPT`, returns only the words up to `sh`.
pub(crate) fn words_outside_script(container: &Container) -> impl Iterator<Item = &Str> + Clone {
    let words = container.command.iter().chain(&container.args);
    let is_shell =
        |word: &Str| contains_word("ash bash dash sh", word.rsplit('/').next().unwrap_or(word));
    let shell = words
        .clone()
        .zip(words.clone().skip(1))
        .position(|(word, next)| is_shell(word) && next.starts_with('-'));
    words.take(shell.map_or(usize::MAX, |index| index + 1))
}

/// Dry-runs the container's script, and replaces the command with that of the server that the script starts.
/// Use it for manifests that have not run; the container runtime knows the server of a running container.
pub fn with_predicted_server<'c>(
    catalog: &Catalog,
    container: &'c Container,
) -> Cow<'c, Container> {
    if words_outside_script(container).count() == container.command.len() + container.args.len() {
        return Cow::Borrowed(container);
    }
    let spec = PodSpec { containers: vec![container.clone()].into(), ..PodSpec::default() };
    let pod = Pod { spec: spec.into(), ..Pod::default() };
    let image = ContainerImage::new(catalog, &pod, ContainerIndex(0));
    let servers = image.map(dry_run::started_servers).unwrap_or_default();
    let mut commands = servers.iter().rev().filter_map(|server| server.container.as_deref());
    let mut predicted = commands.next().unwrap_or(container).clone();
    // The arguments of a server in the background may name a port too.
    predicted.args.extend(commands.flat_map(words_outside_script).cloned());
    let ports = servers.iter().filter_map(|server| server.ports.clone().flatten()).flatten();
    predicted
        .ports
        .extend(ports.map(|port| ContainerPort { container_port: port, ..Default::default() }));
    Cow::Owned(predicted)
}
