apiVersion: v1
kind: Service
metadata: {name: Bad_Name}
spec: {ports: [{port: 70000}]}
