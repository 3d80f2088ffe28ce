---
apiVersion: apps/v1
kind: Deployment
metadata: {name: web}
spec:
  selector: {matchLabels: {app: web}}
  template:
    metadata: {labels: {app: web}}
    spec: {hostPID: false, containers: [{name: app, image: "nginx:1", resources: {limits: {cpu: 200m, memory: 1Gi}}}]}
