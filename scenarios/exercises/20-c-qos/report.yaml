apiVersion: v1
kind: Pod
metadata: {name: report}
spec:
  nodeName: n1
  containers:
    - {name: report, image: "shop/report:v1", resources: {requests: {cpu: 900m, memory: 1Gi}}}
