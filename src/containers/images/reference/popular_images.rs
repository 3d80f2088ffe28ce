//! Detects invalid references to popular images: misspelled names and nonexistent tags.
//!
//! Simplified: any plausible version, such as `nginx:1.91`, and any combination of known variants is assumed
//! to exist.
//!
//! These mistakes fail a pull:
//!
//! - The name differs in one wrong, missing, extra or swapped letter from a popular name of five letters or more
//!   (`ngnix`), and is not itself an official image.
//! - The tag is neither a version nor a known variant (`nginx:broken`).
//! - The major version is more than ten above the newest that Prova knows (`redis:99`), and is neither a year from
//!   2025 to 2036 (`mysql:26.7`) nor a date (`alpine:20250108`).

use super::{
    ACCESS_DENIED, DOCKER_HUB_HOSTS, MIN_TYPO_LENGTH, OFFICIAL_IMAGES, PullError, PullErrorKind,
    contains_word, is_typo_of, permanent_pull_error, split_reference,
};
use crate::Catalog;

/// Each popular image's name, its newest known version, and the tag variants that are specific to it.
/// Source: github.com/docker-library/official-images:library.
const POPULAR_IMAGES: [(&str, (u32, u32), &str); 20] = [
    ("alpine", (3, 24), "edge"),
    ("busybox", (1, 38), "buildroot glibc musl uclibc unstable"),
    ("caddy", (2, 11), "builder"),
    ("debian", (13, 6), "backports buggy experimental oldoldstable oldstable sid testing unstable"),
    ("golang", (1, 27), "cross tip"),
    ("haproxy", (3, 4), "dev"),
    ("httpd", (2, 4), ""),
    ("mariadb", (12, 3), "ubi"),
    ("memcached", (1, 6), ""),
    ("mongo", (8, 3), "unstable"),
    ("mysql", (9, 7), "innovation oracle oraclelinux"),
    ("nginx", (1, 31), "mainline otel perl"),
    (
        "node",
        (25, 0),
        "argon boron carbon chakracore current dubnium erbium fermium gallium hydrogen iron jod krypton \
         lithium",
    ),
    ("perl", (5, 44), "devel threaded"),
    ("php", (8, 5), "apache cli fpm zts"),
    ("postgres", (18, 6), ""),
    ("python", (3, 14), ""),
    ("rabbitmq", (4, 3), "management"),
    ("redis", (8, 10), "bit m"),
    ("ubuntu", (26, 4), "devel rolling"),
];

/// Tag variants that any image may have: release channels and base image names, without version numbers.
/// Source: github.com/docker-library/official-images:library; the code names of Debian and Ubuntu.
const COMMON_VARIANTS: &str = "a alpha alpine b beta debian latest lts ltsc nanoserver onbuild rc slim \
    stable ubuntu windowsservercore \
    squeeze wheezy jessie stretch buster bullseye bookworm trixie forky duke \
    precise trusty utopic vivid wily xenial yakkety zesty artful bionic cosmic disco eoan focal groovy \
    hirsute impish jammy kinetic lunar mantic noble oracular plucky questing resolute stonking";

/// A nonexistent image tag that a Kubernetes tutorial uses to demonstrate a failed update.
/// Source: kubernetes.io/docs/tutorials/kubernetes-basics/update/update-intro.
const MISSING_TUTORIAL_IMAGE: &str = "gcr.io/google-samples/kubernetes-bootcamp:v10";

/// How many major versions may have been released after the newest known one.
const FUTURE_MAJOR_VERSIONS: u32 = 10;
/// The years that are accepted as major versions, with two or four digits, because a project may switch to
/// calendar versioning. For example, `mysql:26.7` followed 9.7.
/// Source: github.com/docker-library/official-images:library/mysql.
const CALENDAR_YEARS: std::ops::RangeInclusive<u32> = 2025..=2036;
/// Snapshots are tagged with their date, such as `alpine:20250108`.
const SNAPSHOT_DATES: std::ops::Range<u32> = 20_130_101..20_500_101;
/// Few releases have a higher minor or patch number, but made-up ones such as `redis:7.99` do.
const USUAL_VERSION_PART: u32 = 50;

/// Whether the image can be pulled although nothing suggests that it exists. It probably exists if it is a
/// popular image in a version up to the newest known one, or the `latest` of an image in the catalog.
pub fn is_unverified(catalog: &Catalog, image: &str) -> bool {
    if nonexistent_image_error(image).is_some() || permanent_pull_error(image).is_some() {
        return false;
    }
    let (host, repository, tag) = split_reference(image);
    let popular = POPULAR_IMAGES.iter().find(|(name, ..)| *name == repository);
    let Some((_, newest, _)) = popular.filter(|_| DOCKER_HUB_HOSTS.contains(&host)) else {
        return tag != "latest" || !catalog.has_repository(repository);
    };
    let parts: Vec<u32> = tag.split(['.', '-']).map_while(|part| part.parse().ok()).collect();
    let part = |index: usize| parts.get(index).copied().unwrap_or(0);
    (part(0), part(1)) > *newest || part(1).max(part(2)) > USUAL_VERSION_PART
}

