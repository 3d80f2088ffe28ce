---
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec: {hostPID: false, imagePullSecrets: [], containers: [{name: app, image: "nginx:1", stdin: false, env: []}]}
---
apiVersion: apps/v1
kind: DaemonSet
metadata: {name: agent}
spec:
  selector: {matchLabels: {app: agent}}
  template:
    metadata: {labels: {app: agent}}
    spec: {hostPID: false, imagePullSecrets: [], containers: [{name: app, image: "nginx:1", stdin: false, env: []}]}
---
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: db}
spec:
  selector: {matchLabels: {app: db}}
  template:
    metadata: {labels: {app: db}}
    spec: {hostPID: false, imagePullSecrets: [], containers: [{name: app, image: "nginx:1", stdin: false, env: []}]}
