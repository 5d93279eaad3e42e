import assert from "node:assert/strict";
import { isPodReady } from "../../api/pods.ts";
import type { Api, Loose } from "./api.ts";
import { type Check, core, create, eventually, items } from "./helpers.ts";
import { good, infoOf, merge, pathIn } from "./lifecycle.ts";

const labels = { app: "w" };

/** Hollow nodes run every tag but `404`. */
export function template(tag: string, spec: Loose = {}): Loose {
  return { metadata: { labels }, spec: { containers: [{ name: "c", image: `web:${tag}` }], ...spec } };
}

/** A check that begins with a workload of the tag `a`. */
export function withWorkload(resource: string, spec: Loose, check: (workload: Workload) => Promise<void>): Check {
  return async (api, namespace) => {
    const workload = new Workload(api, namespace, resource);
    const selector = resource === "replicationcontrollers" ? labels : { matchLabels: labels };
    await workload.make(resource, { selector, template: template("a"), ...spec });
    await check(workload);
  };
}

/** The one workload of a namespace, named `w`, whose pods are scheduled and run. */
export class Workload {
  readonly api: Api;
  readonly namespace: string;
  readonly path: string;

  constructor(api: Api, namespace: string, resource: string) {
    this.api = api;
    this.namespace = namespace;
    this.path = pathIn(infoOf(resource), namespace, "w");
  }

  /** @returns its path */
  async make(resource: string, spec: Loose): Promise<string> {
    await create(this.api, this.namespace, infoOf(resource), { metadata: { name: "w" }, spec });
    return pathIn(infoOf(resource), this.namespace, "w");
  }

  list(resource: string): Promise<Loose[]> {
    return items(this.api, this.namespace, resource);
  }

  async firstPod(): Promise<{ path: string; name: string; uid: string }> {
    const [{ metadata }] = await this.list("pods");
    return { ...metadata, path: `${core(this.namespace)}/pods/${metadata.name}` };
  }

  async read(path = this.path): Promise<Loose> {
    return good(await this.api.call("GET", path), 200, `get ${path}`);
  }

  async patch(patch: Loose, path = this.path): Promise<void> {
    good(await this.api.call("PATCH", path, patch, merge), 200, `patch ${path}`);
  }

  /** Waits until its pods have these tags, in sorted order, and all are ready that can be. */
  async runs(wanted: string): Promise<void> {
    let seen = "";
    await eventually(wanted, async () => {
      const pods = await this.list("pods");
      const isSettled = (pod: Loose) => !pod.metadata.deletionTimestamp && (isPodReady(pod) || tagOf(pod) === "404");
      seen = pods.map((pod) => tagOf(pod) + (isSettled(pod) ? "" : "?")).sort().join(" ");
      return seen === wanted;
    }).catch(() => assert.equal(seen, wanted));
  }

  /** Changes its spec and waits for those pods. @returns how pods came and went: `-a +b`, or by `describe` */
  async change(spec: Loose, wanted: string, describe = tagOf): Promise<string> {
    const path = `${core(this.namespace)}/pods`;
    const before = await this.read(path);
    const watch = await this.api.watch(`${path}?watch=1&resourceVersion=${before.metadata.resourceVersion}`);
    try {
      await this.patch({ spec });
      await this.runs(wanted);
      const uidsOf = (pods: Loose[]) => new Set(pods.map(({ metadata }) => metadata.uid));
      const left = uidsOf(before.items).symmetricDifference(uidsOf(await this.list("pods")));
      const steps: string[] = [];
      while (left.size > 0) {
        const { type, object } = await watch.next();
        if (type === "MODIFIED") continue;
        left.delete(object.metadata.uid);
        steps.push((type === "ADDED" ? "+" : "-") + describe(object));
      }
      return steps.join(" ");
    } finally {
      await watch.close();
    }
  }

  /** Deletes or fails its first pod, and waits until that is gone. */
  async losePod(how: "deleted" | "failed"): Promise<void> {
    const { path, uid } = await this.firstPod();
    if (how === "failed") await this.patch({ status: { phase: "Failed" } }, `${path}/status`);
    else good(await this.api.call("DELETE", path), 200, "delete a pod");
    await eventually(
      "the pod goes",
      async () => (await this.list("pods")).every(({ metadata }) => metadata.uid !== uid),
    );
  }
}

function tagOf(pod: Loose): string {
  return pod.spec.containers[0].image.split(":")[1];
}
