import { deepStrictEqual as deepEqual, ok, strictEqual as equal } from "node:assert/strict";
import { compareResponses, separator } from "./compare.ts";
import { deviations } from "./deviations.ts";
import { isExcused } from "./excuses.ts";
import { haveSameChanges } from "./go_values.ts";
import { recorded, sidesOf } from "./recorded.ts";

/** Returns variants of our side: another text, more text, and each string or number changed in turn. */
function plantedChanges(ours: string): string[] {
  const changes = ["planted", `planted ${ours}`, `${ours} planted`, `${ours}; spec.planted: Forbidden`];
  for (const { 0: token, 1: isKey, index } of ours.matchAll(/"(?:[^"\\]|\\.)*"(:)?|(?<![\w[])\d+/g)) {
    // The context and the line numbers of a diff have no counterpart in 1.33's.
    if (isKey || /\n[ @][^\n]*$/.test(ours.slice(0, index))) continue;
    changes.push(
      ours.slice(0, index) + (token.startsWith('"') ? '"planted"' : "4711") + ours.slice(index + token.length),
    );
  }
  return changes;
}

Deno.test("each known deviation from kube-apiserver matches its recorded example, but not a mutation of our response", () => {
  deepEqual(Object.keys(recorded).filter((key) => !deviations.some(({ reason }) => reason === key)), []);
  for (const { reason, kubernetesVersion, normalize } of deviations) {
    const example = recorded[reason]?.example;
    // An entry with neither a record nor a way to normalize excuses nothing.
    if (example === undefined && normalize === undefined) continue;
    ok(example, reason);
    // An example of an entry for all versions may also have the gaps of 1.33, which excuse the most.
    const excuses = (detail: string) => isExcused({ ...example, detail }, recorded, kubernetesVersion ?? "1.33");
    ok(excuses(example.detail), reason);
    const [theirs, ours = ""] = sidesOf(example.detail);
    const excused = plantedChanges(ours).filter((planted) => excuses(theirs + separator + planted));
    deepEqual({ reason, excused }, { reason, excused: [] });
  }
});

Deno.test("the known deviation for 1.33's value syntax does not match a different value, field or reason", () => {
  const excuses = (theirs: string, ours: string) =>
    isExcused({ group: "Pod", name: "a", category: "message", detail: theirs + separator + ours }, {}, "1.33");
  const inGo = 'spec.a: Invalid value: core.A{Name:"x", Port:80, Mode:0x1a4, On:true, Next:(*int32)(nil)}: is wrong';
  const inJson = 'spec.a: Invalid value: {"Name":"x","Port":80,"Mode":420,"On":true,"Next":null}: is wrong';
  ok(excuses(inGo, inJson));
  for (
    const [from, to] of [['"x"', '"y"'], ["80", "81"], ["true", "false"], ["null", "7"], [".a", ".b"], [
      "is",
      "was",
    ]] as const
  ) {
    ok(!excuses(inGo, inJson.replace(from, to)), to);
  }
  ok(!excuses("spec.a: Invalid value: -1: is wrong", "spec.a: Invalid value: -2: is wrong"));
});

Deno.test("the rules of a SelfSubjectRulesReview are compared in any order, but by their content", () => {
  const review = (...verbs: string[]) => (
    {
      code: 201,
      contentType: "",
      warnings: [],
      body: { status: { resourceRules: verbs.map((verb) => ({ verbs: [verb] })) } },
    }
  );
  equal(compareResponses(review("get", "list"), review("list", "get")).length, 0);
  ok(compareResponses(review("get", "list"), review("get", "*")).length > 0);
});

Deno.test("a diff of 1.33 may abbreviate a reference to a Secret and spell out a quantity, but not differ otherwise", () => {
  const agree = (theirs: string, ours: string) => haveSameChanges(`\n  core.A{\n+ ${theirs}\n`, `\n@@ @@\n+ ${ours}\n`);
  const quantity = 's"cpu": {i: resource.int64Amount{value: 7, scale: -3}, s: "7m", Format: "DecimalSI"},';
  deepEqual(['"cpu": "7m"', '"cpu": "8m"'].map((ours) => agree(quantity, ours)), [true, false]);
  const reference = '"SecretKeyRef": {\n+ "Name": "own"\n+ }';
  ok(agree("SecretKeyRef: &core.SecretKeySelector{...}", reference));
  ok(!agree("SecretKeyRef: &core.SecretKeySelector{...}", `${reference}, "Value": "a"`));
  ok(!agree("SecretKeyRef: &core.SecretKeySelector{}", reference));
});
