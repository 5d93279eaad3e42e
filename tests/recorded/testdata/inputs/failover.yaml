# Faults of the control plane, at low rates and for short times, so that each run is cheap.
commands:
  leader: [chaos, run, leader-kill, --virtual, --repeat, "2", --load, 20rps, --seed, "1"]
  nemesis: [chaos, run, nemesis, --virtual, --for, 6s, --load, 10rps, --seed, "1"]
  probes: [chaos, run, probes.yaml, --virtual]
files:
  probes.yaml:
    - apiVersion: sauropod.dev/v1alpha1
      kind: Experiment
      cluster: { controlPlanes: 3, workers: 1, runtime: hollow }
      traffic: [{ controlPlane: true, rate: 5rps }]
      steps:
        - { pause: machine-of/leader, for: 2s }
        - { kill: leader-of/scheduler }
        - { settle: 1s }
