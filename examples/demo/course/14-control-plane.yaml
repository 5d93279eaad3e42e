apiVersion: sauropod.dev/v1alpha1
kind: Lesson
title:
  en: The control plane fails
  zh: 控制平面失效
picture: raft
manifests: [manifests/web.yaml]
parts:
  - text:
      en: etcd has three members, which agree by the Raft protocol. One leads, and a write counts once two have it in their logs, the rows of boxes. Stop the leader.
      zh: etcd 有三个成员，它们通过 Raft 协议达成一致。其中一个是领导者，一次写入被两个成员记入日志（图中的一排方格）后才算成功。现在停掉领导者。
    run: sauropod chaos kill leader --for 1h
    until:
      - { event: leader-elected }
    for: 4s
    reason:
      en: The others missed the leader's heartbeats, began a new term and voted. Two of three are a majority, so writes go on.
      zh: 其余成员收不到领导者的心跳，于是开始新的任期并投票。三个中的两个构成多数，所以写入得以继续。
  - text:
      en: Now stop the new leader too. Compare the requests to the Kubernetes API with those to `web`.
      zh: 再停止新的领导者，比较发往 Kubernetes API 和发往 `web` 的请求。
    run: sauropod chaos kill leader --for 1h
    until:
      - { event: requests-failed }
    for: 4s
    reason:
      en: One member is no majority, so nothing in the cluster can be changed. `web` still answers, because its requests never pass through the control plane.
      zh: 一个成员不构成多数，所以集群中的任何东西都无法修改。`web` 仍能响应，因为它的请求从不经过控制平面。
  - text:
      en: Bring the members back.
      zh: 让这些成员恢复运行。
    run: sauropod chaos heal
    until:
      - { event: requests-recovered }
    reason:
      en: With a majority, etcd has a leader again. Every confirmed write was on at least two disks, so none was lost.
      zh: 恢复多数之后，etcd 重新有了领导者。每次已确认的写入都至少保存在两块磁盘上，所以没有丢失。
