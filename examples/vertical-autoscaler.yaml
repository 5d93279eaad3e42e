# sauropod up --addons metrics,vpa
# kubectl create deployment web --image=sauropod.dev/echo:1
apiVersion: autoscaling.k8s.io/v1
kind: VerticalPodAutoscaler
metadata:
  name: web
spec:
  targetRef: { apiVersion: apps/v1, kind: Deployment, name: web }
  updatePolicy: { updateMode: "Off" }
  resourcePolicy:
    containerPolicies:
      - containerName: "*"
        maxAllowed: { cpu: 1, memory: 1Gi }
