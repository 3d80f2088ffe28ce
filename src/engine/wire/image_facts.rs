//! A table of the default programs of well-known images, one row each: startup time, memory use,
//! rejected input, and dependencies.
//!
//! Programs are not run, so these are typical values; who speaks of an image in a scenario knows
//! better.

use std::sync::LazyLock;

use super::image_name::{LATEST, is_in, is_slip, repository, tag, version};
use super::image_options::{POSTGRES, has_bad_setting};
use crate::kernel::OrderedMap;

/// What is known of the program of an image.
#[derive(Clone, Copy, Debug)]
pub struct Facts {
    /// The repositories that have it.
    names: &'static str,
    /// So long it takes on its first start until it listens, beside what is usual \[s\].
    pub starts: u64,
    /// So much it holds as soon as it has started \[MiB\].
    pub memory: u64,
    /// The memory that it holds at least when nobody sets the size of its heap \[MiB\], and the last version
    /// of which that is true, as (major, minor).
    unbound: (u64, (u32, u32)),
    /// It touches its whole heap at once.
    touches: bool,
    /// Where it answers about its health, which manifests ask and seldom list among the ports.
    pub health: &'static [i32],
    /// Settings with which it ends at once.
    refuses: &'static [(&'static str, &'static str)],
    /// Variables with which it ends at once, whatever they say.
    retired: &'static str,
    /// Options that it does not know any more, with the first version without them.
    gone: &'static [((u32, u32), &'static str)],
    /// All that may follow two dashes, a value not in the same word but after a space; empty: nobody
    /// has listed it.
    directives: &'static str,
    /// All its settings, as databases are told them; empty: nobody has listed them.
    settings: &'static str,
    /// Programs that its image does not have any more, with the first version without them.
    without: &'static [((u32, u32), &'static str)],
    /// Whom it needs to do its work.
    pub needs: Option<Server>,
}

/// A server without which a program is of no use.
#[derive(Clone, Copy, Debug)]
pub struct Server {
    /// Variables that say where it is; the first that is set counts.
    pub variables: &'static [&'static str],
    /// Where it is when nobody says so.
    pub usual: &'static str,
    /// Its port; 0: it is enough that its name is found, and nobody needs to answer.
    pub port: i32,
    /// The variable that names another port; empty: there is none.
    pub port_variable: &'static str,
    /// Variables and their values with which the program needs no such server; one of them is enough.
    pub unless: &'static [(&'static str, &'static str)],
    /// Mounts that have only data, with spaces between them. A file in any other mount may say where the
    /// server is.
    pub data: &'static str,
    /// The exit code of the program without it; none when it answers every request with an error instead.
    pub ends: Option<i32>,
}

const fn server(variables: &'static [&'static str], usual: &'static str, port: i32) -> Server {
    Server { variables, usual, port, port_variable: "", unless: &[], data: "", ends: None }
}

const PLAIN: Facts = Facts {
    names: "",
    starts: 0,
    memory: 0,
    unbound: (0, LATEST),
    touches: false,
    health: &[],
    refuses: &[],
    retired: "",
    gone: &[],
    directives: "",
    settings: "",
    without: &[],
    needs: None,
};

const fn facts(names: &'static str, starts: u64, memory: u64) -> Facts {
    Facts { names, starts, memory, ..PLAIN }
}

const fn healthy(names: &'static str, health: &'static [i32]) -> Facts {
    Facts { names, health, ..PLAIN }
}

/// Options of MySQL that are gone.
/// Source: dev.mysql.com/doc/refman/8.4/en/added-deprecated-removed.html, the same of 8.0 and 9.0.
const MYSQL: &[((u32, u32), &str)] = &[
    (
        (8, 0),
        "innodb-file-format innodb-large-prefix log-warnings query-cache-size query-cache-type",
    ),
    ((8, 4), "default-authentication-plugin expire-logs-days master-info-repository"),
    ((9, 0), "mysql-native-password"),
];

