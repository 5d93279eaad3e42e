apiVersion: sauropod.dev/v1alpha1
kind: Lesson
title:
  en: A rollout and its rollback
  zh: 滚动更新与回滚
manifests: [manifests/web.yaml]
parts:
  - text:
      en: Any change to the pods' template makes a new version. Change a variable, and watch the order in which v2 starts and v1 ends.
      zh: 对 Pod 模板的任何修改都会产生新版本。修改一个变量，留意 v2 启动与 v1 结束的顺序。
    run: kubectl set env deployment/web GREETING=Hi
    until:
      - { answers: deployment/web, service: web, port: 80, contains: Hi }
    reason:
      en: An old pod ended only after a new one was ready, so the Service always had enough pods.
      zh: 只有新 Pod 就绪之后，旧 Pod 才会结束，所以 Service 始终有足够的 Pod。
  - text:
      en: "Now make a mistake: roll out an image that does not exist."
      zh: 现在故意犯个错：发布一个不存在的镜像。
    run: kubectl set image deployment/web server=sauropod.dev/echo:404
    until:
      - { event: container-failed }
    reason:
      en: The new pod never becomes ready, so the rollout goes no further and the old pods keep serving. Kubernetes does not go back by itself.
      zh: 新 Pod 一直无法就绪，所以更新不再继续，旧 Pod 照常提供服务。Kubernetes 不会自动回滚。
  - text:
      en: Go back to the version before.
      zh: 回到上一个版本。
    run: kubectl rollout undo deployment/web
    until:
      - { ready: deployment/web, replicas: 3 }
    reason:
      en: A Deployment keeps the ReplicaSets of earlier versions. The good one still had its pods, so only the broken pod had to go.
      zh: Deployment 会保留旧版本的 ReplicaSet。正常版本的 Pod 都还在，所以只需删除出错的那个 Pod。
