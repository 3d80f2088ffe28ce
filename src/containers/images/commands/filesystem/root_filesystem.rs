//! The files and directories that an image is known to have.

use prova_shell::Volume;
use prova_shell::files::{Content, Inode};

use crate::catalog_rule_types::BaseImage;
use crate::models::nginx::image_files;
use crate::reference::contains_word;
use crate::servers::document_root;

use super::container_filesystem::{ContainerFs, ROOT_DIRS};

/// Source: buildroot/buildroot:system/skeleton/etc/passwd, which docker-library/busybox copies.
const BUSYBOX_USERS: &str = "root:x:0:0:root:/root:/bin/sh\ndaemon:x:1:1:daemon:/usr/sbin:/bin/false\n\
    bin:x:2:2:bin:/bin:/bin/false\nsys:x:3:3:sys:/dev:/bin/false\nsync:x:4:100:sync:/bin:/bin/sync\n\
    mail:x:8:8:mail:/var/spool/mail:/bin/false\nwww-data:x:33:33:www-data:/var/www:/bin/false\n\
    operator:x:37:37:Operator:/var:/bin/false\nnobody:x:65534:65534:nobody:/home:/bin/false\n";

/// Whether an entry of `in_image`, which is a path prefix, is the whole path of a configuration file.
fn is_configuration_file(prefix: &str) -> bool {
    prefix.rsplit_once('.').is_some_and(|(_, extension)| {
        contains_word("cfg cnf conf ini json properties toml xml yaml yml", extension)
    })
}

impl ContainerFs<'_> {
    /// Whether the catalogue entry or the model of the image has a regular file at `path`.
    pub(super) fn is_image_file(&self, path: &str) -> bool {
        let program = self.program_or_mirror();
        let name_in = |directory: &str| path.strip_prefix(directory.trim_end_matches('/'));
        let is_read = program.reads.as_ref().is_some_and(|reads| {
            reads.in_image.iter().any(|prefix| {
                path == prefix && is_configuration_file(prefix)
                    || path == reads.default && path.starts_with(prefix.as_str())
            })
        });
        let is_configuration = program.configuration.as_ref().is_some_and(|config| {
            let name = name_in(&config.directory).and_then(|name| name.strip_prefix('/'));
            name.is_some_and(|name| name == config.file || name == config.includes)
        });
        let is_page = program.pages.as_ref().is_some_and(|pages| {
            let name = name_in(&pages.root).filter(|name| name.contains('.'));
            name.is_some_and(|name| pages.paths.iter().any(|page| page == name))
                && pages.versions.matches_image(&self.container.image)
        });
        // This runs for every mount of every container, and building the root file system is expensive. It has
        // no file in an unknown image, and none where nearly every pod mounts its service account.
        let may_be_in_root = !path.starts_with("/var/run/secrets/")
            && (self.image_contents().is_some()
                || self.is_nginx()
                || document_root(self.catalog, &self.container.image).is_some());
        is_read
            || is_configuration
            || is_page
            || program.files.iter().any(|file| file == path)
            || contains_word("/bin/sh /etc/group /etc/passwd", path) && self.has_known_contents()
            || may_be_in_root
                && self.root_volume(0).get(path).is_ok_and(|inode| !inode.is_directory())
    }

    /// Builds the root file system as it is when the container starts. If the image is unknown, its file
    /// permissions are unknown too, so every user is given write access.
    pub(super) fn root_volume(&self, mtime: i64) -> Volume {
        let image = self.image_contents();
        let inode = |content, mode| Inode { mtime, ..Inode::new(content, mode) };
        let directory = |path: &str| {
            let is_empty = self.has_known_contents()
                && contains_word("/ boot media mnt srv tmp", path)
                || self.has_no_variables() && contains_word("home opt root", path);
            let mode = match path {
                "tmp" | "var/tmp" => 0o1777,
                _ if image.is_none() => 0o777,
                "root" => 0o700,
                _ => 0o755,
            };
            let is_empty = is_empty || path.ends_with("tmp");
            inode(if is_empty { Content::Directory } else { Content::ImageDirectory }, mode)
        };
        let mut root = Volume::new(directory("/"));
        let is_busybox = image.is_some_and(|image| image.base == BaseImage::Busybox);
        let standard = if is_busybox {
            "bin dev etc home lib lib64 proc root sys tmp usr var"
        } else {
            ROOT_DIRS
        };
        for path in standard.split(' ').chain(["usr/bin", "var/tmp"]) {
            root.insert(path, directory(path));
        }
        for path in image.into_iter().flat_map(|image| &image.top_level) {
            let content =
                if path.ends_with(".sh") { Content::ImageFile } else { Content::ImageDirectory };
            root.insert(path, inode(content, 0o777));
        }
        if is_busybox {
            root.insert("etc", inode(Content::Directory, 0o755));
            root.insert("var", inode(Content::Directory, 0o755));
            for path in ["etc/network", "var/spool", "var/www"] {
                root.insert(path, directory(path));
            }
            root.insert("etc/passwd", Inode { mtime, ..Inode::file(BUSYBOX_USERS.as_bytes()) });
            for name in ["group", "localtime", "mtab", "nsswitch.conf", "shadow"] {
                root.insert(&format!("etc/{name}"), inode(Content::ImageFile, 0o644));
            }
        } else {
            for path in ["usr/local", "usr/local/bin", "usr/share", "var/lib", "var/log"] {
                root.insert(path, directory(path));
            }
        }
        if self.is_nginx() {
            image_files::add_to(&mut root, &self.container.image, mtime);
        }
        if let Some(path) = self.working_dir().filter(|path| root.get(path).is_err()) {
            let is_new = self.has_file(&path) == Some(false);
            root.insert(&path, if is_new { directory("/") } else { directory(&path) });
        }
        if let Some((path, index)) = document_root(self.catalog, &self.container.image) {
            root.insert(path, directory(path));
            self.add_pages(&mut root, path, index, mtime);
        }
        root
    }

    /// Populates a web server's document root. If the catalogue lists the image's pages, the directory
    /// contains only those files.
    fn add_pages(&self, root: &mut Volume, path: &str, index: Option<&str>, mtime: i64) {
        let mut insert =
            |name: &str, inode| root.insert(&format!("{path}{name}"), Inode { mtime, ..inode });
        let pages = self.program_or_mirror().pages.as_ref();
        if let Some(pages) = pages.filter(|pages| {
            self.has_known_contents() && pages.versions.matches_image(&self.container.image)
        }) {
            insert("", Inode::new(Content::Directory, 0o755));
            for name in pages.paths.iter().filter(|name| name.contains('.')) {
                insert(name, Inode::new(Content::ImageFile, 0o644));
            }
        }
        if let Some(index) = index {
            insert("/index.html", Inode::file(index.as_bytes()));
        }
    }
}
