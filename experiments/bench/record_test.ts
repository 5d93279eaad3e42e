import assert from "node:assert/strict";
import { createRestClient, TransportError } from "../../client/mod.ts";
import { createDenoPlatform } from "../../platform/deno/mod.ts";
import { node, podsOf, requesting } from "../../tests/kit/objects.ts";
import { parseTolerations, tolerationsCell } from "./input/taint_cells.ts";
import { recordTrace } from "./record.ts";
import { benchOn } from "./test_cluster.ts";

/** Records an empty cluster. @param watch the response to a resource's nth watch, or undefined for an open one */
function record(watch: (attempt: number) => Response | undefined) {
  const attempts = new Map<string, number>();
  const client = createRestClient((path, init) => {
    const [resource = "", query = ""] = path.split("?");
    if (!query.includes("watch")) {
      return Promise.resolve(Response.json({ metadata: { resourceVersion: "1" }, items: [] }));
    }
    attempts.set(resource, (attempts.get(resource) ?? 0) + 1);
    const response = watch(attempts.get(resource) ?? 0);
    if (response !== undefined) return Promise.resolve(response);
    return new Promise((_, reject) => init.signal?.addEventListener("abort", () => reject(init.signal?.reason)));
  }, { encoding: "json", userAgent: "test" });
  const platform = createDenoPlatform({ component: "test", logLevel: "error" });
  return recordTrace(client, { forMs: 300, signal: new AbortController().signal }, platform);
}

const failure = (code: number) => Response.json({ kind: "Status", code, message: `status ${code}` }, { status: code });

Deno.test("recording a cluster's pods as a benchmark trace fails when the watch is forbidden with 403", async () => {
  await assert.rejects(record(() => failure(403)), /status 403/);
});

Deno.test("recording a cluster's pods as a trace reports how long its watch was disconnected, and the error that caused it", async () => {
  const { gap } = await record(() => {
    throw new TransportError("notSent", "connection refused");
  });
  assert.ok(gap && gap.ms > 0);
  assert.match(gap.reason, /connection refused/);
  assert.equal((await record(() => undefined)).gap, null);
  assert.equal((await record((attempt) => attempt === 1 ? failure(410) : undefined)).gap, null);
});

Deno.test("a recorded trace keeps taints and tolerations, so that its replay leaves a tainted node to its own pods", async () => {
  const nodes = [node("plain"), node("gpu", { spec: { taints: [{ key: "gpu", value: "t4", effect: "NoSchedule" }] } })];
  const pods = [
    ...podsOf("Deployment", "web", ["plain", "plain"], requesting(4)),
    ...podsOf("Deployment", "train", ["gpu"], requesting(8, { tolerations: [{ key: "gpu", operator: "Exists" }] })),
  ].map((pod, i) => ({ ...pod, metadata: { ...pod.metadata, uid: `${i}` } }));
  const client = createRestClient(
    (path) => Promise.resolve(Response.json({ metadata: {}, items: path.includes("/nodes") ? nodes : pods })),
    { encoding: "json", userAgent: "test" },
  );
  const platform = createDenoPlatform({ component: "test", logLevel: "error" });
  const { files } = await recordTrace(client, { forMs: 0, signal: new AbortController().signal }, platform);
  assert.match(files["nodes.csv"], /,gpu=t4:NoSchedule\n/);
  const { placed } = await benchOn([], (at) => ({ input: `${at}/pods.csv`, nodesFile: `${at}/nodes.csv` }), files);
  assert.deepEqual(placed, [["default/web-0", "plain"], ["default/web-1", "plain"], ["default/train-0", "gpu"]]);
});

Deno.test("every form of a toleration reads back from its cell as it was written", () => {
  const forms = [undefined, "NoSchedule", "NoExecute"].flatMap((effect) =>
    [
      { operator: "Exists" },
      { key: "a.b/c", operator: "Exists" },
      ...["", "v-1"].map((value) => ({ key: "k", operator: "Equal", value })),
    ]
      .map((each) => ({ ...each, ...effect && { effect } }))
  );
  assert.deepEqual(parseTolerations(tolerationsCell(forms)), forms);
  assert.throws(() => parseTolerations("gpu:Never"), /is not a toleration/);
});