/// What Redis takes, in all its versions since 4.
/// Source: redis/redis:src/config.c `static_configs`, `loadServerConfigFromString`; src/server.c `main`.
const REDIS: &str = "\
    acl-pubsub-default aclfile acllog-max-len active-defrag-cycle-max active-defrag-cycle-min \
    active-defrag-ignore-bytes active-defrag-max-scan-fields active-defrag-threshold-lower \
    active-defrag-threshold-upper active-expire-effort activedefrag activerehashing \
    always-show-logo aof-disable-auto-gc aof-load-truncated aof-rewrite-cpulist \
    aof-rewrite-incremental-fsync aof-timestamp-enabled aof-use-rdb-preamble aof_rewrite_cpulist \
    appenddirname appendfilename appendfsync appendonly auto-aof-rewrite-min-size \
    auto-aof-rewrite-percentage bgsave-cpulist bgsave_cpulist bind bind-source-addr bio-cpulist \
    bio_cpulist busy-reply-threshold check-system client-default-resp client-output-buffer-limit \
    client-query-buffer-limit cluster-allow-pubsubshard-when-down cluster-allow-reads-when-down \
    cluster-allow-replica-migration cluster-announce-bus-port cluster-announce-hostname \
    cluster-announce-human-nodename cluster-announce-ip cluster-announce-port \
    cluster-announce-tls-port cluster-config-file cluster-enabled cluster-link-sendbuf-limit \
    cluster-migration-barrier cluster-node-timeout cluster-ping-interval cluster-port \
    cluster-preferred-endpoint-type cluster-replica-no-failiver cluster-replica-no-failover \
    cluster-replica-validity-factor cluster-require-full-coverage cluster-slave-no-failover \
    cluster-slave-validity-factor crash-log-enabled crash-memcheck-enabled daemonize databases \
    dbfilename dir disable-thp dynamic-hz enable-debug-command enable-module-command \
    enable-protected-configs gopher-enabled hash-max-listpack-entries hash-max-listpack-value \
    hash-max-ziplist-entries hash-max-ziplist-value help hide-user-data-from-log \
    hll-sparse-max-bytes hz ignore-warnings include io-threads io-threads-do-reads \
    jemalloc-bg-thread key-load-delay latency-monitor-threshold latency-tracking \
    latency-tracking-info-percentiles lazyfree-lazy-eviction lazyfree-lazy-expire \
    lazyfree-lazy-server-del lazyfree-lazy-user-del lazyfree-lazy-user-flush lfu-decay-time \
    lfu-log-factor list-compress-depth list-max-listpack-size list-max-ziplist-entries \
    list-max-ziplist-size list-max-ziplist-value loading-process-events-interval-bytes loadmodule \
    locale-collate logfile loglevel lua-replicate-commands lua-time-limit masterauth masteruser \
    max-new-connections-per-cycle max-new-tls-connections-per-cycle maxclients maxmemory \
    maxmemory-clients maxmemory-eviction-tenacity maxmemory-policy maxmemory-samples \
    min-replicas-max-lag min-replicas-to-write min-slaves-max-lag min-slaves-to-write \
    no-appendfsync-on-rewrite notify-keyspace-events oom-score-adj oom-score-adj-values pidfile \
    port proc-title-template propagation-error-behavior protected-mode proto-max-bulk-len \
    rdb-del-sync-files rdb-key-save-delay rdb-save-incremental-fsync rdbchecksum rdbcompression \
    rename-command repl-backlog-size repl-backlog-ttl repl-disable-tcp-nodelay repl-diskless-load \
    repl-diskless-sync repl-diskless-sync-delay repl-diskless-sync-max-replicas \
    repl-ping-replica-period repl-ping-slave-period repl-timeout replica-announce-ip \
    replica-announce-port replica-announced replica-ignore-disk-write-errors \
    replica-ignore-maxmemory replica-lazy-flush replica-priority replica-read-only \
    replica-serve-stale-data replicaof req-res-logfile requirepass sanitize-dump-payload save \
    sentinel server-cpulist server_cpulist set-max-intset-entries set-max-listpack-entries \
    set-max-listpack-value set-proc-title shutdown-on-sigint shutdown-on-sigterm shutdown-timeout \
    slave-announce-ip slave-announce-port slave-ignore-maxmemory slave-lazy-flush slave-priority \
    slave-read-only slave-serve-stale-data slaveof slowlog-log-slower-than slowlog-max-len \
    socket-mark-id stop-writes-on-bgsave-error stream-node-max-bytes stream-node-max-entries \
    supervised syslog-enabled syslog-facility syslog-ident tcp-backlog tcp-keepalive test-memory \
    timeout tls-auth-clients tls-ca-cert-dir tls-ca-cert-file tls-cert-file tls-ciphers \
    tls-ciphersuites tls-client-cert-file tls-client-key-file tls-client-key-file-pass tls-cluster \
    tls-dh-params-file tls-key-file tls-key-file-pass tls-port tls-prefer-server-ciphers \
    tls-protocols tls-replication tls-session-cache-size tls-session-cache-timeout \
    tls-session-caching tracking-table-max-keys unixsocket unixsocketperm use-exit-on-panic user \
    version watchdog-period zset-max-listpack-entries zset-max-listpack-value \
    zset-max-ziplist-entries zset-max-ziplist-value";
