apiVersion: v1
kind: Pod
metadata:
  name: gated-{{ .Index }}
  labels: { measured: "yes" }
spec:
  {{- if .isGated }}
  schedulingGates: [{ name: example.com/wait }]
  {{- end }}
  nodeSelector: { pool: rack }
  tolerations: [{ operator: Exists }]
  containers: [{ name: c, image: pause, resources: { requests: { cpu: "{{ DivideInt .milli .Count }}m" } } }]
