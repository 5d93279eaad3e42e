apiVersion: sauropod.dev/v1alpha1
kind: Lesson
title:
  en: A node is lost
  zh: 节点失效
manifests: [manifests/web.yaml]
parts:
  - text:
      en: Cut the power of one machine. Watch the red line and the countdown.
      zh: 切断一台机器的电源，留意红线和倒计时。
    run: sauropod chaos kill worker-1
    until:
      - { event: node-not-ready }
    reason:
      en: A dead node cannot say that it is dead. Kubernetes waits 50 seconds for a heartbeat, and until then the Service sends the lost pod its share of the requests.
      zh: 宕机的节点无法报告自己宕机。Kubernetes 会等待心跳 50 秒，在此之前，Service 仍会把一部分请求发给失效的 Pod。
  - text:
      en: The Service has dropped the lost pod, but nothing has replaced it yet. See how long that takes.
      zh: Service 已经移除了失效的 Pod，但还没有新的 Pod 来替代它。看看这需要多久。
    until:
      - { event: pod-evicted }
      - { ready: deployment/web, replicas: 3 }
    reason:
      en: The node might only be restarting, so Kubernetes waits five more minutes before it evicts the pod. Only then does the ReplicaSet create another.
      zh: 节点也许只是在重启，所以 Kubernetes 会再等五分钟才驱逐 Pod。之后 ReplicaSet 才会新建一个。
