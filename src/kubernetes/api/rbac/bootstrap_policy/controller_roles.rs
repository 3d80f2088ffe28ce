//! The default least-privilege roles of the controllers' service accounts.
//!
//! Source: kubernetes/kubernetes:plugin/pkg/auth/authorizer/rbac/bootstrappolicy/controller_policy.go
//! (1.37, with the feature gates that are on by default).

/// The prefix of controller role names.
pub(super) const PREFIX: &str = "system:controller:";

/// The roles and their rules; see [`super`] for the format.
pub(super) const ROLES: &str = "
system:controller:attachdetach-controller
 list,watch core persistentvolumeclaims,persistentvolumes
 read core nodes
 patch,update core nodes/status
 list,watch core pods
 events
 create,delete,get,list,watch storage.k8s.io volumeattachments
 read storage.k8s.io csidrivers
 read storage.k8s.io csinodes
system:controller:certificate-controller
 delete,get,list,watch certificates.k8s.io certificatesigningrequests
 update certificates.k8s.io certificatesigningrequests/approval,certificatesigningrequests/status
 approve certificates.k8s.io signers kubernetes.io/kube-apiserver-client-kubelet
 sign certificates.k8s.io signers kubernetes.io/kube-apiserver-client,\
    kubernetes.io/kube-apiserver-client-kubelet,kubernetes.io/kubelet-serving,kubernetes.io/legacy-unknown
 create authorization.k8s.io subjectaccessreviews
 events
system:controller:clusterrole-aggregation-controller
 escalate,get,list,patch,update,watch rbac.authorization.k8s.io clusterroles
system:controller:cronjob-controller
 get,list,update,watch batch cronjobs
 create,delete,get,list,patch,update,watch batch jobs
 update batch cronjobs/status
 update batch cronjobs/finalizers
 delete,list,watch core pods
 events
system:controller:daemon-set-controller
 read apps,extensions daemonsets
 update apps,extensions daemonsets/status
 update apps,extensions daemonsets/finalizers
 list,watch core nodes
 create,delete,list,patch,watch core pods
 create core pods/binding
 create,delete,get,list,patch,update,watch apps controllerrevisions
 events
system:controller:deployment-controller
 get,list,update,watch apps,extensions deployments
 update apps,extensions deployments/status
 update apps,extensions deployments/finalizers
 create,delete,get,list,patch,update,watch apps,extensions replicasets
 get,list,update,watch core pods
 events
system:controller:device-taint-eviction-controller
 delete,get,list,watch core pods
 patch,update core pods/status
 read resource.k8s.io resourceclaims
 read resource.k8s.io resourceslices
 read resource.k8s.io deviceclasses
 events
 patch,update resource.k8s.io devicetaintrules/status
 read resource.k8s.io devicetaintrules
system:controller:disruption-controller
 read apps,extensions deployments
 read apps,extensions replicasets
 read core replicationcontrollers
 read policy poddisruptionbudgets
 read apps statefulsets
 update policy poddisruptionbudgets/status
 patch,update core pods/status
 get * */scale
 events
system:controller:endpoint-controller
 read core pods,services
 create,delete,get,list,update,watch core endpoints
 create core endpoints/restricted
 events
system:controller:endpointslice-controller
 read core nodes,pods,services
 update core services/finalizers
 create,delete,get,list,update,watch discovery.k8s.io endpointslices
 events
system:controller:endpointslicemirroring-controller
 read core endpoints,services
 update core services/finalizers
 update core endpoints/finalizers
 create,delete,get,list,update,watch discovery.k8s.io endpointslices
 events
system:controller:ephemeral-volume-controller
 read core pods
 update core pods/finalizers
 create,get,list,watch core persistentvolumeclaims
 events
system:controller:expand-controller
 read,patch,update core persistentvolumes
 patch,update core persistentvolumeclaims/status
 read core persistentvolumeclaims
 events
system:controller:generic-garbage-collector
 delete,get,list,patch,update,watch * *
 events
system:controller:horizontal-pod-autoscaler
 read autoscaling horizontalpodautoscalers
 update autoscaling horizontalpodautoscalers/status
 get,update * */scale
 list,watch core pods
 list,watch metrics.k8s.io pods
 read custom.metrics.k8s.io *
 read external.metrics.k8s.io *
 events
system:controller:job-controller
 read,patch,update batch jobs
 update batch jobs/status
 update batch jobs/finalizers
 create,delete,list,patch,watch core pods
 events
