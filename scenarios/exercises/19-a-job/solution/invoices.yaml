apiVersion: batch/v1
kind: Job
metadata:
  name: invoices
spec:
  completions: 6
  parallelism: 2
  backoffLimit: 2
  template:
    spec:
      restartPolicy: Never
      containers:
        - name: invoices
          image: shop/invoices:v1
