# sauropod: publish
# A pod in which you can run commands.
# 一个可以在其中执行命令的 Pod。
apiVersion: v1
kind: Pod
metadata:
  name: toolbox
spec:
  containers:
    - name: shell
      image: busybox
      command: [sleep, "86400"]