/// Returns the error if the reference misspells a popular image or has an implausible tag.
pub fn nonexistent_image_error(image: &str) -> Option<PullError> {
    if image == MISSING_TUTORIAL_IMAGE {
        return Some(PullErrorKind::NoTag.with_message(format!("{image}: not found")));
    }
    let (host, repository, tag) = split_reference(image);
    if repository.contains('/') || !DOCKER_HUB_HOSTS.contains(&host) {
        return None;
    }
    let Some((_, newest, variants)) = POPULAR_IMAGES.iter().find(|(name, ..)| *name == repository)
    else {
        return is_misspelled(repository)
            .then(|| PullErrorKind::NoRepository.with_message(ACCESS_DENIED));
    };
    // With a digest, the tag is ignored.
    let exists = image.contains('@') || is_plausible_tag(tag, newest.0, variants);
    (!exists).then(|| {
        PullErrorKind::NoTag
            .with_message(format!("docker.io/library/{repository}:{tag}: not found"))
    })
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

#[cfg(test)]
mod tests {
    use super::*;

    /// Rows of an image and its tags: one tag for each major version and for each word that its tags contain.
    /// Source: github.com/docker-library/official-images:library, at 37079fb336 (21 August 2026).
    const RECORDED_TAGS: &str = "\
        alpine 20260805 edge 3.24.1 latest
        busybox 1.38.0-glibc unstable-glibc 1.38.0-uclibc 1.38.0-musl latest
        caddy 2.11.4-alpine alpine latest 2.11.4-builder-alpine 2.11.4-windowsservercore-ltsc2022
        caddy 2.11.4-nanoserver-ltsc2022
        debian bookworm 12.15 bookworm-backports bookworm-slim bullseye 11.11 experimental forky oldoldstable
        debian oldstable rc-buggy sid stable testing trixie 13.6 latest unstable
        golang 1.27.0-trixie trixie latest 1.27.0-bookworm 1.27.0-alpine3.24
        golang 1.27.0-windowsservercore-ltsc2025 1.27.0-nanoserver-ltsc2025 tip-20260815-trixie
        haproxy 3.5-dev5 3.5-dev5-trixie 3.5-dev5-alpine latest lts 2.8.27
        httpd 2.4.68 latest 2.4.68-trixie 2.4.68-alpine
        mariadb 13.0.1-ubi10-rc 13.0.1-resolute-rc 12.3.2-ubi10 lts-ubi10 12.3.2-noble latest 11.8.8-ubi9
        mariadb 10.11.18-ubi9 10.11.18-jammy
        memcached 1.6.45 latest 1.6.45-trixie 1.6.45-alpine
        mongo 8.3.8-noble 8.3.8-windowsservercore-ltsc2025 8.3.8-nanoserver-ltsc2022 7.0.40-jammy
        mysql 26.7.0 innovation latest 26.7.0-oraclelinux9 26.7.0-oracle 9.7.2 lts 8.4.11
        nginx 1.31.4 mainline latest 1.31.4-trixie 1.31.4-perl 1.31.4-otel 1.31.4-alpine 1.31.4-alpine-slim
        nginx stable
        node 26-alpine3.23 alpine3.23 current-alpine3.23 26-bookworm 26-bookworm-slim 26-bullseye 26-trixie
        node latest 24-alpine3.23 krypton-alpine3.23 lts-alpine3.23 22-alpine3.23 jod-alpine3.23
        perl 5.44.0 latest stable 5.44.0-trixie 5.44.0-bookworm 5.44.0-bullseye 5.44.0-slim 5.44.0-threaded
        perl devel
        php 8.6.0beta1-cli-trixie 8.6-rc-cli-trixie 8.6.0beta1-apache-trixie 8.6.0beta1-fpm-trixie
        php 8.6.0beta1-zts-trixie 8.6.0beta1-cli-bookworm 8.6.0beta1-cli-alpine3.24 8.5.10RC1-cli-trixie
        php cli-trixie latest
        postgres 19beta3 19beta3-trixie 19beta3-bookworm 19beta3-alpine3.24 18.6 latest 17.11 16.15 15.19
        postgres 14.24
        python 3.15.0rc1-trixie 3.15.0rc1-slim-trixie 3.15.0rc1-bookworm 3.15.0rc1-alpine3.24
        python 3.15.0rc1-windowsservercore-ltsc2025 trixie latest
        rabbitmq 4.3.5 latest 4.3.5-management 4.3.5-alpine
        redis 8.10.1 8.10.1-trixie latest 8.10.1-alpine 8.2.9-bookworm 7.4.11 6.2.24
        ubuntu 22.04 jammy-20260810 24.04 noble-20260810 26.04 resolute-20260811.1 latest rolling
        ubuntu stonking-20260705 devel";

    #[test]
    fn only_an_image_without_evidence_is_unverified() {
        let check = |image| is_unverified(Catalog::built_in(), image);
        for image in ["nginx:1.40", "redis:7.99", "nginx:1.27.99-alpine", "postgres:21", "me/app"] {
            assert!(check(image), "{image}");
        }
        for image in ["nginx", "nginx:1.27", "redis:8-alpine", "curlimages/curl", "nginx:broken"] {
            assert!(!check(image), "{image}");
        }
    }

    #[test]
    fn recorded_official_tags_exist() {
        let mut names = Vec::new();
        for row in RECORDED_TAGS.lines() {
            let (name, tags) = row.trim().split_once(' ').expect("an image and its tags");
            for tag in tags.split(' ') {
                assert_eq!(nonexistent_image_error(&format!("{name}:{tag}")), None);
            }
            assert!(nonexistent_image_error(&format!("{name}:99")).is_some(), "{name}");
            names.push(name);
        }
        names.dedup();
        assert_eq!(names, POPULAR_IMAGES.map(|(name, ..)| name));
    }
}
