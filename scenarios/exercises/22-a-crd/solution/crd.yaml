apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: backups.shop.example
spec:
  group: shop.example
  scope: Namespaced
  names:
    kind: Backup
    plural: backups
    shortNames: [bk]
  versions:
    - name: v1
      served: true
      storage: true
      schema:
        openAPIV3Schema:
          type: object
          required: [spec]
          properties:
            spec:
              type: object
              required: [database]
              properties:
                database:
                  type: string
                days:
                  type: integer
                  minimum: 1
                  maximum: 30
                  default: 7
