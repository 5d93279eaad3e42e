import assert from "node:assert/strict";
import type { Pod } from "../../api/gen/types.ts";
import { nextTriggerTimeState } from "./trigger_time.ts";

const at = (second: number) => `2026-01-01T00:00:0${second}Z`;

function pod(name: string, second: number): Pod {
  return {
    metadata: { name },
    status: { conditions: [{ type: "Ready", status: "True", lastTransitionTime: at(second) }] },
  };
}

Deno.test("the Endpoints last-change trigger time is the Service's creation, then the earliest new pod readiness change", () => {
  const service = { metadata: { uid: "1", creationTimestamp: at(3) } };
  const first = nextTriggerTimeState(undefined, service, [pod("a", 1)]);
  const second = nextTriggerTimeState(first, service, [pod("a", 1), pod("b", 6), pod("c", 5)]);
  const afterDeletion = nextTriggerTimeState(second, service, [pod("a", 1)]);
  const recreated = nextTriggerTimeState(afterDeletion, { metadata: { uid: "2", creationTimestamp: at(9) } }, []);
  assert.deepEqual([first, second, afterDeletion, recreated].map(({ time }) => time), [at(3), at(5), undefined, at(9)]);
});
