apiVersion: sauropod.dev/v1alpha1
kind: Lesson
title:
  en: Storage
  zh: 存储
picture: storage
manifests: [manifests/notes.yaml]
parts:
  - text:
      en: Here are two web servers. `scratch` keeps its pages in its container. `notes` keeps them on a volume, still empty, which it got through a PersistentVolumeClaim. Write a page into both.
      zh: 这里有两个 Web 服务器。`scratch` 把网页放在容器里；`notes` 把网页放在通过 PersistentVolumeClaim 申请到的卷上，卷目前还是空的。向两者各写入一个网页。
    run: for app in notes scratch; do kubectl exec deploy/$app -- sh -c 'echo Remember me > /usr/share/nginx/html/index.html'; done
    until:
      - { answers: deployment/notes, port: 80, contains: Remember }
      - { answers: deployment/scratch, port: 80, contains: Remember }
    reason:
      en: Both now answer with your page.
      zh: 现在两者都返回你写的网页。
  - text:
      en: Delete both pods. Which of their replacements will still have the page?
      zh: 删除这两个 Pod。新建的 Pod 中，哪一个还会有这个网页？
    run: kubectl delete pods --all
    until:
      - { answers: deployment/notes, port: 80, contains: Remember }
      - { ready: deployment/scratch }
    reason:
      en: A new container starts from its image, so `scratch` has lost the page. The volume belongs to the claim and not to the pod, so `notes` has kept it.
      zh: 新容器总是从镜像启动，所以 `scratch` 丢失了网页。卷属于 PersistentVolumeClaim 而不属于 Pod，所以 `notes` 保留了网页。
