apiVersion: v1
kind: List
items:
  - apiVersion: v1
    kind: Node
    metadata: {name: worker, uid: 0c7b1f0e-0000-4000-8000-000000000001, resourceVersion: "7", creationTimestamp: "2026-01-01T00:00:00Z"}
    status:
      capacity: {cpu: "4", memory: 8Gi, pods: "110"}
      allocatable: {cpu: "4", memory: 8Gi, pods: "110"}
      conditions: [{type: Ready, status: "True"}]
      nodeInfo: {kubeletVersion: v1.37.0}
