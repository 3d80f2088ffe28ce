apiVersion: apps/v1
kind: Deployment
metadata:
  name: vitrin
spec:
  replicas: 3
  selector:
    matchLabels:
      app: vitrin
  template:
    metadata:
      labels:
        app: vitrin
    spec:
      containers:
        - name: vitrin
          image: shop/vitrin:v1
          ports:
            - name: http
              containerPort: 8080
