apiVersion: v1
kind: ConfigMap
metadata:
  name: ayarlar
data:
  a: !!binary düz metin
