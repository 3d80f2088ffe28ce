apiVersion: v1
kind: ConfigMap
metadata:
  name: ayar
data:
  ADRES: odeme.example.com
  RENK: mavi
immutable: true
