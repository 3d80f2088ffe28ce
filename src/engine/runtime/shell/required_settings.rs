//! Settings that the programs of well-known images require, and the secret values that they reject.
//!
//! Source: beside each row.

use crate::wire::image_name::{EVER, LATEST};

/// A program that is told one thing must be told another, too, or it ends.
///
/// Each is written as an option (`--name`, `--name=value`), a variable (`NAME`, `NAME=value`, `NAME_*` for
/// any that begins so), or an argument after the first; `*` is any such argument.
pub(super) struct Demand {
    /// The repositories of its images.
    pub(super) images: &'static str,
    /// From this version until that one.
    pub(super) versions: ((u32, u32), (u32, u32)),
    /// Only the image's entry point asks for it.
    pub(super) by_entry: bool,
    /// Once it is told all of these …
    pub(super) told: &'static [&'static str],
    /// … it needs one of these.
    pub(super) needs: &'static [&'static str],
    /// A file here may say it as well.
    pub(super) folder: &'static str,
    /// Its result without it.
    pub(super) code: i32,
}

/// Only InfluxDB 2 makes its first user so, and `latest` means 3 by now.
/// Source: docker-library/docs:influxdb/content.md.
const INFLUX: ((u32, u32), (u32, u32)) = ((2, 0), (2, u32::MAX));

const fn demand(
    images: &'static str,
    told: &'static [&'static str],
    needs: &'static [&'static str],
) -> Demand {
    Demand { images, versions: EVER, by_entry: false, told, needs, folder: "", code: 1 }
}

const fn by_entry(own: Demand) -> Demand {
    Demand { by_entry: true, ..own }
}

const fn influx(needs: &'static [&'static str]) -> Demand {
    let own = demand("influxdb", &["DOCKER_INFLUXDB_INIT_MODE"], needs);
    Demand { versions: INFLUX, by_entry: true, ..own }
}

/// A controller of Kafka needs a listener for the other controllers; the usual one is called `PLAINTEXT`.
const fn controls(role: &'static [&'static str]) -> Demand {
    let listens = &["KAFKA_LISTENERS", "KAFKA_CONTROLLER_LISTENER_NAMES=PLAINTEXT"];
    Demand { folder: APACHE, ..by_entry(demand(KAFKA, role, listens)) }
}

/// Where Apache's image of Kafka reads a `server.properties` of the user.
const APACHE: &str = "/mnt/shared/config";
const BITNAMI_MONGO: &str = "bitnami/mongodb bitnamilegacy/mongodb";
const KAFKA: &str = "apache/kafka apache/kafka-native confluentinc/cp-kafka";
const KEY_FILE: &[&str] = &["--keyFile", "--clusterAuthMode", "--config", "-f"];
const KEYCLOAK: &str = "/opt/keycloak/conf";
/// Either of these is enough for Bitnami's image of MongoDB: a password of root, or leave to have none.
const MONGO_PASSWORD: &[&str] = &[
    "MONGODB_ROOT_PASSWORD",
    "MONGODB_ROOT_PASSWORD_FILE",
    "ALLOW_EMPTY_PASSWORD=yes",
    "ALLOW_EMPTY_PASSWORD=true",
    "ALLOW_EMPTY_PASSWORD=1",
];
const OPENSEARCH: &str = "/usr/share/opensearch/config";
/// Variables that begin with `KAFKA_` and are no settings of the broker.
/// Source: apache/kafka:core/src/main/scala/kafka/docker/KafkaDockerWrapper.scala `ExcludeServerPropsEnv`.
pub(super) const NO_SETTINGS: &str = "KAFKA_GC_LOG_OPTS KAFKA_HEAP_OPTS KAFKA_JMX_HOSTNAME KAFKA_JMX_OPTS \
    KAFKA_JVM_PERFORMANCE_OPTS KAFKA_LOG4J_LOGGERS KAFKA_LOG4J_OPTS KAFKA_LOG4J_ROOT_LOGLEVEL \
    KAFKA_OPTS KAFKA_TOOLS_LOG4J_LOGLEVEL KAFKA_VERSION";
