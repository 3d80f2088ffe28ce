apiVersion: apps/v1
kind: DaemonSet
metadata:
  name: agent
spec:
  selector:
    matchLabels:
      app: agent
  template:
    metadata:
      labels:
        app: agent
    spec:
      tolerations:
        - key: dedicated
          value: gpu
          effect: NoSchedule
      containers:
        - name: agent
          image: shop/agent:v1
