//! Tests of the built-in entries: rejected settings, removed executables and heaps.

use super::pretouched_heap_bytes;
use super::resource_estimates::memory_for_version;
use crate::Catalog;

#[test]
fn programs_reject_unknown_and_removed_settings() {
    let rows = [
        ("mysql:8.4", "--default-authentication-plugin=x", true),
        ("mysql", "--default_authentication_plugin=x", true),
        ("mysql:8", "--default-authentication-plugin=x", true),
        ("mysql:8.0", "--default-authentication-plugin=x", false),
        ("mysql:5.7", "--query-cache-size=0", false),
        ("mysql:8.0.36", "--query-cache-size=0", true),
        ("mysql:8.4", "--max-connections=500", false),
        ("redis:7", "--maxmemry", true),
        ("redis:7", "--appendonly=yes", true),
        ("redis:7", "--appendonly yes", false),
        ("redis:8", "--search-workers", false),
        ("redis:8.2", "--cluster-slot-stats-enabled yes", false),
        ("redis:8.2", "--maxmemry 5mb", true),
        ("redis:7", "--cluster-config-file /data/nodes.conf", false),
        ("redis:7", "--tls-cert-file /tls/tls.crt", false),
        ("redis:7", "--maxmemory 256mb", false),
        ("redis:7", "--maxmemory 256Mi", true),
        ("mongo:4.4", "--nojournal", false),
        ("mongo:7", "--nojournal", true),
        ("prom/prometheus:v2.53.0", "--storage.tsdb.retention=7d", false),
        ("quay.io/prometheus/prometheus", "--storage.tsdb.retention=7d", true),
        ("postgis/postgis:16-3.4", "--max-conections=5", true),
    ];
    for (image, option, expected) in rows {
        let entry = Catalog::built_in().program(image);
        let actual =
            entry.rejected_setting(image, std::iter::empty(), std::iter::once(option)).is_some();
        assert_eq!(actual, expected, "{image} {option}");
    }
    let rejects_maxmemory = |value: &str| {
        let entry = Catalog::built_in().program("redis:7");
        entry
            .rejected_setting("redis:7", std::iter::empty(), ["--maxmemory", value].into_iter())
            .is_some()
    };
    assert!(rejects_maxmemory("256Mi") && !rejects_maxmemory("256mb"));
    let rejects_root = |image: &str| {
        let entry = Catalog::built_in().program(image);
        entry
            .rejected_setting(image, std::iter::once(("MYSQL_USER", "root")), std::iter::empty())
            .is_some()
    };
    assert!(rejects_root("mysql:5.7") && rejects_root("mariadb:11") && !rejects_root("mongo"));
}

#[test]
fn removed_executables_are_missing_from_newer_images() {
    for (image, program, is_removed) in [
        ("mongo:7", "mongo", true),
        ("mongo", "mongo", true),
        ("mongo:4.4", "mongo", false),
        ("mongo:7", "mongosh", false),
        ("mariadb:11.4", "mysqladmin", true),
        ("mariadb:10.6", "mysqladmin", false),
        ("mariadb:11.4", "mariadb-admin", false),
    ] {
        let entry = Catalog::built_in().program(image);
        assert_eq!(entry.is_executable_removed(image, program), is_removed, "{image} {program}");
    }
}

#[test]
fn jvm_heap_counts_as_startup_memory_only_when_pretouched() {
    let rows = [
        ("elasticsearch:8.14.0", "-Xms1g -Xmx1g", Some(1 << 30)),
        ("eclipse-temurin:21", "-Xms2g -XX:+AlwaysPreTouch", Some(2 << 30)),
        ("eclipse-temurin:21", "-Xms2g", None),
        ("cassandra", "-Xmx512M", None),
    ];
    for (image, options, bytes) in rows {
        let heap = pretouched_heap_bytes(Catalog::built_in(), image, std::iter::once(options));
        assert_eq!(heap, bytes, "{image} {options}");
    }

    let least_memory = |image| memory_for_version(Catalog::built_in().program(image).memory, image);
    let unbound_memory =
        |image| memory_for_version(Catalog::built_in().program(image).default_heap, image);
    assert!(least_memory("mysql:8.0") > least_memory("mysql:5.7"));
    assert!(unbound_memory("elasticsearch:7.10.2") > 1 << 30);
    assert_eq!(unbound_memory("elasticsearch:8.14.0"), 0);
    assert!(unbound_memory("opensearchproject/opensearch") > 1 << 30);
}