/// The first version of Redis that may have settings which are not in the list. From there on an unknown name
/// is refused only when it is one letter away from a known one: then it is a typing mistake.
const REDIS_UNTIL: (u32, u32) = (8, 0);

/// Settings of Redis that are a size, and the units that it knows: `Mi` is none of them.
/// Source: redis/redis:src/config.c `MEMORY_CONFIG`, src/util.c `memtoull`.
const REDIS_SIZES: &str = "auto-aof-rewrite-min-size client-query-buffer-limit maxmemory \
    proto-max-bulk-len repl-backlog-size";
const REDIS_UNITS: [&str; 8] = ["", "b", "k", "kb", "m", "mb", "g", "gb"];

/// Those of the modules that come with it since 8.
/// Source: redis/redis:redis-full.conf.
const REDIS_MODULES: [&str; 4] = ["bf-", "cf-", "search-", "ts-"];

/// The collectors of OpenTelemetry.
/// Source: open-telemetry/opentelemetry-collector-releases:distributions.
pub const OPEN_TELEMETRY: &str = "\
    otel/opentelemetry-collector otel/opentelemetry-collector-contrib otel/opentelemetry-collector-k8s \
    open-telemetry/opentelemetry-collector-releases/opentelemetry-collector \
    open-telemetry/opentelemetry-collector-releases/opentelemetry-collector-contrib \
    open-telemetry/opentelemetry-collector-releases/opentelemetry-collector-k8s";

