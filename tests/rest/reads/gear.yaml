apiVersion: example.com/v1
kind: Gear
metadata: {name: small}
spec: {teeth: 12}
