/** Pods on simulated nodes, and the controllers that follow them. */
import assert from "node:assert/strict";
import { isIP } from "node:net";
import type { Loose } from "../api.ts";
import {
  type Check,
  conditionOf,
  core,
  create,
  eventually,
  gone,
  items,
  patch,
  read,
  update,
  waitFor,
} from "../helpers.ts";
import { good, infoOf, pathIn } from "../lifecycle.ts";
import { runPod, submitPod } from "../pods.ts";

function withRuntimeClass(overhead?: Loose): Check {
  return async (api, namespace) => {
    const classes = infoOf("runtimeclasses");
    await create(api, "", classes, {
      metadata: { name: namespace },
      handler: "runc",
      overhead: overhead && { podFixed: overhead },
    });
    try {
      // Admission may read the class from a cache.
      const path = await eventually(
        "the pod is admitted",
        () => submitPod(api, namespace, "p", { runtimeClassName: namespace }).catch(() => undefined),
      );
      const { spec } = await waitFor(api, path, (pod) => conditionOf(pod, "PodScheduled")?.status === "True");
      assert.deepEqual([spec.runtimeClassName, spec.overhead], [namespace, overhead]);
    } finally {
      await api.call("DELETE", pathIn(classes, "", namespace));
    }
  };
}

export const podChecks: Readonly<Record<string, Check>> = {
  "initialize its Overhead": withRuntimeClass({ cpu: "10m", memory: "1Mi" }),
  "without PodOverhead": withRuntimeClass(),
  async "active deadline"(api, namespace) {
    const path = await runPod(api, namespace, "p");
    await patch(api, path, { spec: { activeDeadlineSeconds: 1 } });
    await waitFor(api, path, ({ status }) => status.phase === "Failed" && status.reason === "DeadlineExceeded");
  },
  async "submitted and removed"(api, namespace) {
    const selected = `${core(namespace)}/pods?labelSelector=app=p`;
    const { metadata } = await read(api, selected);
    const events = await api.watch(`${selected}&watch=1&timeoutSeconds=30&resourceVersion=${metadata.resourceVersion}`);
    try {
      const path = await runPod(api, namespace, "p");
      assert.equal((await events.next()).type, "ADDED");
      assert.equal((await read(api, selected)).items.length, 1);
      good(await api.call("DELETE", path, { gracePeriodSeconds: 30 }), 200, "delete");
      let event;
      do event = await events.next(); while (event.type !== "DELETED");
      assert.ok(event.object.metadata.deletionTimestamp);
      assert.deepEqual((await read(api, selected)).items, []);
    } finally {
      await events.close();
    }
  },
  async "Pods should be updated"(api, namespace) {
    await update(api, await runPod(api, namespace, "p"), ({ metadata }) => metadata.labels.app = "new");
    assert.equal((await items(api, namespace, "pods", "?labelSelector=app=new")).length, 1);
    assert.equal((await items(api, namespace, "pods", "?labelSelector=app=p")).length, 0);
  },
  async "get a host IP"(api, namespace) {
    const { status } = await read(api, await runPod(api, namespace, "p"));
    assert.ok(isIP(status.hostIP), status.hostIP);
  },
  async "Pods and PodStatus"(api, namespace) {
    const path = await runPod(api, namespace, "p");
    await update(api, path, ({ metadata, spec }) => {
      metadata.labels.app = "new";
      spec.containers[0].image = "web:b";
    });
    await waitFor(
      api,
      path,
      ({ status: { containerStatuses: [it] } }) => it.image === "web:b" && it.ready && it.restartCount === 1,
    );
    const updated = await update(api, `${path}/status`, (pod) => conditionOf(pod, "Ready").status = "False");
    assert.equal(conditionOf(updated, "Ready").status, "False");
    good(await api.call("DELETE", `${core(namespace)}/pods?labelSelector=app=new`), 200, "delete");
    await gone(api, path);
  },
  async "pod generation counts changes"(api, namespace) {
    const path = await runPod(api, namespace, "p", { initContainers: [{ name: "init", image: "web:a" }] });
    const changes: [generation: number, subresource: string, change: (pod: Loose) => unknown][] = [
      [1, "", () => {}],
      [2, "", ({ spec }) => (spec.tolerations ??= []).push({ key: "k", operator: "Exists" })],
      [3, "", ({ spec }) => spec.activeDeadlineSeconds = 1_000_000],
      [4, "", ({ spec }) => spec.containers[0].image = "web:b"],
      [5, "", ({ spec }) => spec.initContainers[0].image = "web:b"],
      [5, "", ({ metadata }) => metadata.labels = { changed: "true" }],
      [5, "", ({ metadata }) => metadata.generation = 100],
      [6, "/ephemeralcontainers", ({ spec }) => spec.ephemeralContainers = [{ name: "debugger", image: "web:a" }]],
      [6, "/status", ({ status }) => status.message = "m"],
    ];
    for (const [generation, subresource, change] of changes) {
      assert.equal((await update(api, path + subresource, change)).metadata.generation, generation, String(change));
      await waitFor(api, path, ({ status }) => status.observedGeneration === generation);
    }
  },
  async "500 podspec updates"(api, namespace) {
    const path = await runPod(api, namespace, "p", { activeDeadlineSeconds: 5000 });
    for (let i = 1; i < 500; i++) await patch(api, path, { spec: { activeDeadlineSeconds: 5000 - i } });
    await waitFor(
      api,
      path,
      ({ metadata, status }) => metadata.generation === 500 && status.observedGeneration === 500,
    );
  },
  async "endpoints latency"(api, namespace) {
    await runPod(api, namespace, "p");
    const tookMs = await Promise.all(Array.from({ length: 15 }, async (_, i) => {
      const startedAt = performance.now();
      const spec = { selector: { app: "p" }, ports: [{ port: 80 }] };
      await create(api, namespace, infoOf("services"), { metadata: { name: `s-${i}` }, spec });
      await eventually(`the endpoints of s-${i}`, async () => {
        const { body } = await api.call("GET", `${core(namespace)}/endpoints/s-${i}`);
        return body.subsets?.[0]?.addresses?.length === 1;
      });
      return performance.now() - startedAt;
    }));
    // These are upstream's limits for the median and the slowest.
    const [median = Infinity, slowest = Infinity] = [7, 14].map((rank) => tookMs.toSorted((a, b) => a - b)[rank]);
    assert.ok(median < 20_000 && slowest < 50_000, String(tookMs));
  },
  async "endpoints of matching pods"(api, namespace) {
    const ports = [{ name: "web", port: 80, targetPort: "named" }];
    await create(api, namespace, infoOf("services"), {
      metadata: { name: "s" },
      spec: { selector: { app: "s" }, ports },
    });
    const wanted: string[] = [];
    const published = () =>
      eventually(`endpoints ${wanted}`, async () => {
        const subsets = (await items(api, namespace, "endpoints")).flatMap((it) => it.subsets ?? []);
        const old = subsets.flatMap((it) => (it.addresses ?? []).map(({ ip }: Loose) => `${ip}:${it.ports[0].port}`));
        const sliced = (await items(api, namespace, "endpointslices"))
          .flatMap((it) => (it.endpoints ?? []).map(({ addresses }: Loose) => `${addresses[0]}:${it.ports[0].port}`));
        return [old, sliced].every((found) => String(found.sort()) === String(wanted.toSorted()));
      });
    for (const containerPort of [3000, 3001]) {
      const containers = [{ name: "c", image: "web:a", ports: [{ name: "named", containerPort }] }];
      const path = await runPod(api, namespace, `p${containerPort}`, { containers }, { labels: { app: "s" } });
      wanted.push(`${(await read(api, path)).status.podIP}:${containerPort}`);
      await published();
    }
    good(await api.call("DELETE", `${core(namespace)}/pods/p3001`), 200, "delete");
    wanted.pop();
    await published();
  },
};