/// One row per program.
const TABLE: &[Facts] = &[
    // projectcalico/calico:felix/config/config_params.go, typha/pkg/config/config_params.go `HealthPort`
    healthy("calico/calico calico/typha", &[9098]),
    healthy("calico/node", &[9099]),
    // apache/cassandra:conf/cassandra-env.sh `calculate_heap_sizes`: the heap follows from the memory of the
    // machine, and not from the container's limit.
    Facts { touches: true, unbound: (1300, LATEST), ..facts("cassandra", 25, 400) },
    // cilium/cilium:install/kubernetes/cilium/values.yaml `healthPort`
    healthy("cilium/cilium", &[9879]),
    // coredns/deployment:kubernetes/coredns.yaml.sed
    healthy("coredns coredns/coredns", &[8080, 8181]),
    // elastic/elasticsearch:distribution/src/config/jvm.options (`AlwaysPreTouch`)
    // and, until 7.11, `-Xms1g`
    Facts {
        touches: true,
        unbound: (1200, (7, 10)),
        ..facts("elasticsearch elasticsearch/elasticsearch", 20, 450)
    },
    Facts {
        // TryGhost/docker-library-ghost issue 367; ghost.org/docs/config (`database`)
        needs: Some(Server {
            port_variable: "database__connection__port",
            unless: &[
                ("NODE_ENV", "development"),
                ("database__client", "better-sqlite3"),
                ("database__client", "sqlite3"),
            ],
            data: "/var/lib/ghost/content",
            ends: Some(2),
            ..server(&["database__connection__host"], "", 3306)
        }),
        ..facts("ghost", 0, 0)
    },
    Facts {
        // kubernetes/website issue 45965: its nginx ends when the host of an `upstream` is not found.
        needs: Some(Server { ends: Some(1), ..server(&[], "hello", 0) }),
        ..facts("google-samples/hello-frontend google_samples/hello-frontend", 0, 0)
    },
    // metallb/frr-k8s:config/all-in-one
    healthy("metallb/frr-k8s", &[7572]),
    // haproxytech/kubernetes-ingress:deploy/haproxy-ingress.yaml
    healthy("haproxytech/kubernetes-ingress", &[1042]),
    // istio/istio:manifests/charts/{istio-cni,ztunnel}/templates/daemonset.yaml,
    // manifests/charts/istio-control/istio-discovery/files/injection-template.yaml
    healthy("istio/install-cni", &[8000]),
    healthy("istio/proxyv2 istio/ztunnel", &[15021]),
    // jaegertracing/jaeger:ports/ports.go
    healthy("jaegertracing/all-in-one jaegertracing/jaeger-collector", &[14269]),
    healthy("jaegertracing/jaeger-agent", &[14271]),
    healthy("jaegertracing/jaeger-ingester", &[14270]),
    healthy("jaegertracing/jaeger-query", &[16687]),
    // kedacore/keda:cmd/operator/main.go, cmd/webhooks/main.go `health-probe-bind-address`
    healthy("kedacore/keda kedacore/keda-admission-webhooks", &[8081]),
    // kubernetes/kube-state-metrics:Dockerfile `ENTRYPOINT`
    healthy("coreos/kube-state-metrics kube-state-metrics/kube-state-metrics", &[8080, 8081]),
    // kubernetes/ingress-nginx:deploy/static/provider/cloud/deploy.yaml
    healthy(
        "ingress-nginx/controller kubernetes-ingress-controller/nginx-ingress-controller",
        &[10254],
    ),
    facts("jenkins/jenkins", 40, 200),
    // apache/kafka:bin/kafka-server-start.sh `KAFKA_HEAP_OPTS`: a heap of 1 GiB fills by and by.
    Facts { unbound: (330, LATEST), ..facts("apache/kafka confluentinc/cp-kafka", 5, 250) },
    // keycloak.org/server/management-interface
    Facts { health: &[9000], ..facts("keycloak/keycloak", 15, 250) },
    Facts {
        needs: Some(Server {
            data: "/usr/share/kibana/data",
            ..server(&["ELASTICSEARCH_HOSTS", "ELASTICSEARCH_URL"], "elasticsearch", 9200)
        }),
        ..facts("kibana kibana/kibana", 15, 300)
    },
    Facts {
        // MariaDB/mariadb-docker:docker-entrypoint.sh
        refuses: &[("MARIADB_USER", "root"), ("MYSQL_USER", "root")],
        // MariaDB/mariadb-docker issue 512: since 11 the programs have their own names only.
        without: &[((11, 0), "mysql mysqladmin mysqlcheck mysqld mysqld_safe mysqldump")],
        ..facts("mariadb", 6, 70)
    },
    // metallb/metallb:config/manifests/metallb-native.yaml
    healthy("metallb/controller metallb/speaker", &[7472, 17472]),
    Facts {
        // mongodb.com/docs/manual/release-notes: 3.6, 4.2, 6.1
        gone: &[
            ((3, 6), "httpinterface jsonp nohttpinterface rest"),
            ((4, 2), "noprealloc nssize smallfiles"),
            ((6, 1), "journal nojournal"),
        ],
        // docker-library/mongo issue 558: since 6 there is `mongosh` alone.
        without: &[((6, 0), "mongo")],
        ..facts("mongo", 0, 60)
    },
    Facts {
        // mongo-express/mongo-express-docker:docker-entrypoint.sh
        needs: Some(Server {
            port_variable: "ME_CONFIG_MONGODB_PORT",
            ends: Some(1),
            ..server(&["ME_CONFIG_MONGODB_URL", "ME_CONFIG_MONGODB_SERVER"], "mongo", 27017)
        }),
        ..facts("mongo-express", 0, 0)
    },
    // learn.microsoft.com/sql/linux/sql-server-linux-setup: 2000 MB at least
    facts("mssql/server", 8, 2000),
    Facts {
        // docker-library/mysql:docker-entrypoint.sh `docker_verify_minimum_env`
        refuses: &[("MYSQL_USER", "root")],
        gone: MYSQL,
        // dev.mysql.com/doc/refman/8.4/en/memory-use.html
        ..facts("mysql percona", 10, 350)
    },
    facts("neo4j", 8, 300),
    Facts {
        // odoo/docker:18.0/entrypoint.sh, wait-for-psql.py
        needs: Some(Server {
            port_variable: "PORT",
            data: "/mnt/extra-addons /var/lib/odoo",
            ends: Some(1),
            ..server(&["HOST", "DB_PORT_5432_TCP_ADDR", "PGHOST"], "db", 5432)
        }),
        ..facts("odoo", 0, 0)
    },
    // open-policy-agent/gatekeeper:main.go `health-addr`
    healthy("openpolicyagent/gatekeeper", &[9090]),
    // opensearch-project/OpenSearch:distribution/build.gradle `heap.min`
    Facts {
        touches: true,
        unbound: (1200, LATEST),
        ..facts("opensearchproject/opensearch", 20, 450)
    },
    // open-telemetry/opentelemetry-collector-contrib:extension/healthcheckextension/README.md
    healthy(OPEN_TELEMETRY, &[13133]),
    // pgvector/pgvector, postgis/docker-postgis, timescale/timescaledb-docker: made from `postgres`
    Facts {
        settings: POSTGRES,
        ..facts("postgres pgvector/pgvector postgis/postgis timescale/timescaledb", 0, 0)
    },
    Facts {
        // prometheus/prometheus:CHANGELOG.md, 3.0.0
        gone: &[(
            (3, 0),
            "alertmanager.timeout storage.tsdb.allow-overlapping-blocks storage.tsdb.retention",
        )],
        ..facts("prom/prometheus prometheus/prometheus", 0, 0)
    },
    Facts {
        // docker-library/rabbitmq:docker-entrypoint.sh `deprecatedEnvVars`
        retired: "RABBITMQ_DEFAULT_PASS_FILE RABBITMQ_DEFAULT_USER_FILE \
            RABBITMQ_MANAGEMENT_SSL_CACERTFILE RABBITMQ_MANAGEMENT_SSL_CERTFILE \
            RABBITMQ_MANAGEMENT_SSL_DEPTH RABBITMQ_MANAGEMENT_SSL_FAIL_IF_NO_PEER_CERT \
            RABBITMQ_MANAGEMENT_SSL_KEYFILE RABBITMQ_MANAGEMENT_SSL_VERIFY \
            RABBITMQ_SSL_CACERTFILE RABBITMQ_SSL_CERTFILE RABBITMQ_SSL_DEPTH \
            RABBITMQ_SSL_FAIL_IF_NO_PEER_CERT RABBITMQ_SSL_KEYFILE RABBITMQ_SSL_VERIFY \
            RABBITMQ_VM_MEMORY_HIGH_WATERMARK",
        ..facts("rabbitmq", 6, 70)
    },
    Facts { directives: REDIS, ..facts("redis", 0, 0) },
    facts("sonarqube", 60, 1000),
    healthy("spiffe/spire-server", &[8080]),
    Facts {
        // docker-library/wordpress:wp-config-docker.php
        needs: Some(Server {
            data: "/var/www/html /var/www/html/wp-content",
            ..server(&["WORDPRESS_DB_HOST"], "mysql", 3306)
        }),
        ..facts("wordpress", 0, 0)
    },
];

