apiVersion: example.com/v1
kind: Gadget
metadata: {name: lone}
spec: {size: 1}
