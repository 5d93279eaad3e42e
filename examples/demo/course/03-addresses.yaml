apiVersion: sauropod.dev/v1alpha1
kind: Lesson
title:
  en: Three kinds of IP, and DNS
  zh: 三种 IP 与 DNS
picture: addresses
manifests: [manifests/web.yaml, manifests/toolbox.yaml]
parts:
  - text:
      en: A node IP belongs to a machine. A pod IP belongs to one pod. A cluster IP belongs to a Service, and to no machine at all. Replace the pods, and watch which addresses change.
      zh: 节点 IP 属于一台机器，Pod IP 属于一个 Pod，集群 IP 属于一个 Service，不属于任何机器。替换这些 Pod，看看哪些地址会变。
    run: kubectl rollout restart deployment web
    until:
      - { ready: deployment/web, replicas: 3 }
    reason:
      en: A new pod gets a new IP, so no client can rely on one. The cluster IP stays for as long as the Service exists.
      zh: 新的 Pod 会得到新的 IP，所以客户端不能依赖它。而只要 Service 存在，集群 IP 就不变。
  - text:
      en: A program need not know even that address. Ask the cluster's DNS for the Service's name, from inside the pod `toolbox`.
      zh: 程序连这个地址也不必知道。在 `toolbox` 这个 Pod 里，向集群的 DNS 查询 Service 的名字。
    run: kubectl exec toolbox -- nslookup web.default.svc.cluster.local
    reason:
      en: The answer is the cluster IP in the picture. The name consists of the Service, its namespace and the cluster's domain.
      zh: 结果就是图中的集群 IP。这个名字由 Service 名、命名空间和集群域名组成。
  - text:
      en: Within one namespace, the short name is enough. Run this several times, and see which pod answers.
      zh: 在同一个命名空间内，用短名字就够了。多运行几次，看看是哪个 Pod 在响应。
    run: kubectl exec toolbox -- wget -qO- http://web
    reason:
      en: DNS turned the name into the cluster IP, and kube-proxy turned that into the IP of one ready pod.
      zh: DNS 把名字解析为集群 IP，kube-proxy 再把它转换为某个就绪 Pod 的 IP。
