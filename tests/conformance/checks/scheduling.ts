/** Filters, preemption and taints, on the simulated node `hollow-1`. */
import assert from "node:assert/strict";
import { isPodReady } from "../../../api/pods.ts";
import type { Api, Loose } from "../api.ts";
import {
  type Check,
  conditionOf,
  core,
  count,
  create,
  eventually,
  gone,
  items,
  patch,
  read,
  waitFor,
} from "../helpers.ts";
import { infoOf, pathIn } from "../lifecycle.ts";
import { runPod, submitPod } from "../pods.ts";

const node = "/api/v1/nodes/hollow-1";
const nodeSelector = { "kubernetes.io/hostname": "hollow-1" };
const slot = "example.com/slot";
const classes = infoOf("priorityclasses");

async function unschedulable(api: Api, path: string, why: RegExp): Promise<void> {
  const pod = await waitFor(api, path, (it) => conditionOf(it, "PodScheduled")?.reason === "Unschedulable");
  assert.match(conditionOf(pod, "PodScheduled").message, why);
}

function needing(limits: Loose, more: Loose = {}): Loose {
  return { nodeSelector, containers: [{ name: "c", image: "web:a", resources: { limits } }], ...more };
}

/** Gives the node ten slots, and makes the PriorityClasses `NAMESPACE-1` to `NAMESPACE-4`. */
function withSlots(
  check: (api: Api, namespace: string, spec: (slots: number, priority: number) => Loose) => Promise<void>,
): Check {
  return async (api, namespace) => {
    const offer = (slots: string | null) =>
      patch(api, `${node}/status`, { status: { capacity: { [slot]: slots }, allocatable: { [slot]: slots } } });
    try {
      for (const value of [1, 2, 3, 4]) {
        await create(api, "", classes, {
          metadata: { name: `${namespace}-${value}`, labels: { run: namespace } },
          value,
        });
      }
      await offer("10");
      await check(
        api,
        namespace,
        (slots, priority) => needing({ [slot]: String(slots) }, { priorityClassName: `${namespace}-${priority}` }),
      );
    } finally {
      await api.call("DELETE", `${pathIn(infoOf("replicasets"), namespace)}`);
      await api.call("DELETE", `${core(namespace)}/pods`);
      await api.call("DELETE", `${pathIn(classes, "")}?labelSelector=run=${namespace}`);
      await offer(null);
    }
  };
}

function preempts(preemptor: Loose): Check {
  return withSlots(async (api, namespace, spec) => {
    const low = await runPod(api, namespace, "low", spec(4, 1));
    const medium = await runPod(api, namespace, "medium", spec(4, 2));
    await runPod(api, namespace, "high", { ...spec(4, 3), ...preemptor });
    await gone(api, low);
    assert.equal((await read(api, medium)).metadata.deletionTimestamp, undefined);
  });
}

/** Runs a pod for each toleration time, and then taints their node. */
function withTaint(seconds: readonly number[], check: (api: Api, paths: string[]) => Promise<void>): Check {
  return async (api, namespace) => {
    const taint = { key: "example.com/evict", effect: "NoExecute" };
    const paths = [];
    for (const tolerationSeconds of seconds) {
      const tolerations = [{ ...taint, operator: "Exists", tolerationSeconds }];
      paths.push(await runPod(api, namespace, `p${tolerationSeconds}`, { nodeSelector, tolerations }));
    }
    await patch(api, node, { spec: { taints: [taint] } });
    try {
      await check(api, paths);
    } finally {
      await patch(api, node, { spec: { taints: null } });
    }
  };
}

export const schedulingChecks: Readonly<Record<string, Check>> = {
  async "resource limits of pods that are allowed"(api, namespace) {
    const { cpu } = (await read(api, node)).status.allocatable;
    const filler = await runPod(api, namespace, "filler", needing({ cpu }));
    const extra = await submitPod(api, namespace, "extra", needing({ cpu: "100m" }));
    await unschedulable(api, extra, /Insufficient cpu/);
    await api.call("DELETE", filler);
    await waitFor(api, extra, isPodReady);
  },
  async "respected if not matching"(api, namespace) {
    await unschedulable(
      api,
      await submitPod(api, namespace, "p", { nodeSelector: { no: "node" } }),
      /node affinity\/selector/,
    );
  },
  async "respected if matching"(api, namespace) {
    for (const name of ["hollow-1", "hollow-2"]) {
      const label = (chosen: string | null) =>
        patch(api, `/api/v1/nodes/${name}`, { metadata: { labels: { chosen } } });
      await label(name);
      const path = await runPod(api, namespace, name, { nodeSelector: { chosen: name } }).finally(() => label(null));
      assert.equal((await read(api, path)).spec.nodeName, name);
    }
  },
  async "one using 0.0.0.0 hostIP"(api, namespace) {
    const on = (hostIP: string) => ({
      nodeSelector,
      containers: [{ name: "c", image: "web:a", ports: [{ containerPort: 80, hostPort: 54322, hostIP }] }],
    });
    await runPod(api, namespace, "any", on("0.0.0.0"));
    await unschedulable(api, await submitPod(api, namespace, "one", on("127.0.0.1")), /free ports/);
  },
  "basic preemption works": preempts({}),
  "preemption by critical pod": preempts({ priorityClassName: "system-cluster-critical" }),
  "disruption condition is added": withSlots(async (api, namespace, spec) => {
    const victim = await runPod(api, namespace, "victim", spec(10, 1), { finalizers: ["example.com/keep"] });
    try {
      await submitPod(api, namespace, "high", spec(10, 2));
      const pod = await waitFor(api, victim, ({ metadata }) => metadata.deletionTimestamp);
      assert.partialDeepStrictEqual(conditionOf(pod, "DisruptionTarget"), {
        status: "True",
        reason: "PreemptionByScheduler",
      });
    } finally {
      await patch(api, victim, { metadata: { finalizers: null } });
    }
    await gone(api, victim);
  }),
  "preemption running path": withSlots(async (api, namespace, spec) => {
    const running = (wanted: string) =>
      eventually(
        `ready pods of the priorities ${wanted}`,
        async () =>
          (await items(api, namespace, "pods")).filter(isPodReady).map((pod) => pod.spec.priority).sort().join("") ===
            wanted,
      );
    for (const [priority, slots] of [[1, 2], [2, 3], [3, 4]] as const) {
      const labels = { app: `p${priority}` };
      const template = { metadata: { labels }, spec: spec(slots, priority) };
      await create(api, namespace, infoOf("replicasets"), {
        metadata: { name: labels.app },
        spec: { selector: { matchLabels: labels }, template },
      });
    }
    await running("123");
    await runPod(api, namespace, "p4", spec(5, 4));
    await running("34");
    // The two victims are replaced by pods that stay pending.
    await count(api, namespace, "pods", 4);
  }),
  "with minTolerationSeconds": withTaint([1, 6], async (api, [short = "", long = ""]) => {
    await gone(api, short);
    assert.equal((await read(api, long)).metadata.deletionTimestamp, undefined);
    await gone(api, long);
  }),
  "removing taint cancels eviction": withTaint([0, 5], async (api, [witness = "", spared = ""]) => {
    // The first eviction shows that the controller has seen the taint.
    await gone(api, witness);
    await patch(api, node, { spec: { taints: null } });
    await new Promise((resolve) => setTimeout(resolve, 6_000));
    assert.equal((await read(api, spared)).metadata.deletionTimestamp, undefined);
  }),
};
