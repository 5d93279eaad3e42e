# wrk knows nothing of Sauropod's lines, so its exit code is the verdict. See docs/databases.md.
apiVersion: sauropod.dev/v1alpha1
kind: Experiment
cluster: { controlPlanes: 1, workers: 3, timers: upstream, manifests: [web.yaml] }
traffic:
  - name: wrk
    pod:
      image: williamyeh/wrk:4.0.2
      files: [verdict.lua]
      command: [wrk, -t1, -c4, -d45s, -H, "Connection: close", -s, verdict.lua, "http://web/"]
steps:
  - { restart: deployment/web }
  - { wait: deployment/web }
  - { drain: node-of/deployment/web }
  - { wait: deployment/web }
