apiVersion: apps/v1
kind: Deployment
metadata:
  name: db
spec:
  replicas: 1
  selector:
    matchLabels:
      app: db
  template:
    metadata:
      labels:
        app: db
    spec:
      containers:
        - name: db
          image: shop/database:v1
          readinessProbe: {tcpSocket: {port: 5432}, periodSeconds: 2}
---
apiVersion: v1
kind: Service
metadata:
  name: db
spec:
  selector:
    app: db
  ports:
    - port: 5432
---
apiVersion: batch/v1
kind: CronJob
metadata:
  name: backup
spec:
  schedule: "* * * * *"
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      template:
        metadata:
          labels:
            app: backup
        spec:
          restartPolicy: Never
          terminationGracePeriodSeconds: 2
          containers:
            - name: backup
              image: busybox:1.36
              env: [{name: DB_HOST, value: postgres}]
              command:
                - sh
                - -c
                - |
                  until nc -z -w 2 "$DB_HOST" 5432; do
                    echo "cannot reach $DB_HOST:5432, retrying"
                    sleep 20
                  done
                  sleep 3
                  echo "backup written"
