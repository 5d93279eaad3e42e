apiVersion: sauropod.dev/v1alpha1
kind: Lesson
title:
  en: "Repair: every request fails"
  zh: 修复：所有请求都失败
manifests: [manifests/shop.yaml]
parts:
  - text:
      en: "The pods of `shop` are ready, yet every request fails. Find out why, and repair it: two pods of `shop` must answer “The shop is open” through port 80 of its Service."
      zh: "`shop` 的 Pod 都已就绪，但所有请求都失败了。请找出原因并修复：`shop` 的两个 Pod 必须通过其 Service 的 80 端口响应“The shop is open”。"
    until:
      - { ready: deployment/shop, replicas: 2 }
      - { answers: deployment/shop, service: shop, port: 80, contains: The shop is open }
    for: 5s
    hints:
      - en: "The pods are well, so look at the way to them: `kubectl describe service shop`."
        zh: Pod 没有问题，那就检查通往它们的路径：`kubectl describe service shop`。
      - en: Clients connect to `port`, and the Service passes them on to `targetPort`. On which port do the pods listen?
        zh: 客户端连接的是 `port`，Service 再把连接转到 `targetPort`。Pod 监听的是哪个端口？
      - en: Change `targetPort` to 8080 in the editor, or run `sed -i s/8000/8080/ shop.yaml && kubectl apply -f shop.yaml`.
        zh: 在编辑器中把 `targetPort` 改为 8080，或运行 `sed -i s/8000/8080/ shop.yaml && kubectl apply -f shop.yaml`。
    reason:
      en: The Service passed requests to a port on which nothing listened. Kubernetes does not check that, so ready pods do not prove that an application works.
      zh: Service 把请求转到了没有程序监听的端口。Kubernetes 不会检查这一点，所以 Pod 就绪并不代表应用可用。
