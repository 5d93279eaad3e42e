apiVersion: sauropod.dev/v1alpha1
kind: Lesson
title:
  en: "Repair: the pods crash"
  zh: 修复：Pod 不断崩溃
manifests: [manifests/orders.yaml]
parts:
  - text:
      en: "The pods of `orders` keep crashing. Find out why, and repair it: two pods of `orders` must answer “Orders are taken in EUR” through port 80 of its Service."
      zh: "`orders` 的 Pod 不断崩溃。请找出原因并修复：`orders` 的两个 Pod 必须通过其 Service 的 80 端口响应“Orders are taken in EUR”。"
    until:
      - { ready: deployment/orders, replicas: 2 }
      - { answers: deployment/orders, service: orders, port: 80, contains: Orders are taken in EUR }
    for: 5s
    hints:
      - en: A program usually says why it exits. Click a pod, or run `kubectl logs deploy/orders`.
        zh: 程序退出时通常会说明原因。点击一个 Pod，或运行 `kubectl logs deploy/orders`。
      - en: Compare the name in the log with the one under `env` in `orders.yaml`.
        zh: 把日志中的变量名与 `orders.yaml` 里 `env` 下的名字比较一下。
      - en: Correct the spelling in the file and apply it, or run `kubectl set env deploy/orders CURRENCY=EUR`.
        zh: 在文件中改正拼写并应用，或运行 `kubectl set env deploy/orders CURRENCY=EUR`。
    reason:
      en: A variable was misspelt, so the program exited at each start. When a pod crashes, read its log first.
      zh: 变量名拼错了，所以程序每次启动都会退出。Pod 崩溃时，先看日志。
