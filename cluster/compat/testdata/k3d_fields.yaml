# Each item is the documents of one file. The last is refused.
- - apiVersion: k3d.io/v1alpha5
    kind: Simple
    metadata: { name: lab }
    servers: 3
    agents: 2
    kubeAPI: { host: a.test, hostIP: 192.0.2.1, hostPort: "6550" }
    image: rancher/k3s:v1.35.0-k3s1
    network: a
    subnet: 172.28.0.0/16
    token: a
    clusterToken: a
    env: [{ envVar: A=b }]
    labels: [{ label: a=b }]
    hostAliases: [{ ip: 192.0.2.2, hostnames: [a.test] }]
    volumes: [{ volume: /a:/b, nodeFilters: ["agent:0"] }]
    ports: [{ port: "8080:80", nodeFilters: ["agent:0"] }]
    files: [{ source: a.yaml, destination: k3s-manifests/a.yaml, description: a, nodeFilters: ["agent:0"] }]
    manifests: [{ name: a.yaml, manifest: "kind: Namespace" }]
    registries:
      use: [a]
      config: a
      create: { name: a, host: 0.0.0.0, hostPort: "5001", image: a, proxy: { a: b }, volumes: [a], enforcePortMatch: true }
    options:
      k3d:
        wait: false
        timeout: 90s
        disableLoadbalancer: true
        disableImageVolume: true
        disableHostIPInjection: true
        disableRollback: true
        loadbalancer: { configOverrides: [a] }
      k3s:
        nodeLabels: [{ label: a=b, nodeFilters: ["agent:0"] }]
        extraArgs: [{ arg: "--node-taint=a=b:NoSchedule", nodeFilters: ["agent:0"] }]
        extraServerArgs: [--tls-san=b.test]
        extraAgentArgs: [--node-label=c=d]
      runtime: { serversMemory: 1g, agentsMemory: 512m }
- - { apiVersion: k3d.io/v1alpha2, kind: Simple, name: lab }
- - apiVersion: k3d.io/v1alpha5
    kind: Simple
    options:
      k3d: { nodeHookActions: [a] }
      kubeconfig: { updateDefaultKubeconfig: false, switchCurrentContext: false }
      runtime: { gpuRequest: all }
