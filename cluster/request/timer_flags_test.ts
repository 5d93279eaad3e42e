import assert from "node:assert/strict";
import { utf8 } from "../../base/bytes.ts";
import { prng } from "../../base/prng.ts";
import { readConfiguration } from "../compat/config/mod.ts";
import { timerProblem, type TimerProfile, timersOf, timerWarnings } from "../model/mod.ts";
import { configurableFlags, defaultValues, type OptionValues } from "../options/mod.ts";
import { resolveConfiguration } from "./configuration.ts";

function resolved(file: object, timers: TimerProfile = "upstream"): OptionValues & { readonly notes: string } {
  const notes: string[] = [];
  const read = { file: "a", configuration: readConfiguration(utf8(JSON.stringify(file)), "a", configurableFlags) };
  const flags = { given: { ...defaultValues(configurableFlags), timers }, sources: new Map() };
  return { ...resolveConfiguration(flags, read, (line) => notes.push(line)).values, notes: notes.join("\n") };
}

function k3dFile(...args: string[]): object {
  const extraArgs = args.map((arg) => ({ arg: `--${arg}` }));
  return { apiVersion: "k3d.io/v1alpha5", kind: "Simple", options: { k3s: { extraArgs } } };
}

Deno.test("the failover flags in kubeadm's patches of a kind file set timers and rate limits without a note", () => {
  const election = {
    "leader-elect-lease-duration": "6s",
    "leader-elect-renew-deadline": "4s",
    "leader-elect-retry-period": "1500ms",
  };
  const monitor = { "node-monitor-period": "2s", "node-monitor-grace-period": "16s", "node-eviction-rate": "0.5" };
  const tolerations = ["not-ready", "unreachable"].map((taint) => ({
    name: `default-${taint}-toleration-seconds`,
    value: "30",
  }));
  const patches = [{
    kind: "ClusterConfiguration",
    apiServer: { extraArgs: tolerations },
    controllerManager: { extraArgs: { ...election, ...monitor, "kube-api-qps": "100" } },
    scheduler: { extraArgs: { ...election, "kube-api-burst": "7" } },
    etcd: { local: { extraArgs: { "heartbeat-interval": "250", "election-timeout": "2500" } } },
  }, { kind: "KubeletConfiguration", nodeStatusUpdateFrequency: "4s", evictionPressureTransitionPeriod: "1m" }];
  const { timerOverrides, clientRateLimits, notes } = resolved({
    apiVersion: "kind.x-k8s.io/v1alpha4",
    kind: "Cluster",
    nodes: [{ role: "control-plane" }, { role: "worker" }],
    kubeadmConfigPatches: patches.map((each) => JSON.stringify(each)),
  });
  assert.equal(
    timerOverrides?.toSorted().join(" "),
    "leaseDuration=6s nodeEvictionInterval=2s nodeHeartbeat=4s nodeMonitorGrace=16s nodeMonitorPeriod=2s podEviction=30s " +
      "pressureTransition=60s renewDeadline=4s retryPeriod=1500ms storeElection=2500ms storeHeartbeat=250ms",
  );
  assert.deepEqual(clientRateLimits, ["controllerQps=100", "schedulerBurst=7"]);
  assert.equal(notes, "");
});

Deno.test("flags that disagree, contradict the profile or have no usable value get a note, and the file is accepted", () => {
  const manager = "kube-controller-manager-arg";
  const toleration = (taint: string, seconds: number) =>
    `kube-apiserver-arg=default-${taint}-toleration-seconds=${seconds}`;
  const cases = [
    [
      [`${manager}=node-monitor-grace-period=16s`],
      "upstream",
      "nodeMonitorGrace=16s,nodeHeartbeat=8s",
      /using nodeHeartbeat/,
    ],
    [
      ["kubelet-arg=node-status-update-frequency=4s"],
      "fast",
      "nodeHeartbeat=4s,podEviction=300s,nodeMonitorGrace=50s",
      /using nodeMonitorGrace/,
    ],
    [[toleration("unreachable", 60), toleration("not-ready", 5)], "fast", "podEviction=60s", /one such timer/],
    [["kube-scheduler-arg=leader-elect-retry-period=1s"], "fast", "retryPeriod=1s", /share the timers/],
    [[`${manager}=node-eviction-rate=0`], "fast", undefined, /"0" is ignored/],
    [[`${manager}=node-monitor-period=soon`], "fast", undefined, /"soon" is ignored/],
    [[`${manager}=kube-api-qps=-1`], "fast", undefined, /"-1" is ignored/],
    [["etcd-arg=election-timeout=10"], "fast", "", /the timers are ignored/],
  ] as const;
  for (const [args, profile, expected, note] of cases) {
    const { timerOverrides, notes } = resolved(k3dFile(...args), profile);
    assert.equal(timerOverrides?.join(), expected);
    assert.match(notes, note);
  }
});

Deno.test("no combination of failover flags gives timers that `up` refuses", () => {
  const flags = [
    ...["lease-duration", "renew-deadline", "retry-period"].map((name) =>
      `kube-scheduler-arg=leader-elect-${name}=Nms`
    ),
    ...["period", "grace-period"].map((name) => `kube-controller-manager-arg=node-monitor-${name}=Nms`),
    ...["heartbeat-interval", "election-timeout"].map((name) => `etcd-arg=${name}=N`),
    "kubelet-arg=node-status-update-frequency=Nms",
  ];
  const random = prng(1);
  for (let i = 0; i < 200; i++) {
    const args = flags.filter(() => random.int(2) === 0).map((each) =>
      each.replace("N", `${100 * (1 + random.int(200))}`)
    );
    for (const profile of ["fast", "network", "upstream"] as const) {
      const { timerOverrides = [], notes } = resolved(k3dFile(...args), profile);
      assert.equal(timerProblem(timersOf(profile), timerOverrides), null, args.join(" "));
      assert.doesNotMatch(notes, /ignored/);
    }
  }
});

Deno.test("the timers that a file leaves out are long enough for those that it sets", () => {
  const random = prng(2);
  for (let i = 0; i < 100; i++) {
    const args = [
      `etcd-arg=heartbeat-interval=${50 * (1 + random.int(20))}`,
      `etcd-arg=election-timeout=${500 * (2 + random.int(60))}`,
      `kubelet-arg=node-status-update-frequency=${1 + random.int(60)}s`,
      `kube-controller-manager-arg=node-monitor-period=${1 + random.int(20)}s`,
      `kube-scheduler-arg=leader-elect-retry-period=${1 + random.int(20)}s`,
    ].filter(() => random.int(2) === 0);
    for (const profile of ["fast", "network", "upstream"] as const) {
      const { timerOverrides = [] } = resolved(k3dFile(...args), profile);
      assert.deepEqual(timerWarnings(timersOf(profile, timerOverrides)), [], args.join(" "));
    }
  }
});
