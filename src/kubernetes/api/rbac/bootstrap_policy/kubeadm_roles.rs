//! The roles and bindings that kubeadm creates for administrators, for nodes that join the cluster, and for
//! its add-ons. They are not recreated if they are deleted.
//!
//! Source: kubernetes/kubernetes:cmd/kubeadm/app/phases/{kubeconfig,bootstraptoken,kubelet,uploadconfig},
//! cmd/kubeadm/app/phases/addons/{dns,proxy}.

/// The roles and their rules; see [`super`] for the format.
pub(super) const ROLES: &str = "
kubeadm:get-nodes
 get core nodes
system:coredns
 list,watch core endpoints,namespaces,pods,services
 list,watch discovery.k8s.io endpointslices
kube-public/kubeadm:bootstrap-signer-clusterinfo
 get core configmaps cluster-info
kube-system/kube-proxy
 get core configmaps kube-proxy
kube-system/kubeadm:kubelet-config
 get core configmaps kubelet-config
kube-system/kubeadm:nodes-kubeadm-config
 get core configmaps kubeadm-config
";

pub(super) const BINDINGS: &str = "
kubeadm:cluster-admins as=cluster-admin group/kubeadm:cluster-admins
kubeadm:get-nodes group/system:bootstrappers:kubeadm:default-node-token
kubeadm:kubelet-bootstrap as=system:node-bootstrapper group/system:bootstrappers:kubeadm:default-node-token
kubeadm:node-autoapprove-bootstrap as=system:certificates.k8s.io:certificatesigningrequests:nodeclient \
    group/system:bootstrappers:kubeadm:default-node-token
kubeadm:node-autoapprove-certificate-rotation \
    as=system:certificates.k8s.io:certificatesigningrequests:selfnodeclient group/system:nodes
kubeadm:node-proxier as=system:node-proxier account/kube-proxy
system:coredns account/coredns
kube-public/kubeadm:bootstrap-signer-clusterinfo user/system:anonymous
kube-system/kube-proxy group/system:bootstrappers:kubeadm:default-node-token
kube-system/kubeadm:kubelet-config group/system:nodes group/system:bootstrappers:kubeadm:default-node-token
kube-system/kubeadm:nodes-kubeadm-config group/system:nodes \
    group/system:bootstrappers:kubeadm:default-node-token
";
