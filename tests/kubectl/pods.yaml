apiVersion: v1
kind: Pod
metadata:
  name: full
  labels: {tier: back, example.com/team: blue}
  annotations: {note: "two\nlines"}
spec:
  nodeName: n1
  terminationGracePeriodSeconds: 1
  securityContext: {seccompProfile: {type: RuntimeDefault}}
  tolerations: [{key: dedicated, value: db, effect: NoSchedule}]
  initContainers: [{name: setup, image: busybox, command: [sh, -c, "true"], resources: {requests: {cpu: 300m}}}]
  containers:
  - name: main
    image: nginx:1.27
    ports: [{containerPort: 80}, {containerPort: 53, protocol: UDP, name: dns}]
    env:
    - {name: PLAIN, value: text}
    - {name: POD, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
    - {name: NODE, valueFrom: {fieldRef: {fieldPath: spec.nodeName}}}
    - {name: MODE, valueFrom: {configMapKeyRef: {name: settings, key: mode}}}
    - {name: USER, valueFrom: {secretKeyRef: {name: login, key: user, optional: true}}}
    - {name: MEMORY, valueFrom: {resourceFieldRef: {resource: limits.memory, divisor: 1Mi}}}
    envFrom: [{prefix: APP_, secretRef: {name: login}}]
    resources: {requests: {cpu: 250m, memory: 100Mi}, limits: {cpu: "1", memory: 1Gi}}
    livenessProbe: {httpGet: {path: /, port: 80}}
    readinessProbe: {tcpSocket: {port: 80}, periodSeconds: 2}
    startupProbe: {exec: {command: [cat, /etc/hostname]}, periodSeconds: 1}
    volumeMounts: [{name: scratch, mountPath: /tmp/a, subPath: a}, {name: settings, mountPath: /etc/app, readOnly: true}]
  - {name: helper, image: busybox, args: [sleep, "3600"]}
  volumes:
  - {name: scratch, emptyDir: {sizeLimit: 1Gi}}
  - {name: settings, configMap: {name: settings}}
  - {name: login, secret: {secretName: login}}
  - {name: host, hostPath: {path: /var/log}}
  - {name: info, downwardAPI: {items: [{path: labels, fieldRef: {fieldPath: metadata.labels}}]}}
---
apiVersion: v1
kind: Pod
metadata: {name: plain, labels: {tier: front}}
spec:
  nodeName: n2
  terminationGracePeriodSeconds: 1
  containers: [{name: main, image: "nginx:1.27"}]
---
apiVersion: v1
kind: Pod
metadata: {name: stuck, labels: {tier: none}}
spec:
  nodeSelector: {disk: none}
  topologySpreadConstraints:
  - {maxSkew: 1, topologyKey: kubernetes.io/hostname, whenUnsatisfiable: ScheduleAnyway, labelSelector: {matchLabels: {tier: none}}}
  containers: [{name: main, image: "nginx:1.27"}]
