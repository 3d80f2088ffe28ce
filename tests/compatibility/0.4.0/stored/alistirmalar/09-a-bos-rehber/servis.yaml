apiVersion: v1
kind: Service
metadata:
  name: vitrin
spec:
  selector:
    app: vitrine
  ports:
    - port: 80
      targetPort: 80
