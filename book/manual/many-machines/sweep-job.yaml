apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: results}
spec:
  accessModes: [ReadWriteMany]
  resources: {requests: {storage: 1Gi}}
---
apiVersion: batch/v1
kind: Job
metadata: {name: sweep}
spec:
  completionMode: Indexed
  completions: 64
  parallelism: 8
  backoffLimitPerIndex: 3
  # Do not wait for a pod on a dead node to stop: two pods may safely write the same shard.
  podReplacementPolicy: TerminatingOrFailed
  template:
    spec:
      restartPolicy: Never
      containers:
        - name: sweep
          image: registry.example.com/prova
          command: [prova, sweep, partition, --seeds, "1..10000", --threads, "1"]
          args: [--shard, "$(JOB_COMPLETION_INDEX)/64", --out, /results/partition]
          resources: {requests: {cpu: "1", memory: 256Mi}}
          volumeMounts: [{name: results, mountPath: /results}]
      volumes: [{name: results, persistentVolumeClaim: {claimName: results}}]
