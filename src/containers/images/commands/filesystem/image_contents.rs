//! The executables and files of the base images.
//!
//! Source: the Dockerfiles of the official images (github.com/docker-library, github.com/nginx),
//! busybox.net/downloads/BusyBox.html, and the lists of Debian's essential packages
//! (packages.debian.org).

use std::collections::BTreeSet;
use std::sync::LazyLock;

use crate::catalog_rule_types::{BaseImage, ImageContents};
use crate::commands::command_duration_models::contains_word;

/// The entry point of official images.
pub(crate) const ENTRYPOINT_SCRIPT: &str = "docker-entrypoint.sh";

/// Programs that an image's packages may or may not have installed.
const OPTIONAL_PROGRAMS: &str = "c_rehash curl file gosu gpg gpgv less openssl pgrep pkill ps setpriv su-exec tini top \
    update-ca-certificates xz zstd";
/// Programs that buildpack-deps adds to Debian.
/// Source: github.com/docker-library/buildpack-deps.
const BUILD_TOOLS: &str = "aclocal addr2line ar as autoconf autoheader autom4te automake autoreconf bunzip2 bzcat \
    bzip2 c++ c89 c99 c_rehash cc compare composite convert cpp curl curl-config dpkg-buildpackage \
    dpkg-source file free g++ gcc gencat git gpg gpgv hg identify import ld libtool libtoolize m4 \
    magick make mariadb_config mogrify montage mysql_config nm objcopy objdump openssl patch \
    pg_config pgrep pkg-config pkgconf pkill ps python python3 ranlib readelf scp sftp size skill \
    sqlite3 ssh ssh-add ssh-agent ssh-copy-id ssh-keygen ssh-keyscan strings strip svn svnadmin \
    sysctl tload top unxz unzip update-ca-certificates uptime vmstat w watch wget xml2-config \
    xmlcatalog xmllint xslt-config xz xzcat";

/// BusyBox applets.
const BUSYBOX: &str = "\
    [ [[ acpid add-shell addgroup adduser adjtimex ar arch arp arping ascii ash awk base64 \
    basename bc beep blkdiscard blkid blockdev bootchartd brctl bunzip2 bzcat bzip2 cal cat \
    chat chattr chgrp chmod chown chpasswd chpst chroot chrt chvt cksum clear cmp comm conspy \
    cp cpio crc32 crond crontab cryptpw cttyhack cut date dc dd deallocvt delgroup deluser \
    depmod devmem df dhcprelay diff dirname dmesg dnsd dnsdomainname dos2unix du dumpkmap \
    dumpleases echo ed egrep eject env envdir envuidgid ether-wake expand expr factor \
    fakeidentd fallocate false fatattr fbset fbsplash fdflush fdformat fdisk fgconsole fgrep \
    find findfs flock fold free freeramdisk fsck fsck.minix fsfreeze fstrim fsync ftpd ftpget \
    ftpput fuser getconf getopt getty grep groups gunzip gzip halt hd hdparm head hexdump \
    hexedit hostid hostname httpd hwclock i2cdetect i2cdump i2cget i2cset i2ctransfer id \
    ifconfig ifdown ifenslave ifplugd ifup inetd init inotifyd insmod install ionice iostat ip \
    ipaddr ipcalc ipcrm ipcs iplink ipneigh iproute iprule iptunnel kbd_mode kill killall \
    killall5 klogd last less link linux32 linux64 linuxrc ln loadfont loadkmap logger login \
    logname logread losetup lpd lpq lpr ls lsattr lsmod lsof lspci lsscsi lsusb lzcat lzma lzop \
    makedevs makemime man md5sum mdev mesg microcom mim minips mkdir mkdosfs mke2fs mkfifo \
    mkfs.ext2 mkfs.minix mkfs.vfat mknod mkpasswd mkswap mktemp modinfo modprobe more mount \
    mountpoint mpstat mt mv nameif nanddump nandwrite nbd-client nc netstat nice nl nmeter \
    nohup nologin nproc nsenter nslookup ntpd nuke od openvt partprobe paste patch pgrep pidof \
    ping ping6 pipe_progress pivot_root pkill pmap popmaildir poweroff powertop printenv printf \
    ps pscan pstree pwd pwdx raidautorun rdate readahead readlink readprofile realpath reboot \
    reformime remove-shell renice reset resize resume rev rm rmdir rmmod route rpm rpm2cpio \
    rtcwake run-init run-parts runlevel runsv runsvdir rx script scriptreplay sed sendmail seq \
    setarch setfattr setfont setkeycodes setlogcons setpriv setserial setsid setuidgid sh \
    sha1sum sha256sum sha3sum sha512sum showkey shred shuf slattach sleep softlimit sort split \
    ssl_client start-stop-daemon stat strings stty sulogin sum sv svc svlogd svok swapoff \
    swapon switch_root sync sysctl syslogd tac tail tar taskset tcpsvd tee telnet telnetd test \
    tftp tftpd time timeout top touch tr traceroute traceroute6 tree true truncate ts tty \
    ttysize tunctl tune2fs ubiattach ubidetach ubimkvol ubirename ubirmvol ubirsvol \
    ubiupdatevol udhcpc udhcpd udpsvd uevent umount uname uncompress unexpand uniq unix2dos \
    unlink unlzma unlzop unshare unxz unzip uptime users usleep uudecode uuencode vconfig vi \
    vlock volname w wall watch watchdog wc wget which who whoami xargs xxd xz xzcat yes zcat \
    zcip";
