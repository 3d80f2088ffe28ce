apiVersion: batch/v1
kind: Job
metadata:
  name: export
spec:
  template:
    spec:
      restartPolicy: Never
      terminationGracePeriodSeconds: 5
      initContainers:
        - name: logs
          image: busybox:1.36
          restartPolicy: Always
          command: ["sh", "-c", "tail -n +1 -F /logs/export.log"]
          volumeMounts:
            - name: logs
              mountPath: /logs
      containers:
        - name: export
          image: busybox:1.36
          command:
            - sh
            - -c
            - |
              for i in 1 2 3 4 5 6; do
                echo "part $i exported" >> /logs/export.log
                sleep 5
              done
          volumeMounts:
            - name: logs
              mountPath: /logs
      volumes:
        - name: logs
          emptyDir: {}
