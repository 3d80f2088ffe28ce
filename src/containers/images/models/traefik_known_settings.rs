//! Traefik's known settings, shared by its options, environment variables and configuration file.

/// The child keys of each key, across all versions since 2. `*` is a user-defined name.
/// Source: traefik/traefik:docs/content/reference/static-configuration/cli-ref.md,
/// docs/content/reference/install-configuration/configuration-options.md.
const SETTINGS_TREE: &str = "\
    traefik: accesslog api certificatesresolvers core entrypoints experimental global hostresolver \
    hub log metrics ocsp pilot ping providers serverstransport spiffe tcpserverstransport tracing \
    accesslog: addinternals bufferingsize dualoutput fields filepath filters format otlp acme: \
    cacertificates caserver caservername casystemcertpool certificatesduration certificatetimeout \
    clientresponseheadertimeout clienttimeout disablecommonname dnschallenge eab email \
    emailaddresses httpchallenge keytype preferredchain profile storage tlschallenge \
    additionallabels: * api: basepath dashboard dashboardname debug disabledashboardad insecure \
    basic: httpbasicauthuser httpbasicpassword certificatesresolvers: * certificatesresolvers*: \
    acme tailscale collector: endpoint password user consul: endpoints namespace namespaces \
    password rootkey tls token username consulcatalog: cache connectaware connectbydefault \
    constraints defaultrule endpoint exposedbydefault namespace namespaces prefix refreshinterval \
    requireconsistent servicename stale strictchecks watch core: defaultrulesyntax datadog: \
    addentrypointslabels address addrouterslabels addserviceslabels bagageprefixheadername debug \
    globaltag globaltags localagenthostport localagentsocket parentidheadername prefix \
    prioritysampling pushinterval samplingpriorityheadername traceidheadername devplugin: gopath \
    modulename dnschallenge: delaybeforecheck disablepropagationcheck propagation provider \
    resolvers docker: allowemptyservices constraints defaultrule endpoint exposedbydefault \
    httpclienttimeout network password swarmmode swarmmoderefreshseconds tls usebindportip \
    username watch domains: main sans eab: hmacencoded kid ecs: accesskeyid autodiscoverclusters \
    clusters constraints defaultrule ecsanywhere exposedbydefault healthytasksonly refreshseconds \
    region secretaccesskey elastic: secrettoken serverurl serviceenvironment encodedcharacters: \
    allowencodedbackslash allowencodedhash allowencodednullcharacter allowencodedpercent \
    allowencodedquestionmark allowencodedsemicolon allowencodedslash endpoint: address datacenter \
    endpointwaittime httpauth region scheme tls token entrypoint: permanent priority scheme to \
    entrypoints: * entrypoints*: address allowacmebypass asdefault enablehttp3 forwardedheaders \
    http http2 http3 observability proxyprotocol reuseport transport udp etcd: endpoints namespace \
    password rootkey tls token username experimental: abortonpluginfailure devplugin fastproxy \
    http3 hub knative kubernetesgateway kubernetesingressnginx localplugins otlplogs plugins \
    fastproxy: debug fields: defaultmode headers names queryparameters file: \
    debugloggeneratedtemplate directory filename watch filters: minduration retryattempts \
    statuscodes forwardedheaders: addxforwardedschemeheaders connection insecure \
    notappendxforwardedfor trustedips forwardingtimeouts: dialtimeout idleconntimeout \
    responseheadertimeout global: checknewversion notappendxforwardedfor sendanonymoususage \
    globalattributes: * globaltags: * grpc: endpoint headers insecure tls haystack: \
    baggageprefixheadername globaltag localagenthost localagentport parentidheadername \
    spanidheadername traceidheadername headerlabels: * headers: * defaultmode names hostresolver: \
    cnameflattening resolvconfig resolvdepth http: encodedcharacters encodequerysemicolons \
    endpoint headers maxheaderbytes maxresponsebodysize middlewares pollinterval polltimeout \
    redirections sanitizepath tls underscoreheadersstrategy http2: maxconcurrentstreams \
    maxdecoderheadertablesize maxencoderheadertablesize http3: advertisedport httpauth: password \
    username httpchallenge: delay entrypoint hub: tls influxdb: addentrypointslabels \
    additionallabels address addrouterslabels addserviceslabels database password protocol \
    pushinterval retentionpolicy username influxdb2: addentrypointslabels additionallabels address \
    addrouterslabels addserviceslabels bucket org pushinterval token ingressendpoint: hostname ip \
    publishedservice instana: enableautoprofile localagenthost localagentport loglevel \
    ipallowliststrategy: depth excludedips ipv6subnet jaeger: collector disableattemptreconnecting \
    gen128bit localagenthostport propagation samplingparam samplingserverurl samplingtype \
    tracecontextheadername knative: certauthfilepath endpoint labelselector namespaces \
    privateentrypoints privateservice publicentrypoints publicservice throttleduration token \
    kubernetescrd: allowcrossnamespace allowemptyservices allowexternalnameservices \
    certauthfilepath crossprovidernamespaces disableclusterscoperesources disablepasshostheaders \
    endpoint ingressclass labelselector namespaces nativelbbydefault throttleduration token \
    kubernetesgateway: burst certauthfilepath crossprovidernamespaces endpoint experimentalchannel \
    labelselector namespaces nativelbbydefault qps statusaddress throttleduration token \
    kubernetesingress: allowemptyservices allowexternalnameservices certauthfilepath \
    crossprovidernamespaces disableclusterscoperesources disableingressclasslookup \
    disablepasshostheaders endpoint ingressclass ingressendpoint labelselector namespaces \
    nativelbbydefault reportnodeinternalips strictprefixmatching throttleduration token \
    kubernetesingressnginx: allowcrossnamespaceresources allowsnippetannotations certauthfilepath \
    clientbodybuffersize controllerclass customhttperrors defaultbackendservice \
    disablesvcexternalname endpoint globalallowedresponseheaders globalauthurl httpentrypoint \
    httpsentrypoint ingressclass ingressclassbyname ipallowliststrategy proxybodysize \
    proxybuffering proxybuffersize proxybuffersnumber proxyconnecttimeout proxynextupstream \
    proxynextupstreamtimeout proxynextupstreamtries proxyreadtimeout proxyrequestbuffering \
    proxysendtimeout publishservice publishstatusaddress strictvalidatepathtype throttleduration \
    token upstreamkeepalivetimeout watchingresswithoutclass watchnamespace watchnamespaceselector \
    lifecycle: gracetimeout requestacceptgracetimeout localplugins: * localplugins*: modulename \
    settings log: compress filepath format level maxage maxbackups maxsize nocolor otlp marathon: \
    basic constraints dcostoken defaultrule dialertimeout endpoint exposedbydefault \
    forcetaskhostname keepalive respectreadinesschecks responseheadertimeout tls \
    tlshandshaketimeout trace watch metrics: addinternals datadog influxdb influxdb2 otlp \
    prometheus statsd names: * nomad: allowemptyservices constraints defaultrule endpoint \
    exposedbydefault namespace namespaces prefix refreshinterval stale throttleduration watch \
    observability: accesslogs metrics traceverbosity tracing ocsp: responderoverrides otlp: \
    addentrypointslabels addrouterslabels addserviceslabels explicitboundaries grpc http \
    pushinterval resourceattributes servicename pilot: dashboard token ping: entrypoint \
    manualrouting terminatingstatuscode plugin: * plugins: * plugins*: hash modulename settings \
    version privateservice: name namespace prometheus: addentrypointslabels addrouterslabels \
    addserviceslabels buckets entrypoint headerlabels manualrouting propagation: delaybeforechecks \
    disableanschecks disablechecks requireallrns providers: consul consulcatalog docker ecs etcd \
    file http knative kubernetescrd kubernetesgateway kubernetesingress kubernetesingressnginx \
    marathon nomad plugin precedence providersthrottleduration rancher redis rest swarm zookeeper \
    proxyprotocol: insecure trustedips publicservice: name namespace queryparameters: defaultmode \
    rancher: constraints defaultrule enableservicehealthfilter exposedbydefault intervalpoll \
    prefix refreshseconds watch redirections: entrypoint redis: db endpoints namespace password \
    rootkey sentinel tls token username resourceattributes: * responderoverrides: * \
    respondingtimeouts: idletimeout readtimeout writetimeout rest: insecure sentinel: \
    latencystrategy mastername password randomstrategy replicastrategy usedisconnectedreplicas \
    username serverstransport: forwardingtimeouts insecureskipverify maxidleconnsperhost rootcas \
    spiffe service: name namespace settings: envs mounts useunsafe spiffe: ids trustdomain \
    workloadapiaddr statsd: addentrypointslabels address addrouterslabels addserviceslabels prefix \
    pushinterval statusaddress: hostname ip service swarm: allowemptyservices constraints \
    defaultrule endpoint exposedbydefault httpclienttimeout network password refreshseconds tls \
    usebindportip username watch tcpserverstransport: dialkeepalive dialtimeout terminationdelay \
    tls tls: ca caoptional cert certresolver domains insecure insecureskipverify key options \
    rootcas spiffe tlschallenge: delay tracing: addinternals capturedrequestheaders \
    capturedresponseheaders datadog elastic globalattributes haystack instana jaeger otlp \
    resourceattributes safequeryparams samplerate servicename spannamelimit zipkin transport: \
    keepalivemaxrequests keepalivemaxtime lifecycle respondingtimeouts udp: timeout zipkin: \
    httpendpoint id128bit samespan samplerate zookeeper: endpoints namespace password rootkey tls \
    token username";
