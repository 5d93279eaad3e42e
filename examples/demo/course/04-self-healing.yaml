apiVersion: sauropod.dev/v1alpha1
kind: Lesson
title:
  en: Self-healing
  zh: 自愈
manifests: [manifests/web.yaml]
parts:
  - text:
      en: The Deployment wants three pods. Delete the first one, and watch the count of ready pods and the requests.
      zh: 这个 Deployment 期望有三个 Pod。删除第一个，留意就绪 Pod 的数量和请求。
    run: kubectl delete $(kubectl get pods -l app=web -o name | head -1)
    until:
      - { ready: deployment/web, replicas: 3 }
    reason:
      en: The ReplicaSet controller counted one pod too few, and created a new one. Until that was ready, the Service sent all requests to the others.
      zh: ReplicaSet 控制器发现少了一个 Pod，于是新建了一个。在它就绪之前，Service 把所有请求都发给其余的 Pod。
  - text:
      en: Now start a program that crashes after three seconds. Watch its count of restarts.
      zh: 现在启动一个三秒后就会崩溃的程序，留意它的重启次数。
    run: kubectl run crasher --image busybox -- sh -c 'sleep 3; exit 1'
    until:
      - { event: container-failed }
    for: 10s
    reason:
      en: "The kubelet restarts a container that exits, within the same pod, and waits longer each time: that is CrashLoopBackOff. A restart cannot repair a bug."
      zh: 容器退出后，kubelet 会在同一个 Pod 内重启它，而且每次等得更久，这就是 CrashLoopBackOff。重启并不能修复程序的缺陷。
