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
      containers:
        - name: payment
          image: shop/payment:v1
