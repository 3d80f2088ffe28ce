apiVersion: apps/v1
kind: Deployment
metadata:
  name: bilet
spec:
  replicas: 1              # how many replicas should run?
  selector:                # which pods belong to this Deployment?
    matchLabels:
      app: fill-in
  template:                # each new pod is made from this template
    metadata:
      labels:
        app: fill-in
    spec:
      containers:
        - name: bilet
          image: shop/bilet:v1
