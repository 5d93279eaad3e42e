/** Upgrades a cluster of the last release's npm package with today's, installed over it as a user would. */
import assert from "node:assert/strict";
import type { ClusterStatus } from "../../cli/status.ts";
import { ownVersion } from "../../cluster/directory/mod.ts";
import { skipIf } from "../../platform/deno/test_tools.ts";
import { root, run, succeeded, TestHome } from "../e2e/harness.ts";
import {
  installPackage,
  npmEnvOf,
  pack,
  packCommand,
  runPackaged,
  tarballName,
  whyCannotPack,
} from "../long/packed.ts";
import { releaseMissing } from "../long/released.ts";
import { releases } from "../released/scenarios.ts";

const release = releases.at(-1) ?? "";
const timeoutMs = 300_000;

/** Builds the release's package from the clone's history, unless an earlier run has. @returns the tarball's path */
async function releasedTarball(test: TestHome): Promise<string> {
  const tarball = `${root}.cache/released/${release}.tgz`;
  const script = `[ -f "$3" ] && exit
    mkdir -p "$2" "$(dirname "$3")" && git archive "$1" | tar -x -C "$2" && cd "$2" && ${packCommand} &&
    cp sauropod-*.tgz "$3.$$" && mv "$3.$$" "$3"`;
  succeeded(await run("sh", ["-c", script, "sh", release, `${test.home}/${release}`, tarball], { timeoutMs }));
  return tarball;
}

const workload = `
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: db }
spec:
  serviceName: db
  selector: { matchLabels: { app: db } }
  template:
    metadata: { labels: { app: db } }
    spec:
      containers:
        - name: c
          image: sauropod.dev/echo:1
          volumeMounts: [{ name: data, mountPath: /data }]
          readinessProbe: { httpGet: { port: 8080 }, periodSeconds: 1 }
  volumeClaimTemplates:
    - metadata: { name: data }
      spec: { accessModes: [ReadWriteOnce], resources: { requests: { storage: 1Mi } } }
`;

const title = `a cluster of ${release}'s package is upgraded by today's package, and its pod keeps running`;

Deno.test(skipIf(whyCannotPack ?? await releaseMissing(release), title), async () => {
  await using test = await TestHome.make({ SAUROPOD_RUNTIME: "" });
  const repository = `${test.home}/repository`;
  await pack(repository, "unlessCached");
  const project = await installPackage(test, "project", await releasedTarball(test));
  const sauropod = (...args: string[]) => runPackaged(test, project, ...args);
  const versions = async () => JSON.parse(await sauropod("version", "-o", "json"));
  async function pids(): Promise<Set<unknown>> {
    const { components }: ClusterStatus = JSON.parse(await sauropod("status", "-o", "json"));
    return new Set(components.filter(({ kind }) => kind !== "balancer").map(({ pid }) => pid));
  }
  const container = "{.metadata.uid} {.status.containerStatuses[0]['containerID','restartCount','state']}";
  const running = () => test.ok("get", "pod/db-0", "-o", `jsonpath=${container}`);

  await sauropod("up", "--workers", "1");
  assert.notEqual((await versions()).client.sauropod, ownVersion());
  await test.apply(workload);
  await test.ok("rollout", "status", "statefulset/db");
  const before = await running();
  assert.match(before, /running/);
  const oldPids = await pids();

  const install = ["install", "--no-audit", "--no-fund", "--prefer-offline", `${repository}/${tarballName}`];
  succeeded(await run("npm", install, { cwd: project, env: npmEnvOf(test), timeoutMs }));
  await sauropod("upgrade");
  assert.equal((await versions()).client.sauropod, ownVersion());
  assert.deepEqual([...oldPids.intersection(await pids())], []);

  // A second pod becomes ready only after the new kubelet has had time to restart the first.
  await test.ok("scale", "statefulset/db", "--replicas=2");
  await test.ok("wait", "statefulset/db", "--for=jsonpath={.status.readyReplicas}=2", "--timeout=50s");
  assert.equal(await running(), before);
});
