//! Where a known database keeps its data, and which versions can read that data. Any program whose catalogue entry
//! has `volumes` or a `data_directory` counts as a database. With `no_database`, only its need for a writable
//! directory and for memory is checked.

use crate::api::Container;
use crate::reference::tag;
use crate::version_range::database_version;
use crate::{Catalog, ProgramModel};

use super::failures::new_volume_failures::is_running_main_program;
use super::listeners::known_health_ports::setting_value;
use super::listeners::server_arguments::words_outside_script;

/// Since PostgreSQL 10, the first number alone is the major version. Before, 9.5 and 9.6 were different ones.
const FIRST_SINGLE_NUMBER_POSTGRES: u32 = 10;
/// The servers whose names the catalogue gives neither in `direct_start` nor in `data_directory`.
const OTHER_SERVERS: [&str; 3] = ["mongod", "influxd", "cassandra"];

/// The directories for a database's data, or `None` for another program. The list is empty if a setting moves the
/// data to an unknown place.
pub fn data_directories(catalog: &Catalog, container: &Container) -> Option<Vec<String>> {
    let program = catalog.mirrored(&container.image);
    let volumes = catalog.image_volumes(&container.image);
    let (setting, defaults) = match &program.data_directory {
        None if program.volumes.is_empty() => return None,
        None => {
            // These are the options of MySQL, MariaDB and MongoDB.
            let option = setting_value(container, "--datadir");
            (option.or_else(|| setting_value(container, "--dbpath")), volumes)
        }
        Some(directory) => {
            let defaults = if volumes.is_empty() { vec![directory.path.clone()] } else { volumes };
            (setting_value(container, &directory.moved_by), defaults)
        }
    };
    Some(match setting {
        Some(path) if path.starts_with('/') && !path.contains("$(") => vec![path.to_owned()],
        Some(_) => Vec::new(),
        None => defaults,
    })
}

/// Whether the rules about the versions and the sharing of a database's data apply to a container.
pub fn has_database_files(catalog: &Catalog, container: &Container) -> bool {
    let program = catalog.mirrored(&container.image);
    match &program.data_directory {
        Some(directory) => !directory.no_database,
        None => !program.volumes.is_empty(),
    }
}

/// The directory that the option `-D` or `data_directory` gives PostgreSQL, unless that is known to be `PGDATA`.
///
/// Source: docker-library/postgres:docker-entrypoint.sh runs `initdb` only for `PGDATA`.
pub fn uninitialized_data_directory<'c>(
    catalog: &Catalog,
    container: &'c Container,
) -> Option<&'c str> {
    let is_postgres = catalog.mirrored(&container.image).is(ProgramModel::PostgresSettings);
    if !is_postgres || !is_database_server(catalog, container) {
        return None;
    }
    let setting = words_outside_script(container).find_map(|word| {
        let (name, path) = word.split_once('=')?;
        name.replace('-', "_").ends_with("data_directory").then_some(path)
    });
    let path = setting.or_else(|| setting_value(container, "-D"))?;
    let directories = data_directories(catalog, container)?;
    let is_pgdata = path == "$(PGDATA)"
        || directories
            .iter()
            .any(|known| known.trim_end_matches('/') == path.trim_end_matches('/'));
    (!is_pgdata).then_some(path)
}

/// Whether a container starts a database's server, and not a client or a script.
pub fn is_database_server(catalog: &Catalog, container: &Container) -> bool {
    let program = catalog.mirrored(&container.image);
    if program.volumes.is_empty() && program.data_directory.is_none() {
        return false;
    }
    let direct = program.direct_start.iter().flat_map(|start| &start.executables);
    let mut executables = direct.chain(program.data_directory.iter().map(|dir| &dir.executable));
    // No argument equals the empty name, so that matches only the image's default command.
    is_running_main_program(container, "")
        || executables.any(|executable| is_running_main_program(container, executable))
        || OTHER_SERVERS.iter().any(|executable| is_running_main_program(container, executable))
}

/// Whether a database can be assumed to read the data that the image `writer` has left.
///
/// Source: PostgreSQL's `ValidatePgVersion` compares the major release, and nothing else.
/// Simplified: other databases are assumed to accept a later version with the same first number. Some accept more.
pub fn can_read_data_of(catalog: &Catalog, image: &str, writer: &str) -> bool {
    let (major, minor) = database_version(tag(image));
    let (old_major, old_minor) = database_version(tag(writer));
    if major != old_major || !catalog.is_same_entry(image, writer) {
        return false;
    }
    if catalog.mirrored(image).is(ProgramModel::PostgresSettings) {
        return major >= FIRST_SINGLE_NUMBER_POSTGRES || minor == old_minor;
    }
    if old_minor == u32::MAX {
        // The old tag, such as `8`, names no minor version, so a downgrade cannot be detected. The exception is
        // MySQL, whose `8` is a later release than its `8.0`.
        return minor > 0 || !catalog.mirrored(image).is(ProgramModel::Mysql);
    }
    match (patch_version(image), patch_version(writer)) {
        (Some(patch), Some(old_patch)) => (minor, patch) >= (old_minor, old_patch),
        _ => minor >= old_minor,
    }
}

/// The third number of an image's tag, such as 36 in `8.0.36-debian`.
fn patch_version(image: &str) -> Option<u32> {
    tag(image).split('-').next()?.split('.').nth(2)?.parse().ok()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn data_is_readable_within_a_major_release() {
        for (writer, image, is_readable) in [
            ("postgres:16.3", "postgres:16.4", true),
            ("postgres:16.4", "postgres:16.3", true),
            ("postgres:16", "pgvector/pgvector:pg16", true),
            ("postgres:16", "public.ecr.aws/docker/library/postgres:16", true),
            ("bitnami/postgresql:16.4.0", "bitnamilegacy/postgresql:16.4.0", true),
            ("bitnamilegacy/postgresql:16.4.0", "postgres:16.4", false),
            ("postgres:16", "postgres:17", false),
            ("postgres:16", "postgres:latest", false),
            ("postgres:9.5", "postgres:9.6", false),
            ("mysql:8.0", "mysql:8.4", true),
            ("mysql:8", "mysql:8.4", true),
            ("mysql:8.4", "mysql:8.0", false),
            ("mysql:8", "mysql:8.0", false),
            ("mongo:7", "mongo:7.0", true),
            ("mysql:8.0.28", "mysql:8.0.30", true),
            ("mysql:8.0.30-debian", "mysql:8.0.28-debian", false),
            ("mysql:8.0.30", "mysql:8.4.1", true),
        ] {
            let result = can_read_data_of(Catalog::built_in(), image, writer);
            assert_eq!(result, is_readable, "{writer} to {image}");
        }
    }
}
