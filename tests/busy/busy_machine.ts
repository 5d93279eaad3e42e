import assert from "node:assert/strict";
import { dockerArchive, tarOf } from "../../containers/images/testing.ts";
import { makeBusyboxRoot } from "../../containers/launch/testing.ts";
import { asRootInOwnNetwork } from "../../containers/testing/own_network.ts";
import { succeeded, TestHome } from "../e2e/harness.ts";
import { programPath, testWith } from "../../platform/deno/test_tools.ts";

/** `deno task soak:busy`: a default cluster under ten busy loops per core, while images unpack and their pods start. */

const busyMs = Number(Deno.env.get("BUSY_MINUTES") ?? 10) * 60_000;
const loopsPerCore = 10;
const layersPerImage = 127;
/** Bounds a single command; the test asserts nothing about speed. */
const timeoutMs = 5 * 60_000;

/** Each in a session of its own: the kernel's autogroup would give all loops of one session the share of one process. */
function startLoops(): AsyncDisposable {
  const loops = Array.from({ length: loopsPerCore * navigator.hardwareConcurrency }, () =>
    new Deno.Command("sh", {
      // It ends by itself if this test is killed.
      args: ["-c", `while kill -0 ${Deno.pid}; do :; done`],
      stderr: "null",
      detached: true,
    }).spawn());
  return {
    async [Symbol.asyncDispose]() {
      for (const loop of loops) loop.kill("SIGKILL");
      await Promise.all(loops.map(({ status }) => status));
    },
  };
}

/** Loads an image whose layers are all new, and runs a pod of it on each worker. */
async function startPods(test: TestHome, base: Uint8Array, round: number): Promise<void> {
  const name = `app-${round}`;
  const archive = `${test.home}/image.tar`;
  const layers = Array.from({ length: layersPerImage - 1 }, (_, i) => tarOf([{ path: `file-${i}`, text: name }]));
  const config = { Env: ["PATH=/bin"], Cmd: ["sleep", "86400"] };
  await Deno.writeFile(archive, dockerArchive({ name: `${name}:1`, layers: [base, ...layers], config }));
  succeeded(await test.cluster(["image", "load", archive], { timeoutMs }));
  const create = ["create", "deployment", name, `--image=${name}:1`, "--replicas=3"];
  succeeded(await test.kubectl(create, { timeoutMs }));
  succeeded(await test.kubectl(["rollout", "status", `deployment/${name}`], { timeoutMs }));
}

/** Returns the facts that an eviction, a restart or a node's time as NotReady would change. */
async function historyOf(test: TestHome): Promise<{ components: string[]; nodes: string[]; pods: string[] }> {
  const lines = async (kind: string, fields: string) =>
    (await test.ok("get", kind, "-A", "-o", `jsonpath={range .items[*]}{.metadata.name} ${fields}{"\\n"}{end}`))
      .trim().split("\n");
  const ready = '.status.conditions[?(@.type=="Ready")]';
  return {
    components: (await test.status()).components.map(({ name, pid }) => `${name} ${pid}`),
    nodes: await lines("nodes", `{${ready}.status} {${ready}.lastTransitionTime}`),
    pods: await lines("pods", "{.metadata.deletionTimestamp}{.status.containerStatuses[*].restartCount}"),
  };
}

asRootInOwnNetwork(import.meta.url, () => {
  testWith(["busybox"], "a busy machine makes no node NotReady, evicts no pod and restarts nothing", async () => {
    await using test = await TestHome.make({ SAUROPOD_RUNTIME: "container" });
    await makeBusyboxRoot(`${test.home}/root`);
    const base =
      (await new Deno.Command(programPath("busybox"), { args: ["tar", "-c", "-C", `${test.home}/root`, "."] }).output())
        .stdout;
    await test.clusterOk("up");
    await startPods(test, base, 0);
    const before = await historyOf(test);

    let rounds = 0;
    {
      await using _loops = startLoops();
      for (const end = performance.now() + busyMs; performance.now() < end;) await startPods(test, base, ++rounds);
    }

    const after = await historyOf(test);
    console.log(`${rounds} images and ${after.pods.length - before.pods.length} pods started under load`);
    assert.deepEqual(after.nodes, before.nodes);
    assert.deepEqual(after.components, before.components);
    assert.deepEqual(after.pods.filter((pod) => before.pods.includes(pod)), before.pods);
    assert.deepEqual(after.pods.filter((pod) => !pod.endsWith(" 0")), []);
    assert.equal(after.pods.length, before.pods.length + 3 * rounds);
    assert.equal(await test.ok("get", "events", "-A", "--field-selector=reason=Killing", "-o", "name"), "");
  });
});