/// One row per rule.
pub(super) const DEMANDS: &[Demand] = &[
    // apache/kafka:docker/examples/README.md: with one setting of somebody's own, its usual ones
    // are gone.
    Demand {
        folder: APACHE,
        ..by_entry(demand(
            "apache/kafka apache/kafka-native",
            &["KAFKA_*"],
            &["KAFKA_PROCESS_ROLES", "KAFKA_ZOOKEEPER_CONNECT"],
        ))
    },
    // apache/kafka:core/src/main/scala/kafka/docker/KafkaDockerWrapper.scala `prepareServerConfigs`: the
    // variables of a Service `kafka` count as settings, too. Only those are looked up that a row names.
    Demand {
        folder: APACHE,
        ..by_entry(demand(
            "apache/kafka apache/kafka-native",
            &["KAFKA_PORT"],
            &["KAFKA_PROCESS_ROLES", "KAFKA_ZOOKEEPER_CONNECT"],
        ))
    },
    // apache/kafka:core/src/main/scala/kafka/server/KafkaConfig.scala `validateValues`
    Demand {
        folder: APACHE,
        ..by_entry(demand(KAFKA, &["KAFKA_PROCESS_ROLES"], &["KAFKA_NODE_ID", "KAFKA_BROKER_ID"]))
    },
    Demand {
        folder: APACHE,
        ..by_entry(demand(KAFKA, &["KAFKA_PROCESS_ROLES"], &["KAFKA_CONTROLLER_LISTENER_NAMES"]))
    },
    Demand {
        folder: APACHE,
        ..by_entry(demand(
            KAFKA,
            &["KAFKA_PROCESS_ROLES"],
            &["KAFKA_CONTROLLER_QUORUM_VOTERS", "KAFKA_CONTROLLER_QUORUM_BOOTSTRAP_SERVERS"],
        ))
    },
    // The same function: a controller must have a listener of its own.
    controls(&["KAFKA_PROCESS_ROLES=broker,controller"]),
    controls(&["KAFKA_PROCESS_ROLES=controller"]),
    controls(&["KAFKA_PROCESS_ROLES=controller,broker"]),
    // bitnami/containers:bitnami/mongodb/*/rootfs/opt/bitnami/scripts/libmongodb.sh `mongodb_validate`:
    // without any user it needs no password.
    by_entry(demand(BITNAMI_MONGO, &["MONGODB_EXTRA_USERNAMES"], MONGO_PASSWORD)),
    by_entry(demand(BITNAMI_MONGO, &["MONGODB_REPLICA_SET_MODE=primary"], MONGO_PASSWORD)),
    by_entry(demand(BITNAMI_MONGO, &["MONGODB_USERNAME"], MONGO_PASSWORD)),
    // confluentinc/kafka-images:kafka/include/etc/confluent/docker/configure: whoever only controls
    // has nothing to advertise.
    by_entry(demand(
        "confluentinc/cp-kafka",
        &[],
        &["KAFKA_ADVERTISED_LISTENERS", "KAFKA_PROCESS_ROLES=controller"],
    )),
    Demand {
        versions: ((7, 4), LATEST),
        ..by_entry(demand("confluentinc/cp-kafka", &["KAFKA_PROCESS_ROLES"], &["CLUSTER_ID"]))
    },
    Demand {
        versions: ((8, 0), LATEST),
        ..by_entry(demand("confluentinc/cp-kafka", &[], &["KAFKA_PROCESS_ROLES"]))
    },
    // etcd-io/etcd:server/embed/config.go `ErrUnsetAdvertiseClientURLsFlag`
    demand(
        "etcd coreos/etcd etcd-development/etcd",
        &["--listen-client-urls"],
        &["--advertise-client-urls", "ETCD_ADVERTISE_CLIENT_URLS", "--config-file"],
    ),
    demand(
        "etcd coreos/etcd etcd-development/etcd",
        &["ETCD_LISTEN_CLIENT_URLS"],
        &["--advertise-client-urls", "ETCD_ADVERTISE_CLIENT_URLS", "--config-file"],
    ),
    // hashicorp/http-echo:main.go
    Demand { code: 127, ..demand("hashicorp/http-echo", &[], &["-text", "ECHO_TEXT"]) },
    // influxdata/influxdata-docker:influxdb/2.7/entrypoint.sh `ensure_init_vars_set`
    influx(&["DOCKER_INFLUXDB_INIT_USERNAME", "DOCKER_INFLUXDB_INIT_USERNAME_FILE"]),
    influx(&["DOCKER_INFLUXDB_INIT_PASSWORD", "DOCKER_INFLUXDB_INIT_PASSWORD_FILE"]),
    influx(&["DOCKER_INFLUXDB_INIT_ORG"]),
    influx(&["DOCKER_INFLUXDB_INIT_BUCKET"]),
    // keycloak/keycloak:docs/guides/server/hostname.adoc
    Demand {
        folder: KEYCLOAK,
        ..demand(
            "keycloak/keycloak",
            &["start"],
            &[
                "--hostname",
                "--hostname-strict=false",
                "--hostname-url",
                "KC_HOSTNAME",
                "KC_HOSTNAME_STRICT=false",
                "KC_HOSTNAME_URL",
            ],
        )
    },
    // keycloak/keycloak:docs/guides/server/enabletls.adoc
    Demand {
        folder: KEYCLOAK,
        ..demand(
            "keycloak/keycloak",
            &["start"],
            &[
                "--http-enabled=true",
                "--https-certificate-file",
                "--https-key-store-file",
                "--proxy=edge",
                "KC_HTTPS_CERTIFICATE_FILE",
                "KC_HTTPS_KEY_STORE_FILE",
                "KC_HTTP_ENABLED=true",
                "KC_PROXY=edge",
            ],
        )
    },
    // minio/minio:cmd/server-main.go `serverHandleCmdArgs`, cmd/common-main.go `loadRootCredentials`
    demand("minio/minio", &["server"], &["*", "MINIO_VOLUMES", "MINIO_CONFIG_ENV_FILE"]),
    demand(
        "minio/minio",
        &["server", "MINIO_ROOT_USER"],
        &["MINIO_ROOT_PASSWORD", "MINIO_ROOT_PASSWORD_FILE", "MINIO_CONFIG_ENV_FILE"],
    ),
    demand(
        "minio/minio",
        &["server", "MINIO_ROOT_PASSWORD"],
        &["MINIO_ROOT_USER", "MINIO_ROOT_USER_FILE", "MINIO_CONFIG_ENV_FILE"],
    ),
    // docker-library/mongo:docker-entrypoint.sh
    by_entry(demand(
        "mongo",
        &["MONGO_INITDB_ROOT_USERNAME"],
        &["MONGO_INITDB_ROOT_PASSWORD", "MONGO_INITDB_ROOT_PASSWORD_FILE"],
    )),
    by_entry(demand(
        "mongo",
        &["MONGO_INITDB_ROOT_PASSWORD"],
        &["MONGO_INITDB_ROOT_USERNAME", "MONGO_INITDB_ROOT_USERNAME_FILE"],
    )),
    // Who has a first user gets `--auth`. mongodb/mongo:src/mongo/db/mongod_options.cpp: «security.keyFile
    // is required when authorization is enabled with replica sets».
    Demand {
        code: 2,
        ..by_entry(demand("mongo", &["--replSet", "MONGO_INITDB_ROOT_USERNAME"], KEY_FILE))
    },
    Demand { code: 2, ..demand("mongo", &["--replSet", "--auth"], KEY_FILE) },
    // opensearch-project/security:src/main/java/org/opensearch/security/tools/democonfig/
    // SecuritySettingsConfigurer.java `updateAdminPassword`;
    // opensearch-project/opensearch-build:docker/release/config/opensearch.
    Demand {
        versions: ((2, 12), LATEST),
        folder: OPENSEARCH,
        ..by_entry(demand(
            "opensearchproject/opensearch",
            &[],
            &[
                "OPENSEARCH_INITIAL_ADMIN_PASSWORD",
                "DISABLE_INSTALL_DEMO_CONFIG=true",
                "DISABLE_SECURITY_PLUGIN=true",
            ],
        ))
    },
    // distribution/distribution:registry/auth/htpasswd/access.go `newAccessController`,
    // registry/handlers/app.go `NewApp` (`panic`)
    Demand {
        code: 2,
        folder: "/etc",
        ..demand("registry", &["REGISTRY_AUTH=htpasswd"], &["REGISTRY_AUTH_HTPASSWD_REALM"])
    },
    Demand {
        code: 2,
        folder: "/etc",
        ..demand("registry", &["REGISTRY_AUTH=htpasswd"], &["REGISTRY_AUTH_HTPASSWD_PATH"])
    },
    // hashicorp/vault:command/server.go: «A storage backend must be specified»
    Demand {
        folder: "/vault/config",
        ..demand("vault hashicorp/vault", &["server"], &["-config", "-dev", "VAULT_LOCAL_CONFIG"])
    },
];