/// The rows of the table by each of their names: every container that starts is looked up several times.
static BY_NAME: LazyLock<OrderedMap<&str, &Facts>> = LazyLock::new(|| {
    let names = |own: &'static Facts| own.names.split_whitespace().map(move |name| (name, own));
    // Of two rows with one name the first counts.
    TABLE.iter().rev().flat_map(names).collect()
});

/// What is known of the program of an image.
#[must_use]
pub fn facts_of(image: &str) -> Option<&'static Facts> {
    BY_NAME.get(repository(image)).copied()
}

/// The least that the program of an image holds \[bytes\].
#[must_use]
pub fn least_memory(image: &str) -> u64 {
    // MySQL 5 was smaller.
    let is_small = repository(image) == "mysql" && version(tag(image)) < (8, 0);
    let facts = facts_of(image).filter(|_| !is_small);
    facts.map_or(0, |own| own.memory << 20)
}

/// The memory that the program of an image holds at least when nobody sets the size of its heap \[bytes\];
/// 0 when nothing is known of it.
#[must_use]
pub fn unbound_memory(image: &str) -> u64 {
    let own = facts_of(image).map(|own| own.unbound);
    own.filter(|(_, until)| version(tag(image)) <= *until).map_or(0, |(size, _)| size << 20)
}

