import assert from "node:assert/strict";
import type { Pod, ServiceSpec } from "../../../api/gen/types.ts";
import { pods } from "../../../api/resources.ts";
import { objectOf } from "../../../tests/kit/objects.ts";
import type { ApplicationTraffic } from "../../engine/experiment_file/types.ts";
import { ScriptedCluster } from "../../engine/run/testing.ts";
import type { Model } from "../images/types.ts";
import { serviceViewOf } from "../stage_view.ts";
import type { Story } from "../story.ts";
import { OwnServices } from "./own_services.ts";

/** Follows a cluster whose plan has the Service `planned`. The set has the traffic that is being sent. */
function follow({ view }: ScriptedCluster): { own: OwnServices; sent: Set<string> } {
  const sent = new Set<string>();
  async function send({ name, port, protocol }: ApplicationTraffic): Promise<AsyncDisposable> {
    const text = `${name} ${port} ${protocol}`;
    sent.add(text);
    return { [Symbol.asyncDispose]: async () => void sent.delete(text) };
  }
  // The cast is safe, because `OwnServices` reads only the view and sends traffic.
  const own = new OwnServices({ view, traffic: { send } } as unknown as Story, [{
    file: "a",
    object: objectOf("v1", "Service", "planned"),
  }]);
  own.start();
  return { own, sent };
}

Deno.test("the traffic of a reader's Service follows its first TCP port, and speaks no HTTP to a database", async () => {
  using cluster = await ScriptedCluster.start();
  const { sent } = follow(cluster);
  for (const key of ["planned", "kubernetes", "kube-system/dns"]) await cluster.putService(key);
  const cases: [ServiceSpec, string[]][] = [
    [{ ports: [{ port: 53, protocol: "UDP" }, { port: 80, protocol: "TCP" }] }, ["service/a 80 http"]],
    [{ ports: [{ port: 6379, targetPort: 1, protocol: "TCP" }] }, ["service/a 6379 tcp"]],
    [{ ports: [{ port: 1, targetPort: 6379, protocol: "TCP" }] }, ["service/a 1 tcp"]],
    [{ type: "ExternalName" }, []],
  ];
  for (const [spec, expected] of cases) {
    await cluster.putService("a", spec);
    assert.deepEqual([...sent], expected);
  }
  for (let i = 0; i < 13; i++) await cluster.putService(`s${i}`);
  assert.deepEqual(sent.size, 12);
});

Deno.test("a Service is marked if it gets no requests, or if one of its pods is not modelled", async () => {
  using cluster = await ScriptedCluster.start();
  const { own } = follow(cluster);
  for (const name of ["planned", "served", "idle"]) await cluster.putService(name);
  for (const name of ["known", "unknown"]) await cluster.put(pods, name, {});
  // The cast is safe, because `views` calls only this method.
  const model = {
    notModelled: ({ metadata }: Pod) => metadata?.name === "unknown" ? ["its image"] : [],
  } as unknown as Model;
  const { problem: _problem, ...served } = serviceViewOf(cluster.view, { namespace: "default", name: "served" }, "");
  const marksWith = (...names: string[]) =>
    own.views([{ ...served, pods: names }], model).map(({ problem }) => problem?.sentence);
  assert.deepEqual(marksWith("known"), [undefined, "getsNoRequests"]);
  assert.deepEqual(marksWith("known", "unknown"), ["responsesNotModelled", "getsNoRequests"]);
});
