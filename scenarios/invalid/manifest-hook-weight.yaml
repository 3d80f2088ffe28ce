apiVersion: v1
kind: ConfigMap
metadata:
  name: early
  annotations: {helm.sh/hook: pre-install, helm.sh/hook-weight: "-10"}
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: late
  annotations: {helm.sh/hook: pre-install}
---
apiVersion: batch/v1
kind: Job
metadata:
  name: migrate
  annotations: {helm.sh/hook: pre-install, helm.sh/hook-weight: "-5"}
spec:
  template:
    spec:
      restartPolicy: Never
      containers:
        - name: migrate
          image: busybox:1.37
          envFrom: [{configMapRef: {name: early}}, {configMapRef: {name: late}}]
