apiVersion: sauropod.dev/v1alpha1
kind: Lesson
title:
  en: Bin packing
  zh: 自动装箱
picture: resources
manifests: [manifests/sizes.yaml]
parts:
  - text:
      en: Each node has 16 CPU cores, and each pod of `large` requests 10. The bars show what is reserved. Four pods need 40 of the cluster's 48 cores. Will they fit?
      zh: 每个节点有 16 个 CPU 核，`large` 的每个 Pod 请求 10 个。条形图表示已预留的部分。四个 Pod 需要集群 48 个核中的 40 个，放得下吗？
    run: kubectl scale deployment large --replicas 4
    until:
      - { event: pod-unschedulable }
    reason:
      en: A pod must fit on one node, and no node has 10 cores left, so the fourth stays Pending. Click it to read the scheduler's reason.
      zh: 一个 Pod 必须完整地放在一个节点上，而没有哪个节点还剩 10 个核，所以第四个一直处于 Pending。点击它可以看到调度器给出的原因。
  - text:
      en: Your turn. A pod of the Deployment `small` requests 3 cores. Scale it to as many pods as fit in the gaps, and no more.
      zh: 轮到你了。Deployment `small` 的每个 Pod 请求 3 个核。把它扩容到恰好填满空隙，不多也不少。
    until:
      - { ready: deployment/small, replicas: 6 }
      - { ready: deployment/large, replicas: 3, all: false }
    hints:
      - en: Each of the three nodes has 6 cores left.
        zh: 三个节点各剩 6 个核。
      - en: Run `kubectl scale deployment small --replicas 6`.
        zh: 运行 `kubectl scale deployment small --replicas 6`。
    reason:
      en: The scheduler adds up what pods request, not what they use. Small pods fill the gaps that large ones leave.
      zh: 调度器累加的是 Pod 的请求量，而不是实际用量。小的 Pod 可以填补大的 Pod 留下的空隙。
