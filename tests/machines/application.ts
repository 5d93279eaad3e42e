/** An application for the soak tests: three replicas behind a Service, each on a machine of its own and with a claim. */
import assert from "node:assert/strict";
import type { Pod, Service, StatefulSet } from "../../api/gen/types.ts";
import { persistentVolumeClaims, persistentVolumes, pods, services, statefulSets } from "../../api/resources.ts";
import type { RestClient } from "../../client/types.ts";
import { type Machine, runShell } from "../../experiments/engine/subjects/machines.ts";
import { eventually, readySince, sleep } from "./network.ts";

const namespace = "default";

export class Application {
  readonly #url: string;
  /** How many lines each replica has written to its volume. */
  readonly #lines = new Map<string, number>();

  private constructor(url: string) {
    this.#url = url;
  }

  static async deploy(client: RestClient): Promise<Application> {
    const labels = { app: "echo" };
    const metadata = { name: "echo", namespace };
    const selector = { matchLabels: labels };
    const apart = [{ topologyKey: "kubernetes.io/hostname", labelSelector: selector }];
    const spec = {
      terminationGracePeriodSeconds: 1,
      affinity: { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: apart } },
      containers: [{
        name: "echo",
        image: "sauropod.dev/echo:1",
        readinessProbe: { httpGet: { path: "/healthz", port: 8080 }, periodSeconds: 1 },
        volumeMounts: [{ name: "data", mountPath: "/data" }],
      }],
    };
    const claim = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Mi" } } };
    await client.create<StatefulSet>(statefulSets, {
      metadata,
      spec: {
        replicas: 3,
        serviceName: "echo",
        podManagementPolicy: "Parallel",
        selector,
        template: { metadata: { labels }, spec },
        volumeClaimTemplates: [{ metadata: { name: "data" }, spec: claim }],
      },
    });
    const ports = [{ port: 80, targetPort: 8080 }];
    const service = await client.create<Service>(services, { metadata, spec: { selector: labels, ports } });
    return new Application(`http://${service.spec?.clusterIP}/healthz`);
  }

  #ask(from: Machine): Promise<string> {
    return runShell(`${from.enter} curl -sf -m 1 ${this.#url}`);
  }

  /** Waits for three replicas that answer, and checks that each still has all that it wrote. */
  async untilWhole(from: Machine): Promise<void> {
    using client = from.client();
    await eventually("three replicas are ready on live nodes", async () => {
      const ready = await readySince(client);
      const { items } = await client.list<Pod>(pods, { namespace });
      return items.filter((it) => ready[it.spec?.nodeName ?? ""] && it.status?.containerStatuses?.[0]?.ready).length >=
        3;
    });
    await eventually(`the Service answers on ${from.name}`, async () => {
      for (let i = 0; i < 9; i++) await this.#ask(from);
      return true;
    });
    for (const name of ["echo-0", "echo-1", "echo-2"]) {
      this.#lines.set(name, (this.#lines.get(name) ?? 0) + 1);
      const script = "echo >>/data/lines; wc -l </data/lines";
      const counted = await from.ok("kubectl", "--", "exec", name, "--", "sh", "-c", script);
      assert.equal(parseInt(counted), this.#lines.get(name), `the volume of ${name}: ${counted}`);
    }
  }

  async replicaOn(node: string, client: RestClient): Promise<string> {
    const { items } = await client.list<Pod>(pods, { namespace, fieldSelector: `spec.nodeName=${node}` });
    return items[0]?.metadata?.name ?? assert.fail(`no replica runs on ${node}`);
  }

  /** A local volume goes with its machine, so that replica starts anew with an empty one. */
  async abandonVolume(replica: string, client: RestClient): Promise<void> {
    await client.delete(persistentVolumeClaims, `data-${replica}`, namespace);
    await eventually("two volumes are left", async () => (await client.list(persistentVolumes)).items.length === 2);
    this.#lines.delete(replica);
  }

  /** Asks the Service again and again during `work`. @returns the longest time without an answer, in seconds */
  async longestSilence(from: Machine, work: () => Promise<void>): Promise<number> {
    let isDone = false;
    let longestMs = 0;
    let lastAt = performance.now();
    const asking = (async () => {
      while (!isDone) {
        const isAnswered = await this.#ask(from).then(() => true, () => false);
        longestMs = Math.max(longestMs, performance.now() - lastAt);
        if (isAnswered) lastAt = performance.now();
        await sleep(200);
      }
    })();
    await work().finally(() => (isDone = true, asking));
    return longestMs / 1000;
  }
}
