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
  async "500 podspec updates"(api, namespace) {
    const path = await runPod(api, namespace, "p", { activeDeadlineSeconds: 5000 });
    for (let i = 1; i < 500; i++) await patch(api, path, { spec: { activeDeadlineSeconds: 5000 - i } });
    await waitFor(
      api,
      path,
      ({ metadata, status }) => metadata.generation === 500 && status.observedGeneration === 500,
    );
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