/// BusyBox applets that Alpine omits or packages separately.
const NOT_IN_ALPINE: &str = "bootchartd chat chpst dhcprelay dnsd envuidgid fakeidentd ftpd ftpget ftpput httpd \
    inetd lpd lpq lpr man popmaildir reformime runsv runsvdir rx setuidgid sv svlogd svok tcpsvd \
    telnet telnetd tftp tftpd udhcpd udpsvd";
/// Programs that Alpine adds to BusyBox.
const ALPINE: &str =
    "apk getconf getent iconv ldconfig ldd scanelf ssl_client update-ca-certificates";

/// Programs in a minimal Debian image.
const DEBIAN: &str = "\
    [ add-shell addpart agetty apt apt-cache apt-cdrom apt-config apt-get apt-key apt-mark arch \
    awk b2sum base32 base64 basename basenc bash bashbug blkdiscard blkid blkzone blockdev \
    captoinfo cat chage chcon chcpu chfn chgpasswd chgrp chmem chmod choom chown chpasswd \
    chroot chrt chsh cksum clear clear_console cmp comm cp cpgr cppw csplit ctrlaltdel cut dash \
    date dd deb-systemd-helper deb-systemd-invoke debconf debconf-apt-progress \
    debconf-communicate debconf-copydb debconf-escape debconf-set-selections debconf-show \
    delpart df diff diff3 dir dircolors dirname dmesg dnsdomainname domainname dpkg dpkg-deb \
    dpkg-divert dpkg-maintscript-helper dpkg-preconfigure dpkg-query dpkg-realpath \
    dpkg-reconfigure dpkg-split dpkg-statoverride dpkg-trigger du echo egrep env expand expiry \
    expr factor faillog fallocate false fgrep find findfs findmnt flock fmt fold fsck \
    fsck.cramfs fsck.minix fsfreeze fstab-decode fstrim getconf getent getopt getty gpasswd \
    grep groupadd groupdel groupmems groupmod groups grpck grpconv grpunconv gunzip gzexe gzip \
    hardlink head hostid hostname i386 iconv iconvconfig id infocmp infotocap install \
    installkernel invoke-rc.d ionice ipcmk ipcrm ipcs ischroot isosize join killall5 last lastb \
    lastlog ld.so ldattach ldconfig ldd link linux32 linux64 ln locale localedef logger login \
    logname losetup ls lsblk lscpu lsipc lslocks lslogins lsmem lsns mawk mcookie md5sum mesg \
    mkdir mkfifo mkfs mkfs.bfs mkfs.cramfs mkfs.minix mknod mkswap mktemp more mount mountpoint \
    mv namei newgrp nice nisdomainname nl nohup nologin nproc nsenter numfmt od partx passwd \
    paste pathchk perl pidof pinky pivot_root pldd pr printenv printf prlimit ptx pwck pwconv \
    pwd pwunconv rbash readlink readprofile realpath remove-shell rename.ul renice reset \
    resizepart rev rgrep rm rmdir rmt-tar rtcwake run-parts runcon runuser savelog script \
    scriptlive scriptreplay sdiff sed seq service setarch setpriv setsid setterm sg sh sha1sum \
    sha224sum sha256sum sha384sum sha512sum shadowconfig shred shuf sleep sort split \
    start-stop-daemon stat stdbuf stty su sulogin sum swaplabel swapoff swapon switch_root sync \
    tabs tac tail tar tarcat taskset tee tempfile test tic timeout toe touch tput tr true \
    truncate tset tsort tty tzselect uclampset umount uname uncompress unexpand uniq unlink \
    unshare update-alternatives update-passwd update-rc.d update-shells useradd userdel usermod \
    users utmpdump vdir vigr vipw wall wc wdctl whereis which who whoami wipefs x86_64 xargs \
    yes ypdomainname zcat zcmp zdiff zdump zegrep zfgrep zforce zgrep zic zless zmore znew \
    zramctl";

