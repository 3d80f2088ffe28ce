apiVersion: v1
kind: ConfigMap
metadata: {name: worker-program}
immutable: true
data:
  worker.sh: |
    echo "worker started, collecting orders"
    while sleep 20; do
      if [ "${BATCH_SIZE:-0}" -ge 1 ] && [ "$BATCH_SIZE" -le 250 ]; then
        echo "batch sent"
      else
        echo "fatal: the warehouse takes 1 to 250 orders at once, BATCH_SIZE is $BATCH_SIZE" >&2
        exit 1
      fi
    done
---
apiVersion: v1
kind: ConfigMap
metadata: {name: orders}
data: {BATCH_SIZE: "2000", LOG_LEVEL: info, QUEUE_SIZE: "5000", TIMEOUT_SECONDS: "3"}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: orders
spec:
  selector:
    matchLabels:
      app: orders
  template:
    metadata:
      labels:
        app: orders
    spec:
      terminationGracePeriodSeconds: 2
      containers:
        - name: api
          image: busybox:1.36
          command: ["sh", "-c", "while true; do echo order accepted; sleep 15; done"]
        - name: worker
          image: busybox:1.36
          command: [sh, /app/worker.sh]
          envFrom: [{configMapRef: {name: orders}}]
          volumeMounts: [{name: program, mountPath: /app}]
      volumes: [{name: program, configMap: {name: worker-program}}]
