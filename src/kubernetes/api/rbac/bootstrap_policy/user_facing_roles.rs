//! The default user-facing roles, including those granted to all users.
//!
//! Source: kubernetes/kubernetes:plugin/pkg/auth/authorizer/rbac/bootstrappolicy/policy.go `viewRules`,
//! `editRules`, `ClusterRoles` (1.37).

/// The roles and their rules; see [`super`] for the format. An aggregated role must be listed after the roles
/// that it aggregates.
pub(super) const ROLES: &str = "
cluster-admin
 * * *
 * url *
system:aggregate-to-admin joins=admin
 create authorization.k8s.io localsubjectaccessreviews
 read,write rbac.authorization.k8s.io rolebindings,roles
system:aggregate-to-edit joins=edit
 read core pods/attach,pods/exec,pods/portforward,pods/proxy,secrets,services/proxy
 impersonate core serviceaccounts
 write core pods,pods/attach,pods/exec,pods/portforward,pods/proxy
 create core pods/eviction
 write core configmaps,persistentvolumeclaims,replicationcontrollers,replicationcontrollers/scale,\
    secrets,serviceaccounts,services,services/proxy
 create core serviceaccounts/token
 write core,events.k8s.io events
 write apps daemonsets,deployments,deployments/rollback,deployments/scale,replicasets,replicasets/scale,\
    statefulsets,statefulsets/scale
 write autoscaling horizontalpodautoscalers
 write batch cronjobs,jobs
 write extensions daemonsets,deployments,deployments/rollback,deployments/scale,ingresses,networkpolicies,\
    replicasets,replicasets/scale,replicationcontrollers/scale
 write policy poddisruptionbudgets
 write networking.k8s.io ingresses,networkpolicies
 read,write coordination.k8s.io leases
 write resource.k8s.io resourceclaims,resourceclaimtemplates
system:aggregate-to-view joins=view
 read core configmaps,endpoints,persistentvolumeclaims,persistentvolumeclaims/status,pods,\
    replicationcontrollers,replicationcontrollers/scale,serviceaccounts,services,services/status
 read core bindings,limitranges,namespaces/status,pods/log,pods/status,replicationcontrollers/status,\
    resourcequotas,resourcequotas/status
 read core namespaces
 read core,events.k8s.io events
 read discovery.k8s.io endpointslices
 read apps controllerrevisions,daemonsets,daemonsets/status,deployments,deployments/scale,\
    deployments/status,replicasets,replicasets/scale,replicasets/status,statefulsets,statefulsets/scale,\
    statefulsets/status
 read autoscaling horizontalpodautoscalers,horizontalpodautoscalers/status
 read batch cronjobs,cronjobs/status,jobs,jobs/status
 read extensions daemonsets,daemonsets/status,deployments,deployments/scale,deployments/status,ingresses,\
    ingresses/status,networkpolicies,replicasets,replicasets/scale,replicasets/status,\
    replicationcontrollers/scale
 read policy poddisruptionbudgets,poddisruptionbudgets/status
 read networking.k8s.io ingresses,ingresses/status,networkpolicies
 read resource.k8s.io resourceclaims,resourceclaims/status,resourceclaimtemplates
view joins=edit gathers
edit joins=admin gathers
admin gathers
system:basic-user
 create authorization.k8s.io selfsubjectaccessreviews,selfsubjectrulesreviews
 create authentication.k8s.io selfsubjectreviews
system:cluster-trust-bundle-discovery
 read certificates.k8s.io clustertrustbundles
system:discovery
 get url /api,/api/*,/apis,/apis/*,/healthz,/livez,/openapi,/openapi/*,/readyz,/version,/version/
system:monitoring
 get url /flagz,/healthz,/healthz/*,/livez,/livez/*,/metrics,/metrics/slis,/readyz,/readyz/*,/statusz
 get core nodes/metrics
system:public-info-viewer
 get url /healthz,/livez,/readyz,/version,/version/
system:service-account-issuer-discovery
 get url /.well-known/openid-configuration,/.well-known/openid-configuration/,/openid/v1/jwks,\
    /openid/v1/jwks/
";

/// The default ClusterRoleBindings.
pub(super) const BINDINGS: &str = "
cluster-admin group/system:masters
system:basic-user group/system:authenticated
system:cluster-trust-bundle-discovery group/system:serviceaccounts
system:discovery group/system:authenticated
system:monitoring group/system:monitoring
system:public-info-viewer group/system:authenticated group/system:unauthenticated
system:service-account-issuer-discovery group/system:serviceaccounts
";
