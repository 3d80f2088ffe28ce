apiVersion: apps/v1
kind: Deployment
metadata: {name: limited}
spec:
  replicas: 2
  selector: {matchLabels: {app: limited}}
  template:
    metadata: {labels: {app: limited}}
    spec:
      containers: [{name: app, image: "nginx:1", resources: {limits: {cpu: 100m, memory: 64Mi}}}]
---
apiVersion: v1
kind: Service
metadata: {name: quarantine}
spec: {selector: {quarantine: "true"}, ports: [{port: 80}]}
