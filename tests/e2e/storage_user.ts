import { snapshotGroup } from "../../api/snapshots.ts";
import type { TestHome } from "./harness.ts";

export const image = "shop/tools:1";
/** Pods are to outlast their kubelet, however long a busy machine takes to start the next. */
export const patient = { terminationGracePeriodSeconds: 1, tolerations: [{ operator: "Exists" }] };

export class User {
  readonly test: TestHome;

  constructor(test: TestHome) {
    this.test = test;
  }

  apply(...objects: object[]): Promise<void> {
    return this.test.apply(JSON.stringify({ apiVersion: "v1", kind: "List", items: objects }));
  }

  field(object: string, path: string): Promise<string> {
    return this.test.ok("get", object, "-o", `jsonpath={${path}}`);
  }

  async wait(object: string, path: string, value: string): Promise<void> {
    const { code, stderr } = await this.test.kubectl([
      "wait",
      object,
      `--for=jsonpath={${path}}=${value}`,
      "--timeout=90s",
    ], { timeoutMs: 100_000 });
    if (code !== 0) throw new Error(`${stderr}${await this.test.ok("get", "events", "--field-selector=type=Warning")}`);
  }

  async sh(pod: string, script: string, container = "c"): Promise<string> {
    await this.wait(`pod/${pod}`, ".status.phase", "Running");
    return (await this.test.ok("exec", pod, "-c", container, "--", "sh", "-ec", script)).trim();
  }

  hears(about: string, words: string): Promise<void> {
    const events = () => this.test.ok("get", "events", `--field-selector=involvedObject.name=${about}`);
    return this.test.until(words, async () => (await events()).includes(words));
  }

  async grow(claim: string, storage: string): Promise<void> {
    await this.test.ok("patch", "pvc", claim, "-p", JSON.stringify({ spec: { resources: { requests: { storage } } } }));
    await this.wait(`pvc/${claim}`, ".status.capacity.storage", storage);
  }

  csiOf(worker: string): string {
    return `${this.test.home}/clusters/default/data/kubelet-${worker}/csi`;
  }
}

export function object(apiVersion: string, kind: string, name: string, fields: object, annotations = {}): object {
  return { apiVersion, kind, metadata: { name, annotations }, ...fields };
}

export function claim(name: string, more: object = {}): object {
  const spec = { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } }, ...more };
  return object("v1", "PersistentVolumeClaim", name, { spec });
}

export function snapshot(name: string, source: object, volumeSnapshotClassName?: string): object {
  return object(`${snapshotGroup}/v1`, "VolumeSnapshot", name, { spec: { source, volumeSnapshotClassName } });
}

export function from(name: string): object {
  return { dataSource: { apiGroup: snapshotGroup, kind: "VolumeSnapshot", name } };
}

/** @param volumes each at `/NAME`: a claim's name, or a source */
export function pod(
  name: string,
  volumes: Record<string, string | object>,
  more: object = {},
  container: object = {},
): object {
  const volumeMounts = Object.keys(volumes).map((name) => ({ name, mountPath: `/${name}` }));
  const spec = {
    ...patient,
    containers: [{ name: "c", image, volumeMounts, ...container }],
    volumes: Object.entries(volumes).map(([name, source]) => ({
      name,
      ...typeof source === "string" ? { persistentVolumeClaim: { claimName: source } } : source,
    })),
    ...more,
  };
  return object("v1", "Pod", name, { spec });
}
