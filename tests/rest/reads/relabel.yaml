apiVersion: v1
kind: ConfigMap
metadata: {name: one, labels: {set: "1", tier: b}}
---
apiVersion: v1
kind: ConfigMap
metadata: {name: two, labels: {set: "1", tier: a}}
