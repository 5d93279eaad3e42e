import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { readTree } from "../../cluster/testing.ts";
import { dockerArchive, tarOf } from "../../containers/images/testing.ts";
import { TestHome } from "../e2e/harness.ts";

/** A small running cluster `default` with data of every sort that a command could lose. */

export const shape = ["--control-planes", "1", "--workers", "1", "--runtime", "hollow"];

const objects = `
apiVersion: v1
kind: ConfigMap
metadata: {name: precious}
data: {a: b}
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata: {name: precious}
spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Mi}}}
---
apiVersion: apps/v1
kind: Deployment
metadata: {name: precious}
spec:
  selector: {matchLabels: {app: precious}}
  template:
    metadata: {labels: {app: precious}}
    spec:
      terminationGracePeriodSeconds: 0
      containers: [{name: c, image: "app:1"}]
      volumes: [{name: v, persistentVolumeClaim: {claimName: precious}}]
`;

/** Files that commands are given, below the test's home. */
export function inputs({ home }: TestHome) {
  return {
    archive: `${home}/inputs/image.tar`,
    backup: `${home}/inputs/backup`,
    context: `${home}/inputs/context`,
    garbage: `${home}/inputs/garbage`,
    manifest: `${home}/inputs/objects.yaml`,
    scheduler: `${home}/inputs/scheduler.yaml`,
    snapshot: `${home}/inputs/snapshot`,
  } as const;
}

export async function populate(test: TestHome): Promise<void> {
  const files = inputs(test);
  await Deno.mkdir(files.context, { recursive: true });
  await Deno.writeFile(files.archive, dockerArchive({ name: "app:1", layers: [tarOf([{ path: "a", text: "b" }])] }));
  await Deno.writeTextFile(`${files.context}/Dockerfile`, "FROM app:1\nCOPY Dockerfile /\n");
  await Deno.writeFile(files.garbage, Uint8Array.from({ length: 999 }, (_, i) => i * 37));
  await Deno.writeTextFile(files.manifest, objects);
  await Deno.writeTextFile(
    files.scheduler,
    "apiVersion: kubescheduler.config.k8s.io/v1\nkind: KubeSchedulerConfiguration\n" +
      "profiles: [{schedulerName: default-scheduler}, {schedulerName: second}]\n",
  );
  await test.clusterOk("image", "load", files.archive);
  await test.clusterOk("up", ...shape);
  await test.ok("apply", "-f", files.manifest);
  await test.ok("rollout", "status", "deployment/precious", "--timeout=50s");
  await Deno.writeTextFile(await volumeFile(test), "precious");
  await test.clusterOk("snapshot", "save", files.snapshot);
  await test.clusterOk("backup", "save", files.backup);
}

async function volumeFile(test: TestHome): Promise<string> {
  const volume = await test.ok("get", "pvc", "precious", "-o", "jsonpath={.spec.volumeName}");
  return `${test.home}/clusters/default/volumes/${volume}/data`;
}

/** The objects and the volume of {@linkcode populate} are there. */
export async function assertIntact(test: TestHome): Promise<void> {
  assert.equal(await test.ok("get", "configmap", "precious", "-o", "jsonpath={.data.a}"), "b");
  assert.equal(await Deno.readTextFile(await volumeFile(test)), "precious");
}

/** These paths are ignored: a running cluster's own writes, kubectl's cache, and empty lock files. */
const volatile = /^\.kube$|^clusters\/default\/(logs|data|members)$|\.lock$|\/locks$|\/run\/.*\.sock$/;
const kinds =
  "namespaces,nodes,pods,configmaps,secrets,deployments,persistentvolumeclaims,persistentvolumes,storageclasses";

/** All that a refused command must leave as it is. `run/` has the processes and the injected faults. */
export async function stateOf(test: TestHome): Promise<unknown> {
  const fields = "{.kind} {.metadata.name} {.metadata.uid} {.metadata.deletionTimestamp} {.spec} {.data}";
  const [objects, members] = await Promise.all([
    test.ok("get", kinds, "-A", "-o", `jsonpath={range .items[*]}${fields}{"\\n"}{end}`),
    Array.fromAsync(Deno.readDir(`${test.home}/clusters/default/data`), ({ name }) => name),
  ]);
  // Digests keep the report of a difference short.
  const files = Object.entries(readTree(test.home, volatile)).map(([path, text]) => `${path} ${digest(text)}`);
  return { objects: objects.split("\n").map(shortened), members: members.sort(), files: files.sort() };
}

function digest(text: string): string {
  return createHash("sha256").update(text).digest("hex").slice(0, 12);
}

function shortened(line: string): string {
  return `${line.slice(0, 80)} ${digest(line)}`;
}
