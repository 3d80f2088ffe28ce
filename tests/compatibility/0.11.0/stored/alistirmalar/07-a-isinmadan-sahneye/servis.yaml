apiVersion: v1
kind: Service
metadata:
  name: vitrin
spec:
  selector:
    app: vitrin
  ports:
    - port: 80
      targetPort: 8080
