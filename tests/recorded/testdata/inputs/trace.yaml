# Small traces that use every field of a table, replayed under every policy and every change of the load.
commands:
  placement: [bench, jobs.csv, --nodes-file, nodes.csv, --virtual, --policy, "default,best-fit,fgd,requested-to-capacity-ratio"]
  queues: [bench, batch.csv, --nodes, "2", --node-shape, "cpu=8,memory=32Gi", --virtual, --policy, "fcfs,sjf,easy,drf"]
  load: [bench, batch.csv, --nodes, "2", --node-shape, "cpu=8,memory=32Gi", --virtual, --policy, "fcfs,easy", --load-factor, "0.5,1,2"]
  speed: [bench, batch.csv, --nodes, "2", --node-shape, "cpu=8,memory=32Gi", --virtual, --speed, "10", --pods, "6"]
  inflated: [bench, shares.csv, --nodes, "3", --node-shape, "cpu=16,memory=64Gi,gpu=2", --virtual, --inflate, "1.3", --policy, "spread,fgd", --repeat, "2"]
  random: [bench, shares.csv, --nodes, "2", --zones, "2", --node-shape, "cpu=16,memory=64Gi,gpu=2", --virtual, --rate, "0.1", --arrivals, poisson, --lifetime, 1m-3m, --policy, "spread,pack", --repeat, "3"]
  untidy: [bench, untidy.csv, --nodes, "3", --node-shape, "cpu=4,memory=16Gi", --virtual, --skip-bad-rows, --split-jobs]
  swf: [bench, log.swf, --virtual, --policy, "fcfs,easy"]
  manifests: [bench, pods.yaml, --nodes-file, nodes.csv, --virtual, --pods, "7"]
files:
  nodes.csv: |
    name,cpu,memory,gpu,gpu_model,pods,zone,taints,count,example.com/fpga
    small,4,16Gi,0,,4,a,,2,0
    t4,8,32Gi,2,T4,,b,,1,1
    v100,16,64Gi,4,V100,,b,team=ml:NoSchedule,1,0
  jobs.csv: |
    name,user,cpu,memory,gpu,gpu_model,arrival,duration,priority,group,min_pods,count,pinned_node,tolerations,example.com/fpga
    filler,ann,2,4Gi,0,,0,300,0,,,8,,,
    share,bob,1,2Gi,0.5,T4,5,200,0,,,3,,*,
    train,bob,4,8Gi,2,V100|T4,10,120,10,ring,,2,,team=ml:NoSchedule,
    urgent,cy,4,8Gi,0,,20,60,100,,,2,,,
    elastic,ann,3,4Gi,0,,30,90,5,pool,2,4,,,
    pinned,cy,1,1Gi,0,,40,30,0,,,1,t4,,1
    service,cy,500m,512Mi,0,,50,,0,,,1,,,
    huge,bob,64,8Gi,0,,60,10,0,,,1,,,
    rare,bob,1,1Gi,1,A100,70,10,0,,,1,,,
  batch.csv: |
    name,user,cpu,memory,nodes,arrival,start,end,estimate
    a,ann,12,24Gi,2,0,0,600,900
    b,bob,16,16Gi,2,10,600,900,300
    c,ann,2,4Gi,1,20,25,85,120
    d,cy,4,30Gi,1,30,900,1800,1000
    e,ann,2,2Gi,1,40,90,690,500
    f,bob,1,1Gi,1,300,300,310,
    g,cy,8,8Gi,1,600,900,1000,100
    h,ann,6,12Gi,3,900,1000,1300,600
    never,cy,1,1Gi,1,950,,,60
    i,bob,2,2Gi,1,1200,1200,1260,60
  shares.csv: |
    name,cpu,memory,gpu,count
    notebook,1,4Gi,0.3,4
    inference,2,8Gi,0.6,2
    training,8,32Gi,2,1
    batch,6,8Gi,0,2
  untidy.csv: |
    Name;CPU;Memory (GiB);submit_time;Duration;Priority;Nodes;time_limit;count
    a;1,5;2;2026-01-31 12:00:00;0:01:30;1;1;60;1
    wide;10;8;2026-01-31 12:00:10;0:02:00;1;1;60;1
    empty;n/a;1;2026-01-31 12:00:20;10;1;1;60;2
    none;1;1;2026-01-31 12:00:25;10;1;1;60;0
    bad;many;1;2026-01-31 12:00:30;10;1;1;60;1
    short;1;1
    late;2;1;2026-01-31 12:05:00;45;2;1;60;1
  log.swf: |
    ; Version: 2.2
    ; MaxProcs: 16
    1 0 0 100 8 -1 -1 8 200 -1 1 1 1 -1 1 -1 -1 -1
    2 10 90 50 16 -1 -1 16 60 -1 1 2 1 -1 1 -1 -1 -1
    3 20 0 30 -1 -1 -1 4 40 -1 1 1 1 -1 1 -1 -1 -1
    4 30 120 500 4 -1 -1 4 600 -1 0 3 1 -1 1 -1 -1 -1
    5 40 -1 -1 -1 -1 -1 2 60 -1 5 3 1 -1 1 -1 -1 -1
    6 200 0 10 1 -1 -1 1 -1 -1 1 2 1 -1 1 -1 -1 -1
  pods.yaml:
    - { apiVersion: v1, kind: Namespace, metadata: { name: shop, labels: { team: shop } } }
    - { apiVersion: scheduling.k8s.io/v1, kind: PriorityClass, metadata: { name: high }, value: 100 }
    - { apiVersion: v1, kind: Service, metadata: { name: web, namespace: shop }, spec: { selector: { app: web }, ports: [{ port: 80 }] } }
    - apiVersion: apps/v1
      kind: Deployment
      metadata: { name: web, namespace: shop }
      spec:
        replicas: 5
        selector: { matchLabels: { app: web } }
        template:
          metadata: { labels: { app: web } }
          spec: { containers: [{ name: a, image: a, resources: { requests: { cpu: "2" } } }] }
    - apiVersion: apps/v1
      kind: StatefulSet
      metadata: { name: db }
      spec:
        replicas: 2
        selector: { matchLabels: { app: db } }
        template:
          metadata: { labels: { app: db } }
          spec:
            priorityClassName: high
            affinity:
              podAntiAffinity:
                requiredDuringSchedulingIgnoredDuringExecution:
                  - topologyKey: kubernetes.io/hostname
                    labelSelector: { matchLabels: { app: web } }
                    namespaceSelector: { matchLabels: { team: shop } }
            containers: [{ name: a, image: a, resources: { requests: { cpu: "3" } } }]
