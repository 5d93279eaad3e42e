import assert from "node:assert/strict";
import { createHash } from "node:crypto";
import { readTree } from "../../cluster/testing.ts";
import { dockerArchive, tarOf } from "../../containers/images/testing.ts";
import type { TestHome } from "../e2e/harness.ts";
import { busyboxLayer } from "../long/busybox_image.ts";

/** A small running cluster `default` with data of every sort that a command could lose. */

export const shape = ["--control-planes", "1", "--workers", "1", "--runtime", "hollow"];

/** The container notes each start with its image's version, and each exit on SIGTERM, and writes all the time. */
const program = "trap 'echo end >>/d/life; exit' TERM; echo start $(cat /version) >>/d/life; " +
  "while :; do echo >>/d/beat; sleep 0.3 & wait $!; done";

const objects = `
apiVersion: v1
kind: ConfigMap
metadata: {name: precious}
data: {a: b}
---
apiVersion: v1
kind: Secret
metadata: {name: precious}
stringData: {a: b}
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
  strategy: {type: Recreate}
  template:
    metadata: {labels: {app: precious}}
    spec:
      terminationGracePeriodSeconds: 2
      containers:
        - name: c
          image: "app:1"
          command: [sh, -c, ${JSON.stringify(program)}]
          volumeMounts: [{name: v, mountPath: /d}]
      volumes: [{name: v, persistentVolumeClaim: {claimName: precious}}]
`;

/** The user's kubeconfig has an entry of their own, which no command may lose. */
export const ownKubeconfig = `apiVersion: v1
kind: Config
clusters:
  - name: precious
    cluster: {server: "https://precious.invalid"}
`;

/** Files that commands are given, below the test's home. */
export function inputs({ home }: TestHome) {
  return {
    archive: `${home}/inputs/image.tar`,
    /** A later build of `app:1`. */
    laterArchive: `${home}/inputs/later-image.tar`,
    backup: `${home}/inputs/backup`,
    context: `${home}/inputs/context`,
    garbage: `${home}/inputs/garbage`,
    manifest: `${home}/inputs/objects.yaml`,
    scheduler: `${home}/inputs/scheduler.yaml`,
    snapshot: `${home}/inputs/snapshot`,
  } as const;
}

export interface FixtureOptions {
  /** Whether the pods are real containers, which needs root and busybox. */
  readonly hasContainers?: boolean;
  /** More flags of `up`. */
  readonly flags?: readonly string[];
  /** Runs the CLI that makes the cluster, by default this version's. */
  readonly cli?: (...args: string[]) => Promise<unknown>;
}

export async function populate(test: TestHome, options: FixtureOptions = {}): Promise<void> {
  const { hasContainers = false, flags = [], cli = (...args) => test.clusterOk(...args) } = options;
  const files = inputs(test);
  await Deno.mkdir(files.context, { recursive: true });
  const base = hasContainers ? [await busyboxLayer(`${test.home}/inputs`)] : [];
  for (const [path, text] of [[files.archive, "v1"], [files.laterArchive, "v2"]] as const) {
    const layers = [...base, tarOf([{ path: "version", text }])];
    await Deno.writeFile(path, dockerArchive({ name: "app:1", layers, config: { Env: ["PATH=/bin"] } }));
  }
  await Deno.writeTextFile(test.kubeconfig, ownKubeconfig);
  await Deno.writeTextFile(`${files.context}/Dockerfile`, "FROM app:1\nCOPY Dockerfile /\n");
  await Deno.writeFile(files.garbage, Uint8Array.from({ length: 999 }, (_, i) => i * 37));
  await Deno.writeTextFile(files.manifest, objects);
  await Deno.writeTextFile(
    files.scheduler,
    "apiVersion: kubescheduler.config.k8s.io/v1\nkind: KubeSchedulerConfiguration\n" +
      "profiles: [{schedulerName: default-scheduler}, {schedulerName: second}]\n",
  );
  await cli("image", "load", files.archive);
  await cli("up", ...shape.with(-1, hasContainers ? "container" : "hollow"), "--wait", "3m", ...flags);
  await test.ok("apply", "-f", files.manifest);
  await test.ok("rollout", "status", "deployment/precious", "--timeout=50s");
  await Deno.writeTextFile(`${await volumeDirectory(test)}/data`, "precious");
  await cli("snapshot", "save", files.snapshot);
  await cli("backup", "save", files.backup, "--with-images");
}

export async function volumeDirectory(test: TestHome): Promise<string> {
  const volume = await test.ok("get", "pvc", "precious", "-o", "jsonpath={.spec.volumeName}");
  return `${test.home}/clusters/default/volumes/${volume}`;
}

/** The objects, the volume and the kubeconfig's entry of {@linkcode populate} are there. */
export async function assertIntact(test: TestHome): Promise<void> {
  const values = await test.ok("get", "configmap,secret", "precious", "-o", "jsonpath={.items[*].data.a}");
  assert.equal(values, `b ${btoa("b")}`);
  assert.equal(await Deno.readTextFile(`${await volumeDirectory(test)}/data`), "precious");
  assert.match(await Deno.readTextFile(test.kubeconfig), /precious\.invalid/);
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
