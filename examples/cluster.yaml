# yaml-language-server: $schema=cluster.schema.json
#
# sauropod up -f examples/cluster.yaml
# Every flag of up is a field by its name: --control-planes is controlPlanes. docs/configuration.md has the rest.
apiVersion: sauropod.dev/v1alpha1
kind: Cluster
name: demo
controlPlanes: 3
wait: 2m

# In the place of workers and hollowNodes, where nodes differ.
nodes:
  - labels: { tier: front }
  - count: 2
    labels: { tier: back }
  - count: 10
    hollow: true
    taints: ["simulated=true:NoSchedule"]

# localhost:8080 leads to whichever Service has the NodePort 30080.
ports:
  - { hostPort: 8080, nodePort: 30080 }

# Applied once every node is Ready. Paths begin where this file lies.
manifests:
  - hello.yaml
