//! Default roles of cluster components other than controllers, and of common add-ons.
//!
//! Source: kubernetes/kubernetes:plugin/pkg/auth/authorizer/rbac/bootstrappolicy/policy.go `NodeRules`,
//! `ClusterRoles`, `ClusterRoleBindings`, namespace_policy.go (1.37).

/// The roles and their rules; see [`super`] for the format.
pub(super) const ROLES: &str = "
system:auth-delegator
 create authentication.k8s.io tokenreviews
 create authorization.k8s.io subjectaccessreviews
system:certificates.k8s.io:certificatesigningrequests:nodeclient
 create certificates.k8s.io certificatesigningrequests/nodeclient
system:certificates.k8s.io:certificatesigningrequests:selfnodeclient
 create certificates.k8s.io certificatesigningrequests/selfnodeclient
system:certificates.k8s.io:kube-apiserver-client-approver
 approve certificates.k8s.io signers kubernetes.io/kube-apiserver-client
system:certificates.k8s.io:kube-apiserver-client-kubelet-approver
 approve certificates.k8s.io signers kubernetes.io/kube-apiserver-client-kubelet
system:certificates.k8s.io:kubelet-serving-approver
 approve certificates.k8s.io signers kubernetes.io/kubelet-serving
system:certificates.k8s.io:legacy-unknown-approver
 approve certificates.k8s.io signers kubernetes.io/legacy-unknown
system:heapster
 read core events,namespaces,nodes,pods
 read extensions deployments
system:kube-aggregator
 read core endpoints,services
system:kube-controller-manager
 events
 create coordination.k8s.io leases
 get,update coordination.k8s.io leases kube-controller-manager
 create core secrets,serviceaccounts
 delete core secrets
 get core configmaps,namespaces,secrets,serviceaccounts
 update core secrets,serviceaccounts
 create authentication.k8s.io tokenreviews
 create authorization.k8s.io subjectaccessreviews
 list,watch * *
 create core serviceaccounts/token
system:kube-dns
 list,watch core endpoints,services
system:kube-scheduler
 events
 create coordination.k8s.io leases
 get,list,update,watch coordination.k8s.io leases kube-scheduler
 read,write coordination.k8s.io leasecandidates
 read core nodes
 delete,get,list,watch core pods
 create core bindings,pods/binding
 patch,update core pods/status
 read core replicationcontrollers,services
 read apps,extensions replicasets
 read apps statefulsets
 read policy poddisruptionbudgets
 read core persistentvolumeclaims,persistentvolumes
 create authentication.k8s.io tokenreviews
 create authorization.k8s.io subjectaccessreviews
 read storage.k8s.io csinodes
 read storage.k8s.io volumeattachments
 read core namespaces
 read storage.k8s.io csidrivers
 read storage.k8s.io csistoragecapacities
 read resource.k8s.io deviceclasses
 read,patch,update resource.k8s.io resourceclaims
 read,patch,update resource.k8s.io resourceclaims/status
 update core pods/finalizers
 read resource.k8s.io resourceslices
 create,delete resource.k8s.io resourceclaims
 read resource.k8s.io devicetaintrules
 patch,update resource.k8s.io resourceclaims/binding
system:kubelet-api-admin
 read core nodes
 proxy core nodes
 * core nodes/log,nodes/metrics,nodes/proxy,nodes/stats
 * core nodes/configz,nodes/healthz,nodes/pods
system:node
 create authentication.k8s.io tokenreviews
 create authorization.k8s.io localsubjectaccessreviews,subjectaccessreviews
 read core services
 create,get,list,watch core nodes
 patch,update core nodes/status
 patch,update core nodes
 events
 read core pods
 create,delete core pods
 patch,update core pods/status
 create core pods/eviction
 read core configmaps,secrets
 get core persistentvolumeclaims,persistentvolumes
 get core endpoints
 create,get,list,watch certificates.k8s.io certificatesigningrequests
 create,delete,get,patch,update coordination.k8s.io leases
 get storage.k8s.io volumeattachments
 create core serviceaccounts/token
 get,patch,update core persistentvolumeclaims/status
 read storage.k8s.io csidrivers
 create,delete,get,patch,update storage.k8s.io csinodes
 read node.k8s.io runtimeclasses
 get resource.k8s.io resourceclaims
 deletecollection resource.k8s.io resourceslices
 read certificates.k8s.io clustertrustbundles
 get core serviceaccounts
 create,get,list,watch certificates.k8s.io podcertificaterequests
system:node-bootstrapper
 create,get,list,watch certificates.k8s.io certificatesigningrequests
system:node-problem-detector
 get core nodes
 patch core nodes/status
 events
system:node-proxier
 list,watch core endpoints,services
 read core nodes
 events
 list,watch networking.k8s.io servicecidrs
 list,watch discovery.k8s.io endpointslices
system:persistent-volume-provisioner
 create,delete,get,list,watch core persistentvolumes
 get,list,update,watch core persistentvolumeclaims
 read storage.k8s.io storageclasses
 watch core events
 events
system:volume-scheduler
 read,patch,update core persistentvolumes
 read storage.k8s.io storageclasses
 read,patch,update core persistentvolumeclaims
";

/// The ClusterRoleBindings. `system:node` has no subjects, because kubelets use the Node authorizer.
pub(super) const BINDINGS: &str = "
system:kube-controller-manager user/system:kube-controller-manager
system:kube-dns account/kube-dns
system:kube-scheduler user/system:kube-scheduler
system:node
system:node-proxier user/system:kube-proxy
system:volume-scheduler user/system:kube-scheduler
";

pub(super) const NAMESPACED_ROLES: &str = "
kube-system/extension-apiserver-authentication-reader
 read core configmaps extension-apiserver-authentication
kube-system/system:controller:bootstrap-signer
 read core secrets
kube-system/system:controller:cloud-provider
 create,get,list,watch core configmaps
kube-system/system:controller:token-cleaner
 delete,get,list,watch core secrets
 events
kube-system/system::leader-locking-kube-controller-manager
 create,get,list,update,watch coordination.k8s.io leases
 create,get,list,update,watch coordination.k8s.io leasecandidates
kube-system/system::leader-locking-kube-scheduler
 create,get,list,update,watch coordination.k8s.io leases
 create,get,list,update,watch coordination.k8s.io leasecandidates
kube-public/system:controller:bootstrap-signer
 read core configmaps
 update core configmaps cluster-info
 events
";

pub(super) const NAMESPACED_BINDINGS: &str = "
kube-system/system::extension-apiserver-authentication-reader as=extension-apiserver-authentication-reader \
    user/system:kube-controller-manager user/system:kube-scheduler
kube-system/system::leader-locking-kube-controller-manager user/system:kube-controller-manager \
    account/kube-controller-manager account/leader-election-controller
kube-system/system::leader-locking-kube-scheduler user/system:kube-scheduler account/kube-scheduler
kube-system/system:controller:bootstrap-signer account/bootstrap-signer
kube-system/system:controller:cloud-provider account/cloud-provider
kube-system/system:controller:token-cleaner account/token-cleaner
kube-public/system:controller:bootstrap-signer account/bootstrap-signer
";
