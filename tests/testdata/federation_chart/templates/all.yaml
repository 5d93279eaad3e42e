{{- range $kind := list "Deployment" "StatefulSet" }}
apiVersion: apps/v1
kind: {{ $kind }}
metadata: { name: {{ lower $kind }} }
spec:
  replicas: 2
  {{- if eq $kind "StatefulSet" }}
  serviceName: web
  podManagementPolicy: Parallel
  {{- end }}
  selector: { matchLabels: { app: {{ lower $kind }} } }
  template:
    metadata:
      labels: { app: {{ lower $kind }} }
      # Long enough to tell a Helm that waits from one that does not.
      annotations: { sauropod.dev/ready-after: 2s }
    spec:
      containers: [{ name: web, image: {{ $.Values.image | quote }} }]
---
{{- end }}
apiVersion: v1
kind: Service
metadata: { name: web }
spec: { type: LoadBalancer, selector: { app: deployment }, ports: [{ port: 8080 }] }
---
apiVersion: batch/v1
kind: Job
metadata:
  name: migrate
  annotations: { helm.sh/hook: "pre-install,pre-upgrade" }
spec:
  template:
    spec:
      restartPolicy: Never
      containers: [{ name: migrate, image: {{ .Values.image | quote }} }]
