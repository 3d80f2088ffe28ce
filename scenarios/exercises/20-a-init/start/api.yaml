apiVersion: apps/v1
kind: Deployment
metadata:
  name: api
spec:
  selector:
    matchLabels:
      app: api
  template:
    metadata:
      labels:
        app: api
    spec:
      containers:
        - name: api
          image: busybox:1.36
          command:
            - sh
            - -c
            - |
              cat /work/api.conf || exit 1
              nc -z -w 2 db 5432 || { echo "db is down"; exit 1; }
              echo serving
              sleep infinity
          volumeMounts:
            - name: work
              mountPath: /work
        - name: setup
          image: busybox:1.36
          command: ["sh", "-c", "sleep 5; echo id=$HOSTNAME > /work/api.conf"]
          volumeMounts:
            - name: work
              mountPath: /work
      volumes:
        - name: work
          emptyDir: {}
