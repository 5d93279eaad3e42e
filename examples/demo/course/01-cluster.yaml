apiVersion: sauropod.dev/v1alpha1
kind: Lesson
title:
  en: Nodes, pods and a Service
  zh: 节点、Pod 和 Service
manifests: [manifests/web.yaml]
parts:
  - text:
      en: "This is a Kubernetes cluster, simulated in your browser. Each grey box is a node: one machine. Each coloured box is a pod: one running copy of a program. Click a pod to look inside."
      zh: 这是一个在浏览器中模拟的 Kubernetes 集群。每个灰色方框是一个节点，也就是一台机器。每个彩色方框是一个 Pod，也就是程序的一个运行副本。点击 Pod 可以查看它的内部。
  - text:
      en: "You talk to a cluster with the command `kubectl`. Ask it for its pods: press Run, or type the command in the terminal."
      zh: 我们用 `kubectl` 命令与集群对话。来查询一下 Pod：点击“运行”，或在终端中输入命令。
    run: kubectl get pods
    reason:
      en: These are the pods in the picture. The Service `web` gives them one address, and shares the client's requests among them.
      zh: 这些就是图中的 Pod。Service `web` 为它们提供同一个地址，并把客户端的请求分给它们。
  - text:
      en: A Deployment says how many copies you want. Ask for five.
      zh: Deployment 声明你想要多少个副本。把它改成五个。
    run: kubectl scale deployment web --replicas 5
    until:
      - { ready: deployment/web, replicas: 5 }
    reason:
      en: You changed only a number. Kubernetes compared what you want with what runs, and started the pods that were missing.
      zh: 你只改了一个数字。Kubernetes 比较期望状态与实际状态，然后启动了缺少的 Pod。
