apiVersion: sauropod.dev/v1alpha1
kind: Lesson
title:
  en: What kubectl apply does
  zh: kubectl apply 做了什么
picture: apply
files: [manifests/hello.yaml]
parts:
  - text:
      en: The file `hello.yaml` describes a Deployment and a Service. Send it to the cluster. The page records what happens, and you then follow it one component at a time.
      zh: 文件 `hello.yaml` 描述了一个 Deployment 和一个 Service。把它发给集群。页面会记录发生的一切，然后你可以逐个组件地查看。
    run: kubectl apply -f hello.yaml
    until:
      - { reached: apiserver }
    reason:
      en: kubectl talks only to the apiserver, which checks who you are and whether the objects are valid.
      zh: kubectl 只与 apiserver 通信。apiserver 检查你的身份，并校验对象是否合法。
  - text:
      en: The apiserver saves the Deployment in etcd, the cluster's database. Each write gets a revision number. kubectl now prints “created”, although nothing runs yet.
      zh: apiserver 把 Deployment 保存到集群的数据库 etcd 中。每次写入都有一个修订号。此时 kubectl 已显示“created”，但还没有任何程序在运行。
    until:
      - { reached: etcd }
  - text:
      en: The controller manager watches the apiserver. It sees a Deployment without pods, so it creates a ReplicaSet, and for that a Pod. The Pod is still only a record, without a node.
      zh: 控制器管理器（controller manager）一直监视着 apiserver。它发现 Deployment 还没有 Pod，于是创建 ReplicaSet，再为其创建 Pod。这个 Pod 目前只是一条记录，还没有节点。
    until:
      - { reached: controller-manager }
  - text:
      en: The scheduler watches for pods without a node. It chooses a node with room, and writes that choice to the apiserver. It starts nothing itself.
      zh: 调度器（scheduler）监视没有节点的 Pod。它选出一个有空余的节点，并把结果写回 apiserver。它自己不启动任何程序。
    until:
      - { reached: scheduler }
  - text:
      en: Each node runs a kubelet, which watches for the pods of that node. It has the container runtime start the container, and reports the pod's IP address and that it is ready.
      zh: 每个节点都运行着 kubelet，它监视分配给本节点的 Pod。它让容器运行时启动容器，并上报 Pod 的 IP 地址和就绪状态。
    until:
      - { reached: kubelet }
  - text:
      en: A controller lists the ready pod in the Service's EndpointSlice. On every node, kube-proxy reads that list and routes the Service's address to the pod.
      zh: 控制器把就绪的 Pod 列入 Service 的 EndpointSlice。每个节点上的 kube-proxy 读取这份列表，把 Service 的地址转发到该 Pod。
    until:
      - { reached: kube-proxy }
    reason:
      en: No component gave orders to the next. Each watched the apiserver and did one small job, so any of them can restart and carry on.
      zh: 没有哪个组件向下一个组件下命令。它们各自监视 apiserver，只做一件小事，因此任何一个重启后都能继续工作。
