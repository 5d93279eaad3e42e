import { deepStrictEqual as equal, partialDeepStrictEqual } from "node:assert/strict";
import type { CoreV1Event, Pod } from "../../../api/gen/types.ts";
import type { CheckDeps } from "../lessons/checks.ts";
import { podDetailsOf } from "./pod_details.ts";

/** Each container has logged its ID, and only the node `n` can be reached. */
function detailsOf(pod: object | undefined, events: CoreV1Event[] = []) {
  const model = {
    notModelled: () => ["a reason"],
    container: (id?: string) => id === undefined ? undefined : { log: () => [{ text: id }] },
    isReachable: (node: string) => node === "n",
  };
  return podDetailsOf("default/web", events, { view: { pods: { get: () => pod } }, model } as unknown as CheckDeps);
}

Deno.test("each container shows its state and the log of its last instance, unless its node is out of reach", () => {
  const containers = ["running", "crashing", "ended", "new"].map((name) => ({ name }));
  const containerStatuses = [
    { name: "ended", containerID: "3", state: { terminated: { reason: "Error", exitCode: 1 } } },
    {
      name: "crashing",
      state: { waiting: { reason: "CrashLoopBackOff" } },
      lastState: { terminated: { containerID: "2" } },
    },
    { name: "running", containerID: "1", state: { running: {} } },
  ];
  const on = (nodeName: string) => detailsOf({ spec: { nodeName, containers }, status: { containerStatuses } });
  equal(on("n").containers.map(({ state, log }) => [state, log]), [
    ["Running", "1"],
    ["CrashLoopBackOff", "2"],
    ["Error (1)", "3"],
    ["Waiting", ""],
  ]);
  equal([on("lost").containers[3]?.log, on("").containers[3]?.log], [null, ""]);
  partialDeepStrictEqual(on("n"), { isGone: false, notModelled: ["a reason"] });
});

Deno.test("a pod shows its own events, the scheduler's first, and a deleted one those of its name", () => {
  const event = (reason: string, involved: object = {}, type = "Normal"): CoreV1Event => ({
    metadata: {},
    involvedObject: { kind: "Pod", namespace: "default", name: "web", uid: "1", ...involved },
    reason,
    type,
  });
  const events = [
    event("Pulled"),
    event("Scheduled"),
    event("FailedScheduling", {}, "Warning"),
    event("OfPredecessor", { uid: "0" }),
    event("OfService", { kind: "Service" }),
    event("OfOther", { name: "db" }),
  ];
  const pod: Pod = { metadata: { uid: "1" } };
  const shown = detailsOf(pod, events).events.map(({ reason, isWarning }) => [reason, isWarning]);
  equal(shown, [["FailedScheduling", true], ["Scheduled", false], ["Pulled", false]]);
  const { isGone, status, notModelled, events: left } = detailsOf(undefined, events);
  equal([isGone, status, notModelled, left.length, left.at(-1)?.reason], [true, "", [], 4, "OfPredecessor"]);
});
