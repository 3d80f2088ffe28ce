apiVersion: v1
kind: Pod
metadata:
  name: web-7c9-abcde
  uid: 0b6f1c52-0000-4000-8000-000000000001
  ownerReferences:
    - {apiVersion: apps/v1, kind: ReplicaSet, name: web-7c9, uid: 0b6f1c52-0000-4000-8000-000000000002, controller: true}
spec:
  nodeName: worker-1
  containers: [{name: web, image: nginx}]
