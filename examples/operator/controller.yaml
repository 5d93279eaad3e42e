# sauropod chaos run control-plane --controller controller.yaml
command: ./operator --leader-elect
replicas: 2
manifests: [config/crd.yaml]
probe: { create: site.yaml, until: "jsonpath={.status.url}", interval: 1s }
