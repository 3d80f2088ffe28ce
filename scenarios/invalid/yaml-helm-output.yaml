Pulled: example.com/charts/web:1.0.0
Digest: sha256:0123
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: ayarlar
