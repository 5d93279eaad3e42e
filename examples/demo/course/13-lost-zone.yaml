apiVersion: sauropod.dev/v1alpha1
kind: Lesson
title:
  en: A zone is lost
  zh: 可用区失效
picture: zones
manifests: [manifests/web.yaml, manifests/billing.yaml]
parts:
  - text:
      en: A zone is one data centre. `web` is spread over three zones, and `billing` has both its pods in zone-a. Cut that zone's power, and compare the two.
      zh: 一个可用区就是一个数据中心。`web` 分散在三个可用区，`billing` 的两个 Pod 都在 zone-a。切断这个可用区的电源，比较两者。
    run: sauropod chaos kill zone=zone-a
    until:
      - { event: node-not-ready }
    for: 6s
    reason:
      en: "`web` recovers, because it has pods elsewhere. `billing` stays down: copies help only if they do not fail together."
      zh: "`web` 恢复了，因为它在别处还有 Pod。`billing` 仍不可用：只有不会同时失效的副本才有用。"
  - text:
      en: Your turn. Bring two pods of `billing` back into service, in two different zones.
      zh: 轮到你了。让 `billing` 的两个 Pod 在两个不同的可用区恢复服务。
    until:
      - { ready: deployment/billing, replicas: 2, zones: 2 }
      - { answers: deployment/billing, service: billing, port: 80 }
    hints:
      - en: The `nodeSelector` in `billing.yaml` ties the pods to zone-a.
        zh: "`billing.yaml` 中的 `nodeSelector` 把 Pod 限定在 zone-a。"
      - en: Remove it in the editor, or run `sed -i /nodeSelector/d billing.yaml && kubectl apply -f billing.yaml`.
        zh: 在编辑器中删除它，或运行 `sed -i /nodeSelector/d billing.yaml && kubectl apply -f billing.yaml`。
    reason:
      en: "`billing` no longer depends on one zone. The cluster kept taking commands, because the control plane is spread over the zones too."
      zh: "`billing` 不再依赖单个可用区。集群一直能接受命令，因为控制平面同样分散在各可用区。"
