apiVersion: sauropod.dev/v1alpha1
kind: Lesson
title:
  en: "Repair: the pods are never ready"
  zh: 修复：Pod 始终未就绪
manifests: [manifests/blog.yaml]
parts:
  - text:
      en: "The pods of `blog` run, but get no requests. Find out why, and repair it: two pods of `blog` must answer “The blog is online” through port 80 of its Service."
      zh: "`blog` 的 Pod 在运行，却收不到请求。请找出原因并修复：`blog` 的两个 Pod 必须通过其 Service 的 80 端口响应“The blog is online”。"
    until:
      - { ready: deployment/blog, replicas: 2, probed: true }
      - { answers: deployment/blog, service: blog, port: 80, contains: The blog is online }
    for: 5s
    hints:
      - en: "Read a pod's events: click it, or run `kubectl describe pods`."
        zh: 查看 Pod 的事件：点击它，或运行 `kubectl describe pods`。
      - en: Which port does the readiness probe ask? On which does the log say that the program listens?
        zh: 就绪探针访问的是哪个端口？日志显示程序监听的又是哪个端口？
      - en: Change the probe's port to 8080 in the editor, or run `sed -i s/9090/8080/ blog.yaml && kubectl apply -f blog.yaml`.
        zh: 在编辑器中把探针的端口改为 8080，或运行 `sed -i s/9090/8080/ blog.yaml && kubectl apply -f blog.yaml`。
    reason:
      en: The readiness probe asked the wrong port, and a Service sends requests only to ready pods. When a pod is not ready, read its events.
      zh: 就绪探针访问了错误的端口，而 Service 只向就绪的 Pod 发送请求。Pod 未就绪时，先看事件。
