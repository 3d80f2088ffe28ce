apiVersion: example.com/v1
kind: Widget
metadata: {name: first}
spec: {size: 3, baseURL: here, HTTPProxy: none, parts: [{name: a}, {name: b}], tags: [p, q]}
