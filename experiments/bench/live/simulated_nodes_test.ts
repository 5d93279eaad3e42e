import { deepStrictEqual as equal, rejects } from "node:assert/strict";
import type { Pod } from "../../../api/gen/types.ts";
import { ApiError, type RestClient } from "../../../client/mod.ts";
import { VirtualTime } from "../../../client/testing.ts";
import { SimulatedNodes } from "./simulated_nodes.ts";

const bound: Pod = { metadata: { uid: "1" }, spec: { nodeName: "n", containers: [{ name: "c" }] } };
const deleted: Pod = { ...bound, metadata: { uid: "1", deletionTimestamp: "2030-01-01T00:00:00Z" } };

function nodesThat(write: (text: string) => void): SimulatedNodes {
  const client = {
    async patch(_info: unknown, _target: unknown, _type: unknown, { status }: Pod) {
      const { ready, state } = status?.containerStatuses?.[0] ?? {};
      write(`${status?.phase} ${ready ? "ready" : state?.terminated?.exitCode}`);
    },
    delete: async () => write("removed"),
  };
  return new SimulatedNodes(client as unknown as RestClient, new VirtualTime());
}

Deno.test("a bound pod is started once, and a deleted one fails unless it had ended, and is removed once", async () => {
  const cases: [(Pod | "succeed" | "forget")[], string[]][] = [
    [[{ ...bound, spec: { containers: [] } }], []],
    [[bound, bound], ["Running ready"]],
    [[bound, "forget", bound], ["Running ready", "Running ready"]],
    [[{ ...bound, status: { phase: "Succeeded" } }], []],
    [[bound, deleted, deleted], ["Running ready", "Failed 143", "removed"]],
    [["succeed", deleted], ["Succeeded 0", "removed"]],
    [[{ ...deleted, status: { phase: "Failed" } }], ["removed"]],
  ];
  for (const [steps, expected] of cases) {
    const writes: string[] = [];
    const nodes = nodesThat((text) => writes.push(text));
    await Promise.all(steps.map((step) => typeof step === "string" ? nodes[step](bound) : nodes.sync(step)));
    equal(writes, expected);
  }
});

Deno.test("a write fails the run unless its pod is gone or was replaced", async () => {
  const syncWith = (error: Error) =>
    nodesThat(() => {
      throw error;
    }).sync(bound);
  const refusal = (code: number) =>
    new ApiError({ kind: "Status", apiVersion: "v1", metadata: {}, status: "Failure", code, message: "refused" });
  for (const code of [404, 409, 422]) await syncWith(refusal(code));
  for (const error of [refusal(500), new Error("refused")]) await rejects(syncWith(error), /refused/);
});
