apiVersion: v1
kind: Pod
metadata:
  generateName: web-
spec:
  containers: [{name: web, image: "bitnami/nginx:1.25"}]
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: web-test
  annotations: {helm.sh/hook: test}
