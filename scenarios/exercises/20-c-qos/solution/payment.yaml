apiVersion: apps/v1
kind: Deployment
metadata:
  name: payment
spec:
  selector:
    matchLabels:
      app: payment
  template:
    metadata:
      labels:
        app: payment
    spec:
      initContainers:
        - name: proxy
          image: mesh/proxy:v1
          restartPolicy: Always
          resources:
            requests: {cpu: 100m, memory: 64Mi}
            limits: {cpu: 100m, memory: 64Mi}
      containers:
        - name: payment
          image: shop/payment:v1
          resources:
            requests: {cpu: 500m, memory: 700Mi}
            limits: {cpu: 500m, memory: 700Mi}
