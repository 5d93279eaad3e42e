# Each item is the documents of one file. The last is refused.
- - apiVersion: kind.x-k8s.io/v1alpha4
    kind: Cluster
    name: shop
    featureGates: { ClusterTrustBundle: true }
    runtimeConfig: { api/alpha: "true" }
    containerdConfigPatches: [a]
    containerdConfigPatchesJSON6902: [a]
    networking:
      apiServerPort: 6550
      apiServerAddress: 192.0.2.1
      podSubnet: 10.9.0.0/16
      serviceSubnet: 10.96.0.0/16
      disableDefaultCNI: true
      kubeProxyMode: ipvs
      dnsSearch: [a.test]
    kubeadmConfigPatchesJSON6902:
      - group: kubeadm.k8s.io
        version: v1beta3
        kind: ClusterConfiguration
        name: config
        patch: [{ op: add, path: /apiServer/certSANs/-, value: b.test }]
    nodes:
      - role: control-plane
      - role: worker
        image: kindest/node:v1.35.0
        labels: { a: b }
        containerLabels: { a: b }
        extraMounts:
          - { hostPath: /a, containerPath: /b, readOnly: true, selinuxRelabel: true, propagation: Bidirectional }
        extraPortMappings: [{ containerPort: 53, hostPort: 5353, listenAddress: 0.0.0.0, protocol: UDP }]
        kubeadmConfigPatchesJSON6902:
          - { kind: KubeletConfiguration, patch: [{ op: add, path: /maxPods, value: 9 }] }
        kubeadmConfigPatches:
          - apiVersion: kubeadm.k8s.io/v1beta3
            kind: JoinConfiguration
            metadata: { name: config }
            nodeRegistration:
              kubeletExtraArgs: { node-labels: c=d }
              taints: [{ key: a, value: b, effect: NoSchedule }]
            skipPhases: [a]
            timeouts: { a: 1s }
            localAPIEndpoint: { bindPort: 1 }
            bootstrapTokens: [a]
            discovery: { a: b }
            controlPlane: { a: b }
- - apiVersion: kind.x-k8s.io/v1alpha4
    kind: Cluster
    kubeadmConfigPatches:
      - apiVersion: kubeadm.k8s.io/v1beta3
        kind: ClusterConfiguration
        metadata: { name: config }
        apiServer:
          extraArgs: { event-ttl: 2h }
          extraVolumes: [{ hostPath: /a, mountPath: /b }]
          certSANs: [a.test]
        controllerManager: { extraArgs: { controllers: "*,-ttl" }, extraVolumes: [{ hostPath: /a, mountPath: /b }] }
        scheduler: { extraArgs: { v: "3" } }
        etcd: { local: { extraArgs: { quota-backend-bytes: "1" } } }
        networking: { podSubnet: 10.9.0.0/16, serviceSubnet: 10.96.0.0/16 }
        kubernetesVersion: v1.35.0
        imageRepository: example.com
        dns: { a: b }
        proxy: { disabled: true }
        featureGates: { A: true }
        clusterName: a
        controlPlaneEndpoint: a.test
- - apiVersion: kind.x-k8s.io/v1alpha4
    kind: Cluster
    networking: { ipFamily: dual }
    nodes: [{ gpus: true }]
    kubeadmConfigPatches:
      - { kind: ClusterConfiguration, etcd: { external: { a: b } }, networking: { dnsDomain: a.test } }