/// Source: traefik/traefik:docs/content/migrate/v2-to-v3-details.md.
const REMOVED_IN_V3: &str = "\
    entrypoints.*.enablehttp3 experimental.http3 metrics.influxdb pilot providers.consul.namespace \
    providers.consul.password providers.consul.username providers.consulcatalog.namespace \
    providers.docker.swarmmode providers.docker.swarmmoderefreshseconds \
    providers.kubernetescrd.disablepasshostheaders \
    providers.kubernetesingress.disablepasshostheaders providers.marathon \
    providers.nomad.namespace providers.rancher providers.zookeeper.tls tracing.datadog \
    tracing.elastic tracing.haystack tracing.instana tracing.jaeger tracing.spannamelimit \
    tracing.zipkin";

/// Whether a Traefik version accepts a setting such as `entrypoints.web.address`.
///
/// Simplified: any key is accepted under a parent with no listed children.
pub(crate) fn is_known_setting(version: (u32, u32), name: &str) -> bool {
    let parts: Vec<&str> =
        name.split('.').map(|part| part.split('[').next().unwrap_or(part)).collect();
    let is_removed = |pattern: &str| {
        let removed: Vec<&str> = pattern.split('.').collect();
        removed.len() <= parts.len()
            && removed.iter().zip(&parts).all(|(removed, part)| *removed == "*" || removed == part)
    };
    if version >= (3, 0) && REMOVED_IN_V3.split(' ').any(is_removed) {
        return false;
    }
    let mut parent = "traefik".to_owned();
    for part in parts {
        let Some(children) = child_keys(&parent) else { return true };
        parent = if children.contains(&part) {
            part.to_owned()
        } else if children.contains(&"*") {
            format!("{parent}*")
        } else {
            return false;
        };
    }
    true
}

fn child_keys(parent: &str) -> Option<Vec<&'static str>> {
    let mut words = SETTINGS_TREE.split(' ');
    words.find(|word| word.strip_suffix(':') == Some(parent))?;
    Some(words.take_while(|word| !word.ends_with(':')).collect())
}
