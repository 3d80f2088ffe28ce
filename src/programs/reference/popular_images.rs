//! Recognizes references to popular images that cannot exist: misspelled names and invented tags.
//!
//! Simplified: any plausible version is assumed to exist, such as `nginx:1.91`, and so is any combination of
//! known variants.

use super::{
    ACCESS_DENIED, DOCKER_HUB_HOSTS, MIN_TYPO_LENGTH, OFFICIAL_IMAGES, contains_word, is_typo_of,
    split_reference,
};

/// The name, the newest known major version, and the variants that only this image has.
/// Source: github.com/docker-library/official-images:library.
const POPULAR_IMAGES: [(&str, u32, &str); 20] = [
    ("alpine", 3, "edge"),
    ("busybox", 1, "buildroot glibc musl uclibc unstable"),
    ("caddy", 2, "builder"),
    ("debian", 13, "backports buggy experimental oldoldstable oldstable sid testing unstable"),
    ("golang", 1, "cross tip"),
    ("haproxy", 3, "dev"),
    ("httpd", 2, ""),
    ("mariadb", 12, "ubi"),
    ("memcached", 1, ""),
    ("mongo", 8, "unstable"),
    ("mysql", 9, "innovation oracle oraclelinux"),
    ("nginx", 1, "mainline otel perl"),
    (
        "node",
        25,
        "argon boron carbon chakracore current dubnium erbium fermium gallium hydrogen iron jod krypton \
         lithium",
    ),
    ("perl", 5, "devel threaded"),
    ("php", 8, "apache cli fpm zts"),
    ("postgres", 18, ""),
    ("python", 3, ""),
    ("rabbitmq", 4, "management"),
    ("redis", 8, "bit m"),
    ("ubuntu", 26, "devel rolling"),
];

/// Release channels and base images, without their numbers.
/// Source: github.com/docker-library/official-images:library; the code names of Debian and Ubuntu.
const COMMON_VARIANTS: &str = "a alpha alpine b beta debian latest lts ltsc nanoserver onbuild rc slim \
    stable ubuntu windowsservercore \
    squeeze wheezy jessie stretch buster bullseye bookworm trixie forky duke \
    precise trusty utopic vivid wily xenial yakkety zesty artful bionic cosmic disco eoan focal groovy \
    hirsute impish jammy kinetic lunar mantic noble oracular plucky questing resolute stonking";

/// A tag that a tutorial uses because it does not exist.
/// Source: kubernetes.io/docs/tutorials/kubernetes-basics/update/update-intro.
const MISSING_TUTORIAL_IMAGE: &str = "gcr.io/google-samples/kubernetes-bootcamp:v10";

/// How many major versions may have been released after the newest known one.
const FUTURE_MAJOR_VERSIONS: u32 = 10;
/// A project may switch to calendar versions, with two digits of the year or four: `mysql:26.7` followed 9.7.
/// Source: github.com/docker-library/official-images:library/mysql.
const CALENDAR_YEARS: std::ops::RangeInclusive<u32> = 2025..=2036;
/// Snapshots are tagged with their date, such as `alpine:20250108`.
const SNAPSHOT_DATES: std::ops::Range<u32> = 20_130_101..20_500_101;

/// Returns containerd's error message if the reference is a mistake for a popular image.
#[doc(hidden)]
pub fn nonexistent_image_error(image: &str) -> Option<String> {
    if image == MISSING_TUTORIAL_IMAGE {
        return Some(format!("{image}: not found"));
    }
    let (host, repository, tag) = split_reference(image);
    if repository.contains('/') || !DOCKER_HUB_HOSTS.contains(&host) {
        return None;
    }
    let Some((_, newest, variants)) = POPULAR_IMAGES.iter().find(|(name, ..)| *name == repository)
    else {
        return is_misspelled(repository).then(|| ACCESS_DENIED.to_owned());
    };
    // With a digest, the tag is ignored.
    let exists = image.contains('@') || is_plausible_tag(tag, *newest, variants);
    (!exists).then(|| format!("docker.io/library/{repository}:{tag}: not found"))
}

fn is_misspelled(repository: &str) -> bool {
    let is_near = |name: &str| {
        name.len() >= MIN_TYPO_LENGTH
            && name.len().abs_diff(repository.len()) <= 1
            && is_typo_of(repository, name)
    };
    POPULAR_IMAGES.iter().any(|(name, ..)| is_near(name))
        && !contains_word(OFFICIAL_IMAGES, repository)
}

fn is_plausible_tag(tag: &str, newest_major: u32, variants: &str) -> bool {
    let is_digit = |character: char| character.is_ascii_digit();
    let tag = tag.strip_prefix('v').filter(|rest| rest.starts_with(is_digit)).unwrap_or(tag);
    let major = tag.split(|character| !is_digit(character)).next().unwrap_or_default();
    let is_released = major.parse::<u32>().is_ok_and(|major| {
        major <= newest_major + FUTURE_MAJOR_VERSIONS
            || CALENDAR_YEARS.contains(&if major < 100 { major + 2000 } else { major })
            || SNAPSHOT_DATES.contains(&major)
    });
    let lowercase = tag.replace("RC", "rc").replace("-M", "-m");
    let mut words = lowercase.split(|character| is_digit(character) || ".-".contains(character));
    (major.is_empty() || is_released || tag.starts_with("32bit"))
        && words.all(|word| {
            word.is_empty() || contains_word(COMMON_VARIANTS, word) || contains_word(variants, word)
        })
}
