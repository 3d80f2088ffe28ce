# The Prometheus operator, with the rights that it needs for its servers. A real cluster gets it from bundle.yaml of
# github.com/prometheus-operator/prometheus-operator.
apiVersion: v1
kind: ServiceAccount
metadata: {name: prometheus-operator}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata: {name: prometheus-operator}
rules:
  - {apiGroups: [monitoring.coreos.com], resources: ["*"], verbs: ["*"]}
  - {apiGroups: [""], resources: [configmaps, secrets, services], verbs: ["*"]}
  - {apiGroups: [apps], resources: [statefulsets], verbs: ["*"]}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRoleBinding
metadata: {name: prometheus-operator}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: ClusterRole, name: prometheus-operator}
subjects: [{kind: ServiceAccount, name: prometheus-operator, namespace: default}]
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: prometheus-operator}
spec:
  selector: {matchLabels: {app: prometheus-operator}}
  template:
    metadata: {labels: {app: prometheus-operator}}
    spec:
      serviceAccountName: prometheus-operator
      containers: [{name: operator, image: "prometheus-operator/prometheus-operator:v0.93.1"}]
