apiVersion: apps/v1
kind: Deployment
metadata:
  name: cekilis
spec:
  replicas: 0
  selector:
    matchLabels:
      app: cekilis
  template:
    metadata:
      labels:
        app: cekilis
    spec:
      containers:
        - name: cekilis
          image: shop/cekilis:v1