/// The heap that a program takes at once \[bytes\], by the words that it is told.
#[must_use]
pub fn heap<'a>(image: &str, told: impl Iterator<Item = &'a str>) -> Option<u64> {
    let words: Vec<&str> = told.flat_map(str::split_whitespace).collect();
    let touches = facts_of(image).is_some_and(|own| own.touches)
        || words.iter().any(|own| own.ends_with("+AlwaysPreTouch"));
    let size = words.iter().find_map(|own| own.strip_prefix("-Xms")).filter(|_| touches)?;
    let end = size.find(|letter: char| !letter.is_ascii_digit()).unwrap_or(size.len());
    let shift = match size[end..].to_ascii_lowercase().as_str() {
        "k" => 10,
        "m" => 20,
        "g" => 30,
        _ => 0,
    };
    size[..end].parse::<u64>().ok()?.checked_mul(1 << shift)
}

impl Facts {
    /// Whether the program ends at once because it is told something that it does not take.
    pub fn refuses<'a>(
        &self,
        image: &str,
        mut variables: impl Iterator<Item = (&'a str, &'a str)>,
        options: impl Iterator<Item = &'a str>,
    ) -> bool {
        let version = version(tag(image));
        let options: Vec<&str> = options.collect();
        let is_gone = |option: &str| {
            let name = option.trim_start_matches("--").split('=').next().unwrap_or_default();
            let name = name.replace('_', "-");
            let mut gone = self.gone.iter().filter(|(since, _)| version >= *since);
            option.starts_with("--") && gone.any(|(_, all)| is_in(all, &name))
        };
        let is_unknown = |option: &str, next: Option<&&str>| {
            let word = option.strip_prefix("--").unwrap_or_default().to_ascii_lowercase();
            let name = word.split(' ').next().unwrap_or_default();
            let may_be_new = || {
                version >= REDIS_UNTIL && !self.directives.split(' ').any(|own| is_slip(name, own))
            };
            let of_module = REDIS_MODULES.iter().any(|own| name.starts_with(own));
            let is_known = of_module || is_in(self.directives, name) || may_be_new();
            // The value stands in the same word, or is the next one.
            let next =
                next.filter(|own| !own.starts_with("--")).map(|own| own.to_ascii_lowercase());
            let value = word.split(' ').nth(1).or(next.as_deref()).unwrap_or_default();
            let unit = value.trim_start_matches(|own: char| own.is_ascii_digit());
            let is_size = is_in(REDIS_SIZES, name);
            let is_odd = is_size && unit != value && !REDIS_UNITS.contains(&unit);
            !name.is_empty() && !self.directives.is_empty() && (!is_known || is_odd)
        };
        let is_retired =
            |(name, value): (&str, &str)| !value.is_empty() && is_in(self.retired, name);
        variables.any(|own| self.refuses.contains(&own) || is_retired(own))
            || options.iter().any(|own| is_gone(own))
            || (0..options.len()).any(|at| is_unknown(options[at], options.get(at + 1)))
            || !self.settings.is_empty() && has_bad_setting(self.settings, tag(image), &options)
    }

    /// Whether a program is not in the image any more.
    #[must_use]
    pub fn lacks(&self, image: &str, program: &str) -> bool {
        let version = version(tag(image));
        let mut without = self.without.iter().filter(|(since, _)| version >= *since);
        without.any(|(_, all)| is_in(all, program))
    }
}

#[cfg(test)]
mod tests;
