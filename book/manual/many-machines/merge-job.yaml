apiVersion: batch/v1
kind: Job
metadata: {name: merge}
spec:
  # The exit code is the sweep's verdict, which a retry would not change.
  backoffLimit: 0
  template:
    spec:
      restartPolicy: Never
      containers:
        - name: merge
          image: registry.example.com/prova
          command: [prova, sweep, --merge, /results/partition, --lang, en, --plot]
          volumeMounts: [{name: results, mountPath: /results}]
      volumes: [{name: results, persistentVolumeClaim: {claimName: results}}]
