import assert from "node:assert/strict";
import { formatFitError, noNodesMessage } from "../../scheduler/core/diagnosis.ts";
import { claimRejections, rejections } from "../../scheduler/core/reasons.ts";
import { type ObstacleKind, obstacleOfMessage, severeFirst } from "./obstacles.ts";

const taint = `${rejections.taint} {zone: a}`;
const cpu = `${rejections.insufficient} cpu`;

function unfit(...reasons: string[]): string {
  return formatFitError(12, new Map(reasons.map((reason) => [reason, 2])));
}

Deno.test("obstacleOfMessage() gives a message the kind of its most specific reason", () => {
  const cases: [string, ObstacleKind][] = [
    [unfit(taint, rejections.unschedulable, rejections.nodeAffinity), "no node"],
    [noNodesMessage, "no node"],
    [unfit(taint, rejections.podAntiAffinity), "exclusion"],
    [unfit(rejections.ports, `${rejections.spread} (missing required label)`), "spread"],
    [unfit(rejections.spread, rejections.volumeAffinity), "volume"],
    [unfit(rejections.volumeZone, cpu), "room"],
    [unfit(rejections.tooManyPods, rejections.claimInUse), "attachment"],
    [`0/3 nodes are available: ${claimRejections.deleted("data-0")}.`, "claim"],
    [`pod/web-0: ${unfit(taint)} preemption: ${unfit(cpu)}`, "no node"],
    ['pods "web-1" is forbidden: exceeded quota: q, requested: cpu=1', "quota"],
    ['Internal error occurred: failed calling webhook "a.example.com": refused', "webhook"],
    ['Multi-Attach error for volume "v"', "attachment"],
  ];
  for (const [message, kind] of cases) assert.equal(obstacleOfMessage(message).kind, kind, message);
});

Deno.test("obstacleOfMessage() knows each reason of the scheduler's own plugins", () => {
  for (const reason of [...Object.values(rejections), ...Object.values(claimRejections).map((each) => each("c"))]) {
    assert.notEqual(obstacleOfMessage(unfit(reason)).kind, "other", reason);
  }
});

Deno.test("obstacleOfMessage() does not take an unknown reason for a lack of nodes, which may be excused", () => {
  for (const message of [unfit("node(s) cost too much"), unfit(taint, "node(s) cost too much")]) {
    assert.deepEqual(obstacleOfMessage(message), { kind: "other", text: message });
  }
});

Deno.test("obstacleOfMessage() does not take a refusal's words for a lack of room", () => {
  assert.deepEqual(obstacleOfMessage('pods "web-1" is forbidden: Insufficient rights', "admission"), {
    kind: "admission",
    text: "its pods are forbidden: Insufficient rights.",
  });
  assert.equal(obstacleOfMessage('Pod "web-1" is invalid: spec', "admission").text, "its pods are invalid: spec.");
});

Deno.test("severeFirst() puts the obstacle first that is an error in that loss", () => {
  const cases: [loss: "node" | "scale" | "rollout", mild: ObstacleKind, severe: ObstacleKind][] = [
    ["scale", "room", "quota"],
    ["scale", "spread", "attachment"],
    ["rollout", "room", "exclusion"],
    ["node", "quota", "room"],
    ["node", "spread", "admission"],
    ["node", "quota", "claim"],
    ["node", "no node", "spread"],
  ];
  for (const [kind, mild, severe] of cases) {
    assert.ok(severeFirst({ kind })({ kind: severe, text: "" }, { kind: mild, text: "" }) < 0, `${kind} ${severe}`);
  }
});