/// A password or a name that must not be too short or too plain.
pub(super) struct Secret {
    pub(super) image: &'static str,
    pub(super) variable: &'static str,
    /// The first and the last version that checks it, as (major, minor).
    pub(super) versions: ((u32, u32), (u32, u32)),
    /// It is checked only if this is said, too; empty: always.
    pub(super) when: &'static str,
    /// The least length \[characters\].
    pub(super) least: usize,
    /// The least number of kinds of characters: among small letters, capitals and digits; and among
    /// these three and special characters.
    pub(super) kinds: (usize, usize),
    /// With one of these any value is taken.
    pub(super) unless: &'static [&'static str],
    /// Files in these folders may say it as well.
    pub(super) folders: &'static str,
    /// The result of the program that does not take it.
    pub(super) code: i32,
}

const fn secret(image: &'static str, variable: &'static str, least: usize) -> Secret {
    let (versions, kinds) = (EVER, (0, 0));
    Secret { image, variable, versions, when: "", least, kinds, unless: &[], folders: "", code: 1 }
}

/// Source: influxdata/influx-cli:clients/setup/setup.go `MinPasswordLen`, influxdata/influxdb issue 23184;
/// minio/minio:internal/auth/credentials.go `accessKeyMinLen`, `secretKeyMinLen`;
/// learn.microsoft.com/sql/relational-databases/security/password-policy, microsoft/mssql-docker issue
/// 234 (the result); neo4j/docker-neo4j:docker-image-src/5/coredb/docker-entrypoint.sh
/// `set_initial_password`, spring-io/start.spring.io pull request 1419 (the result);
/// opensearch-project/security:src/main/java/org/opensearch/security/tools/democonfig/
/// SecuritySettingsConfigurer.java `updateAdminPassword`, whose pattern takes a digit for a special letter,
/// too. Simplified: OpenSearch also refuses what is easy to guess.
pub(super) const SECRETS: &[Secret] = &[
    Secret {
        versions: INFLUX,
        when: "DOCKER_INFLUXDB_INIT_MODE=setup",
        ..secret("influxdb", "DOCKER_INFLUXDB_INIT_PASSWORD", 8)
    },
    secret("minio/minio", "MINIO_ACCESS_KEY", 3),
    secret("minio/minio", "MINIO_ROOT_PASSWORD", 8),
    secret("minio/minio", "MINIO_ROOT_USER", 3),
    secret("minio/minio", "MINIO_SECRET_KEY", 8),
    Secret { kinds: (0, 3), ..secret("mssql/server", "MSSQL_SA_PASSWORD", 8) },
    Secret { kinds: (0, 3), ..secret("mssql/server", "SA_PASSWORD", 8) },
    Secret {
        versions: ((5, 3), LATEST),
        unless: &["NEO4J_AUTH_PATH", "NEO4J_dbms_security_auth__minimum__password__length"],
        folders: "/conf /var/lib/neo4j/conf",
        code: 70,
        ..secret("neo4j", "NEO4J_AUTH", 8)
    },
    Secret {
        versions: ((2, 12), LATEST),
        kinds: (3, 3),
        unless: &["DISABLE_INSTALL_DEMO_CONFIG=true", "DISABLE_SECURITY_PLUGIN=true"],
        folders: OPENSEARCH,
        ..secret("opensearchproject/opensearch", "OPENSEARCH_INITIAL_ADMIN_PASSWORD", 8)
    },
];
/// Images whose entry point reads a value from a variable or from the file `…_FILE` names, not both.
/// Source: `file_env` in their docker-entrypoint.sh, github.com/docker-library.
pub(super) const EITHER: &str = "mariadb mongo mysql postgres";
