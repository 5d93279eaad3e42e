import assert from "node:assert/strict";
import { pickPort } from "../../cluster/host/network/free_ports.ts";
import { TestHome } from "./harness.ts";

/** Issue and README: at most 400 MB for a cluster of one process, the supervisor counted. */
const memoryBytesMax = 400 * 1024 * 1024;

function residentBytes(pid: number): number {
  const match = /^VmRSS:\s+(\d+) kB/m.exec(Deno.readTextFileSync(`/proc/${pid}/status`));
  return Number(match?.[1] ?? NaN) * 1024;
}

/** Writes the file for `up -f`: nodes with a label, a port of this machine, and a workload. */
async function writeConfiguration(directory: string, port: number): Promise<string> {
  const service = `apiVersion: v1
kind: Service
metadata: {name: outside}
spec: {type: NodePort, selector: {app: hello}, ports: [{port: 80, targetPort: 8080, nodePort: 30080}]}`;
  await Deno.writeTextFile(`${directory}/service.yaml`, service);
  const file = `${directory}/all-in-one.yaml`;
  await Deno.writeTextFile(
    file,
    `apiVersion: sauropod.dev/v1alpha1
kind: Cluster
allInOne: true
wait: 1 min
nodes: [{count: 3, labels: {tier: front}}]
ports: [{hostPort: ${port}, nodePort: 30080}]
manifests: ["${Deno.cwd()}/examples/hello.yaml", service.yaml]`,
  );
  return file;
}

Deno.test("a single-process cluster runs a Deployment in modest memory, and restarts with all its objects when killed", async () => {
  await using test = await TestHome.make();
  const port = pickPort();
  const file = await writeConfiguration(test.home, port);
  const up = await test.cluster(["up", "-f", file], { timeoutMs: 90_000 });
  assert.equal(up.code, 0, up.stderr);
  assert.match(up.stderr, /Ready in [\d.]+ s, \d+ MB/);
  await test.ok("rollout", "status", "deploy/hello", "--timeout=60s");
  assert.equal((await test.ok("get", "nodes", "-l", "tier=front", "-o", "name")).trim().split("\n").length, 3);
  await test.until("a port of this machine leads to the Service", async () => {
    const answer = await fetch(`http://127.0.0.1:${port}/`).then((response) => response.text(), () => "");
    return answer.includes("hello from Sauropod");
  }, 10_000);

  const { components } = await test.status();
  const [only] = components;
  assert.ok(components.length === 1 && only !== undefined && only.pid !== null);
  assert.equal(only.name, "all-in-one");
  assert.ok(residentBytes(only.pid) < memoryBytesMax, `${residentBytes(only.pid)} bytes`);

  const uid = await test.ok("get", "deploy/hello", "-o", "jsonpath={.metadata.uid}");
  Deno.kill(only.pid, "SIGKILL");
  await test.until("the API answers again", async () => {
    const again = await test.kubectl(["get", "deploy/hello", "-o", "jsonpath={.metadata.uid}"]);
    return again.code === 0 && again.stdout === uid;
  }, 30_000);
  await test.ok("rollout", "restart", "deploy/hello");
  await test.ok("rollout", "status", "deploy/hello", "--timeout=60s");
});
