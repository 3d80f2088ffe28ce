apiVersion: v1
kind: Node
metadata: {name: big}
status:
  allocatable: {cpu: "64", memory: 256Gi}
