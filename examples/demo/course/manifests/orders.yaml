# sauropod: publish
# This application has a mistake. Correct it here, and press Apply.
# 这个应用有一处错误。请在这里改正，然后点击“应用”。
apiVersion: apps/v1
kind: Deployment
metadata:
  name: orders
spec:
  replicas: 2
  selector:
    matchLabels:
      app: orders
  template:
    metadata:
      labels:
        app: orders
    spec:
      terminationGracePeriodSeconds: 2
      containers:
        - name: server
          image: busybox
          ports:
            - containerPort: 8080
          env:
            - name: CURENCY
              value: EUR
          command:
            - sh
            - -c
            - |
                if [ -z "$CURRENCY" ]; then echo "error: CURRENCY is not set"; exit 1; fi
                mkdir -p /www
                echo "Orders are taken in $CURRENCY" > /www/index.html
                exec httpd -f -p 8080 -h /www
          readinessProbe:
            httpGet: { path: /, port: 8080 }
            periodSeconds: 1
            initialDelaySeconds: 2
---
apiVersion: v1
kind: Service
metadata:
  name: orders
spec:
  selector:
    app: orders
  ports:
    - port: 80
      targetPort: 8080
