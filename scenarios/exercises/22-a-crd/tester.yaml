# The test objects are sent from a pod, because a scenario with an invalid manifest does not load.
apiVersion: v1
kind: ConfigMap
metadata:
  name: tests
data:
  shortest.yaml: |
    apiVersion: shop.example/v1
    kind: Backup
    metadata: {name: shortest}
    spec: {database: db, days: 1}
  longest.yaml: |
    apiVersion: shop.example/v1
    kind: Backup
    metadata: {name: longest}
    spec: {database: orders, days: 30}
  plain.yaml: |
    apiVersion: shop.example/v1
    kind: Backup
    metadata: {name: plain}
    spec: {database: db}
  zero-days.yaml: |
    apiVersion: shop.example/v1
    kind: Backup
    metadata: {name: zero-days}
    spec: {database: db, days: 0}
  too-long.yaml: |
    apiVersion: shop.example/v1
    kind: Backup
    metadata: {name: too-long}
    spec: {database: db, days: 31}
  fraction.yaml: |
    apiVersion: shop.example/v1
    kind: Backup
    metadata: {name: fraction}
    spec: {database: db, days: 1.5}
  no-database.yaml: |
    apiVersion: shop.example/v1
    kind: Backup
    metadata: {name: no-database}
    spec: {days: 3}
  number.yaml: |
    apiVersion: shop.example/v1
    kind: Backup
    metadata: {name: number}
    spec: {database: 5}
  no-spec.yaml: |
    apiVersion: shop.example/v1
    kind: Backup
    metadata: {name: no-spec}
  typo.yaml: |
    apiVersion: shop.example/v1
    kind: Backup
    metadata: {name: typo}
    spec: {database: db, dasy: 3}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: tester
rules: [{apiGroups: [shop.example], resources: [backups], verbs: [create]}]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: tester
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: tester}
subjects: [{kind: ServiceAccount, name: default, namespace: default}]
---
apiVersion: v1
kind: Pod
metadata:
  name: tester
  labels:
    app: tester
spec:
  containers:
    - name: tester
      image: alpine/kubectl:1.34.1
      command: [sleep, infinity]
      volumeMounts: [{name: tests, mountPath: /tests}]
  volumes: [{name: tests, configMap: {name: tests}}]
