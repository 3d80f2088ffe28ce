# The cluster already has this Service; you need not change it.
apiVersion: v1
kind: Service
metadata:
  name: bilet
spec:
  selector:
    app: bilet
  ports:
    - port: 80
