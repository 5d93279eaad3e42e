import assert from "node:assert/strict";
import type { PersistentVolumeClaim } from "../../../api/gen/types.ts";
import type { Action } from "../action.ts";
import {
  modifyFailedActions,
  nextModifyStep,
  nextResizeStep,
  resizeFailedActions,
  resizeSucceededActions,
} from "./resize.ts";

const view = (claim: PersistentVolumeClaim = {}) => ({ claim, volume: {}, now: 0 });
const statuses = (actions: Action[]) =>
  actions.flatMap((action) => action.kind === "patch" ? (action.patch as PersistentVolumeClaim).status ?? [] : []);

Deno.test("a resize records its size before the call, and changes it only after a definite failure", () => {
  const cases: [state: string, wanted: string, conditions: string[], callOrRecord: number | string[]][] = [
    ["", "1Ki", [], []],
    ["", "2Ki", [], ["2Ki"]],
    ["ControllerResizeInProgress", "3Ki", ["Resizing", "ControllerResizeError"], 3072],
    ["ControllerResizeInProgress", "2Ki", ["Resizing"], 3072],
    ["ControllerResizeInProgress", "2Ki", ["Resizing", "ControllerResizeError"], ["2Ki"]],
    ["ControllerResizeInfeasible", "3Ki", [], []],
    ["ControllerResizeInfeasible", "2Ki", [], ["2Ki"]],
    ["NodeResizePending", "4Ki", [], []],
  ];
  for (const [state, storage, types, expected] of cases) {
    const step = nextResizeStep(view({
      spec: { resources: { requests: { storage } } },
      status: {
        capacity: { storage: "1Ki" },
        allocatedResources: { storage: "3Ki" },
        allocatedResourceStatuses: { storage: state },
        conditions: types.map((type) => ({ type, status: "True" })),
      },
    }));
    const actual = typeof step === "number" ? step : statuses(step).map((each) => each.allocatedResources?.["storage"]);
    assert.deepEqual(actual, expected, `${state} ${storage} ${types}`);
  }
});

Deno.test("a claim's capacity grows after the call only if the node has nothing left to do", () => {
  const after = (needsNode: boolean) =>
    statuses(resizeSucceededActions(view(), 2048, needsNode)).flatMap((
      each,
    ) => [each.capacity, each.allocatedResourceStatuses]);
  assert.deepEqual(after(false), [{ storage: "2Ki" }, null]);
  assert.deepEqual(after(true), [undefined, { storage: "NodeResizePending" }]);
});

Deno.test("only an infeasible call ends a resize or a modification", () => {
  const cases = [["unknown", undefined, "InProgress"], ["failed", "ControllerResizeInProgress", "InProgress"], [
    "infeasible",
    "ControllerResizeInfeasible",
    "Infeasible",
  ]] as const;
  for (const [kind, resize, modify] of cases) {
    const failure = { kind, message: "no" };
    assert.equal(statuses(resizeFailedActions(view(), failure))[0]?.allocatedResourceStatuses?.["storage"], resize);
    assert.equal(statuses(modifyFailedActions(view(), failure))[0]?.modifyVolumeStatus?.status, modify);
  }
});

Deno.test("a modification waits for its class, is recorded before the call, and can be reverted", () => {
  const cases: [target: string, progress: string, classExists: boolean, expected: "call" | string[]][] = [
    ["", "", false, []],
    ["slow", "", true, []],
    ["fast", "", false, ["Pending"]],
    ["fast", "Pending", false, []],
    ["fast", "Pending", true, ["InProgress"]],
    ["fast", "InProgress", true, "call"],
    ["fast", "Infeasible", true, []],
    ["slow", "Infeasible", true, ["InProgress"]],
    ["", "Infeasible", false, ["cleared"]],
  ];
  for (const [target, status, classExists, expected] of cases) {
    const progress = status === "" ? {} : { modifyVolumeStatus: { status, targetVolumeAttributesClassName: "fast" } };
    const claim = {
      spec: { volumeAttributesClassName: target },
      status: { currentVolumeAttributesClassName: "slow", ...progress },
    };
    const step = nextModifyStep(view(claim), classExists ? { driverName: "d" } : undefined);
    const actual = Array.isArray(step)
      ? statuses(step).map((each) => each.modifyVolumeStatus?.status ?? "cleared")
      : "call";
    assert.deepEqual(actual, expected, `${target} ${status}`);
  }
});
