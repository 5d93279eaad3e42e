import assert from "node:assert/strict";
import type { Step } from "../engine/experiment_file/types.ts";
import { commandOf } from "./commands.ts";

Deno.test("a step's command has a namespace, a target or a grace period only if the step has one", () => {
  const object = { resource: "pods", namespace: "default", name: "a" };
  const cases: [object, string][] = [
    [{ kind: "delete", object }, "kubectl delete pod/a"],
    [{ kind: "delete", object: { ...object, namespace: "shop" } }, "kubectl delete pod/a -n shop"],
    [{ kind: "delete", object, gracePeriodSeconds: 5 }, "kubectl delete pod/a --grace-period 5"],
    [{ kind: "delete", object, gracePeriodSeconds: 0 }, "kubectl delete pod/a --grace-period 0 --force"],
    [{ kind: "heal" }, "sauropod chaos heal"],
    [{ kind: "resume", target: "a" }, "sauropod chaos resume a"],
    [
      { kind: "fault", request: { verb: "pause", targets: ["node/a"], options: { for: 5_000 } } },
      "sauropod chaos pause a --for 5s",
    ],
  ];
  // The cast is safe, because each case has the fields that its command shows.
  for (const [step, command] of cases) assert.deepEqual(commandOf(step as Step), command);
});
