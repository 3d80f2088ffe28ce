//! The nginx image's default configuration, and the templates that its entrypoint renders.

use prova_shell::files::{Content, FileError, Inode};
use prova_shell::{Files, ProgramCall, Volume};

use crate::api::Container;

/// The directories in which a volume mount affects the files that nginx reads or writes.
const DIRECTORIES: [&str; 3] = ["/etc/nginx/", "/var/log/nginx/", "/docker-entrypoint.d/"];
const TEMPLATE_DIRECTORY: &str = "/etc/nginx/templates";
/// The files that a configuration may include, and whose directives do not affect the simulation.
pub(super) const HARMLESS_FILES: [&str; 5] =
    ["fastcgi.conf", "fastcgi_params", "mime.types", "scgi_params", "uwsgi_params"];
pub(super) const TEMPORARY_PATHS: [(&str, &str); 5] = [
    ("client_body_temp_path", "client_temp"),
    ("proxy_temp_path", "proxy_temp"),
    ("fastcgi_temp_path", "fastcgi_temp"),
    ("uwsgi_temp_path", "uwsgi_temp"),
    ("scgi_temp_path", "scgi_temp"),
];

/// Whether the manifest may override part of the nginx configuration, or mounts a volume for the logs.
pub(crate) fn is_customized(container: &Container) -> bool {
    let mut mounts = container
        .volume_mounts
        .iter()
        .map(|mount| format!("{}/", mount.mount_path.trim_end_matches('/')));
    mounts.any(|mount| {
        DIRECTORIES.iter().any(|path| path.starts_with(&mount) || mount.starts_with(path))
    }) || container.command.iter().chain(&container.args).any(|word| word == "-c")
}

/// Adds the image's default configuration to `root`. Simplified: its two files contain only the directives
/// that affect the simulation.
pub(crate) fn add_to(root: &mut Volume, image: &str, mtime: i64) {
    let is_unprivileged = image.contains("unprivileged");
    let (port, pid, mode) =
        if is_unprivileged { (8080, "/tmp", 0o777) } else { (80, "/var/run", 0o755) };
    let moved = TEMPORARY_PATHS.iter().filter(|_| is_unprivileged);
    let moved: String =
        moved.map(|(directive, name)| format!("    {directive} /tmp/{name};\n")).collect();
    let main = format!(
        "worker_processes  auto;\n\nerror_log  /var/log/nginx/error.log notice;\npid        {pid}/nginx.pid;\n\n\
         events {{\n    worker_connections  1024;\n}}\n\nhttp {{\n{moved}    include       /etc/nginx/mime.types;\n    \
         log_format  main  '$remote_addr \"$request\" $status';\n    access_log  /var/log/nginx/access.log  main;\n    \
         default_type  application/octet-stream;\n    sendfile  on;\n    keepalive_timeout  65;\n\n    include /etc/nginx/conf.d/*.conf;\n}}\n"
    );
    let default = format!(
        "server {{\n    listen       {port};\n    server_name  localhost;\n\n    location / {{\n        \
         root   /usr/share/nginx/html;\n        index  index.html index.htm;\n    }}\n}}\n"
    );
    let mut insert =
        |path: &str, content, mode| root.insert(path, Inode { mtime, ..Inode::new(content, mode) });
    for path in ["etc/nginx", "etc/nginx/conf.d", "var/cache/nginx", "var/log/nginx"] {
        insert(path, Content::Directory, mode);
    }
    insert("etc/nginx/modules", Content::ImageDirectory, 0o755);
    for path in ["run", "var/run"] {
        insert(path, Content::ImageDirectory, 0o755);
    }
    for (path, text) in [("etc/nginx/nginx.conf", main), ("etc/nginx/conf.d/default.conf", default)]
    {
        insert(path, Content::File(text.into_bytes().into()), mode & 0o666);
    }
    for name in HARMLESS_FILES {
        insert(&format!("etc/nginx/{name}"), Content::ImageFile, 0o644);
    }
    for name in ["access.log", "error.log"] {
        insert(&format!("var/log/nginx/{name}"), Content::ImageFile, 0o666);
    }
    for path in ["var/www", "etc/nginx/templates"] {
        root.remove(path);
    }
}

/// Renders the configuration templates as the image's entrypoint does. Returns the path of a file whose
/// effect is unknown, if there is one.
///
/// Source: nginx/docker-nginx:entrypoint/20-envsubst-on-templates.sh.
pub(super) fn run_entrypoint(
    call: &ProgramCall<'_>,
    files: &mut Files<'_>,
    now: i64,
) -> Option<String> {
    let variable = |name: &str| {
        call.env.iter().find(|(key, _)| key == name).map(|(_, value)| value.as_deref())
    };
    let setting = |name: &str| variable(&format!("NGINX_ENVSUBST_{name}")).flatten();
    if let Some(mount) =
        files.mounts.iter().find(|mount| mount.path.starts_with("/docker-entrypoint.d"))
    {
        return Some(mount.path.clone());
    }
    let directory = setting("TEMPLATE_DIR").unwrap_or(TEMPLATE_DIRECTORY);
    let output = setting("OUTPUT_DIR").unwrap_or("/etc/nginx/conf.d");
    let names = match files.list(directory) {
        Ok(_) if setting("FILTER").is_some() => return Some(directory.to_owned()),
        Err(FileError::Unknown) => return Some(directory.to_owned()),
        names => names.ok()?,
    };
    for name in names {
        let Some(target) = name.strip_suffix(setting("TEMPLATE_SUFFIX").unwrap_or(".template"))
        else {
            continue;
        };
        let path = format!("{directory}/{name}");
        let bytes = files.read(&path).ok();
        let Some(text) =
            bytes.and_then(|bytes| substitute(&String::from_utf8_lossy(&bytes), &variable))
        else {
            return Some(path);
        };
        // The real entrypoint skips the templates and continues if the output directory is not writable.
        files.write(&format!("{output}/{target}"), text.as_bytes(), now).ok()?;
    }
    None
}

/// Expands `$NAME` and `${NAME}` for each name that `variable` defines. Returns `None` if a value is unknown.
fn substitute<'v>(
    text: &str,
    variable: &dyn Fn(&str) -> Option<Option<&'v str>>,
) -> Option<String> {
    let mut parts = text.split('$');
    let mut result = parts.next().unwrap_or_default().to_owned();
    for part in parts {
        let end = part.find(|ch| !prova_shell::grammar::is_name_char(ch)).unwrap_or(part.len());
        let (name, rest) = part
            .strip_prefix('{')
            .and_then(|inner| inner.split_once('}'))
            .unwrap_or(part.split_at(end));
        match variable(name) {
            Some(value) => result.extend([value?, rest]),
            None => result.extend(["$", part]),
        }
        if result.len() > prova_shell::limits::MAX_FILE_BYTES {
            return None;
        }
    }
    Some(result)
}