system:controller:kube-apiserver-serving-clustertrustbundle-publisher
 attest certificates.k8s.io signers kubernetes.io/kube-apiserver-serving
 create,delete,list,update,watch certificates.k8s.io clustertrustbundles
 events
system:controller:legacy-service-account-token-cleaner
 get core configmaps kube-apiserver-legacy-service-account-token-tracking
 delete,patch core secrets
system:controller:namespace-controller
 delete,get,list,watch core namespaces
 update core namespaces/finalize,namespaces/status
 delete,deletecollection,get,list,watch * *
system:controller:node-controller
 delete,get,list,patch,update,watch core nodes
 patch,update core nodes/status
 patch,update core pods/status
 delete,get,list,watch core pods
 read coordination.k8s.io leases
 events
system:controller:persistent-volume-binder
 create,delete,get,list,update,watch core persistentvolumes
 update core persistentvolumes/status
 get,list,update,watch core persistentvolumeclaims
 update core persistentvolumeclaims/status
 create,delete,get,list,watch core pods
 read storage.k8s.io storageclasses
 list,watch core nodes
 events
 watch core events
system:controller:pod-garbage-collector
 delete,list,watch core pods
 read core nodes
 patch core pods/status
system:controller:podcertificaterequestcleaner
 delete,get,list,watch certificates.k8s.io podcertificaterequests
system:controller:pv-protection-controller
 get,list,update,watch core persistentvolumes
 events
system:controller:pvc-protection-controller
 get,list,update,watch core persistentvolumeclaims
 update core persistentvolumeclaims/status
 read core pods
 events
system:controller:replicaset-controller
 get,list,update,watch apps,extensions replicasets
 update apps,extensions replicasets/status
 update apps,extensions replicasets/finalizers
 create,delete,list,patch,watch core pods
 events
system:controller:replication-controller
 get,list,update,watch core replicationcontrollers
 update core replicationcontrollers/status
 update core replicationcontrollers/finalizers
 create,delete,list,patch,watch core pods
 events
system:controller:resource-claim-controller
 read core pods
 update core pods/finalizers
 create,delete,get,list,watch resource.k8s.io resourceclaims
 patch,update resource.k8s.io resourceclaims,resourceclaims/status
 patch,update core pods/status
 events
 patch,update resource.k8s.io resourceclaims/binding
system:controller:resourcequota-controller
 list,watch * *
 update core resourcequotas/status
 events
system:controller:root-ca-cert-publisher
 create,update core configmaps
 events
system:controller:route-controller
 list,watch core nodes
 patch core nodes/status
 events
system:controller:selinux-warning-controller
 events
 read core persistentvolumes
 read core persistentvolumeclaims
 read core pods
 read storage.k8s.io csidrivers
system:controller:service-account-controller
 create core serviceaccounts
 events
system:controller:service-cidrs-controller
 read,patch,update networking.k8s.io servicecidrs
 patch,update networking.k8s.io servicecidrs/finalizers
 patch,update networking.k8s.io servicecidrs/status
 read networking.k8s.io ipaddresses
 events
system:controller:service-controller
 read core services
 patch,update core services/status
 list,watch core nodes
 events
system:controller:statefulset-controller
 list,watch core pods
 read apps statefulsets
 update apps statefulsets/status
 update apps statefulsets/finalizers
 create,delete,get,patch,update core pods
 create,delete,get,list,patch,update,watch apps controllerrevisions
 create,get,list,watch core persistentvolumeclaims
 delete,update core persistentvolumeclaims
 update core pods/finalizers
 events
system:controller:storage-version-migrator-controller
 list,patch * *
 get apiextensions.k8s.io customresourcedefinitions
 patch apiextensions.k8s.io customresourcedefinitions/status
 update storagemigration.k8s.io storageversionmigrations/status
system:controller:ttl-after-finished-controller
 delete,get,list,watch batch jobs
 events
system:controller:ttl-controller
 list,patch,update,watch core nodes
 events
system:controller:validatingadmissionpolicy-status-controller
 read admissionregistration.k8s.io validatingadmissionpolicies
 get,patch,update admissionregistration.k8s.io validatingadmissionpolicies/status
 events
system:controller:volumeattributesclass-protection-controller
 read core persistentvolumeclaims
 read core persistentvolumes
 get,list,update,watch storage.k8s.io volumeattributesclasses
 events
";
