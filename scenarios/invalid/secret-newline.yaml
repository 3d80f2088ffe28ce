apiVersion: v1
kind: Secret
metadata: {name: db}
data: {password: ZXhhbXBsZQo=, user: YXBw}
---
apiVersion: v1
kind: Pod
metadata: {name: web}
spec:
  containers:
    - name: main
      image: shop/web:1
      env:
        - {name: DB_USER, valueFrom: {secretKeyRef: {name: db, key: user}}}
        - {name: DB_PASSWORD, valueFrom: {secretKeyRef: {name: db, key: password}}}