/// The contents of `/etc` in images based on Alpine, BusyBox or plain Debian.
const ETC_ENTRIES: &str = "\
    .pwd.lock adduser.conf alpine-release alternatives apk apt bash.bashrc bindresvport.blacklist \
    busybox-paths.d ca-certificates ca-certificates.conf conf.d cron.d cron.daily crontabs \
    debconf.conf debian_version default deluser.conf dpkg e2scrub.conf environment fstab gai.conf \
    group group- gshadow gshadow- gss host.conf hostname hosts init.d inittab issue issue.net \
    kernel ld.so.cache ld.so.conf ld.so.conf.d legal libaudit.conf localtime login.defs \
    logrotate.d lsb-release machine-id mailcap mime.types mke2fs.conf modprobe.d modules \
    modules-load.d motd mtab network networks nginx nsswitch.conf opt os-release pam.conf pam.d \
    passwd passwd- perl periodic postgresql postgresql-common profile profile.d protocols rc0.d \
    rc1.d rc2.d rc3.d rc4.d rc5.d rc6.d rcS.d resolv.conf rmt rpc secfixes.d securetty security \
    selinux services shadow shadow- shells skel ssl ssl1.1 subgid subuid sudoers sysctl.conf \
    sysctl.d systemd terminfo timezone ucf.conf udhcpc udhcpd.conf update-motd.d xattr.conf";

/// The directories in which base images install the standard utilities.
const UTILITY_DIRECTORIES: &str = "/bin /busybox /sbin /usr/bin /usr/sbin";
/// Utilities that are often installed outside the standard directories, and whose names are not used by
/// applications.
const RELOCATED_UTILITIES: &str = "ash bash dash false perl sh sleep true wget";

/// Whether a path such as `/app/sync` is an image's own program that only shares its name with a standard
/// utility.
pub(crate) fn is_named_like_utility(path: &str) -> bool {
    path.rsplit_once('/').is_some_and(|(directory, name)| {
        !UTILITY_DIRECTORIES.split(' ').any(|standard| standard == directory)
            && ImageContents::is_standard_utility(name)
            && !contains_word(RELOCATED_UTILITIES, name)
    })
}

/// A script looks up every command that it starts, and a search of the list would be half the cost of a request loop.
fn is_busybox_command(program: &str) -> bool {
    static COMMANDS: LazyLock<BTreeSet<&str>> =
        LazyLock::new(|| BUSYBOX.split_ascii_whitespace().collect());
    COMMANDS.contains(program)
}

impl ImageContents {
    pub(crate) fn is_standard_utility(program: &str) -> bool {
        program == "bash" || is_busybox_command(program) || contains_word(DEBIAN, program)
    }

    /// Whether `/etc/<name>` can exist, if known.
    pub(crate) fn has_etc_entry(&self, name: &str) -> Option<bool> {
        let is_plain = self.base != BaseImage::BuildpackDeps;
        is_plain.then(|| name.is_empty() || contains_word(ETC_ENTRIES, name))
    }

    /// Whether the image contains a program, if known.
    pub(crate) fn has_executable(&self, tag: &str, program: &str) -> Option<bool> {
        // Strip the version suffix from names such as `python3.12` and `pip3`.
        let unversioned = program.trim_end_matches(|ch: char| ch.is_ascii_digit() || ch == '.');
        if self.executables.contains_name(program)
            || self.executables.contains_name(unversioned)
            || program == ENTRYPOINT_SCRIPT
        {
            return Some(true);
        }
        let base = match self.base {
            _ if tag.contains("alpine") => BaseImage::Alpine,
            BaseImage::BuildpackDeps if tag.contains("slim") => BaseImage::Debian,
            base @ (BaseImage::Busybox
            | BaseImage::Alpine
            | BaseImage::Debian
            | BaseImage::BuildpackDeps) => base,
        };
        let in_alpine = || {
            contains_word(ALPINE, program)
                || is_busybox_command(program) && !contains_word(NOT_IN_ALPINE, program)
        };
        let is_listed = match base {
            BaseImage::Busybox => program == "busybox" || is_busybox_command(program),
            BaseImage::Alpine => program == "busybox" || in_alpine(),
            BaseImage::Debian => contains_word(DEBIAN, program),
            BaseImage::BuildpackDeps => {
                contains_word(DEBIAN, program) || contains_word(BUILD_TOOLS, program)
            }
        };
        // If the image adds its own executables to the base image, it may also contain the programs in
        // `OPTIONAL_PROGRAMS`.
        (is_listed || self.executables.is_empty() || !contains_word(OPTIONAL_PROGRAMS, program))
            .then_some(is_listed)
    }
}
