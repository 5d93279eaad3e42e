import assert from "node:assert/strict";
import type { Finding, Patch, SurveyReport } from "../survey.ts";
import * as words from "./sentences.ts";
import { coverage, finding, impact, node, outage, report, web } from "./testing.ts";

Deno.test("the head names the input and the cluster", () => {
  const cases: [Partial<SurveyReport>, string][] = [
    [{ losses: 1 }, "app.yaml: 1 loss"],
    [{ cluster: "dump.yaml" }, "app.yaml on dump.yaml: 2 losses"],
    [{ files: [], cluster: "dump.yaml", nodes: [node("a", { zone: "" })] }, "dump.yaml: 2 losses on 1 node"],
    [{ nodes: [node("a"), node("b")] }, "app.yaml: 2 losses on 2 nodes in 1 zone"],
  ];
  for (const [fields, text] of cases) assert.equal(words.headOf(report(fields)), text);
});

Deno.test("the verdict counts the open findings by severity, and says why it is not final", () => {
  const warning = finding({ severity: "warning" });
  const incomplete = "the survey is incomplete, for a reason that it lists as not covered.";
  const cases: [Partial<SurveyReport>, string][] = [
    [{ findings: [finding(), warning, warning, finding({ accepted: "" })] }, "1 error, 2 warnings, 1 accepted."],
    [{ findings: [warning], failOn: "warning" }, "0 errors, 1 warning, which --fail-on warning counts."],
    [{ findings: [finding()], failOn: "warning" }, "1 error, 0 warnings."],
    [{ interrupted: true }, "0 errors, 0 warnings before the survey was interrupted."],
    [{ isComplete: false }, `No verdict: ${incomplete}`],
    [{ isComplete: false, findings: [finding()] }, `1 error, 0 warnings: ${incomplete}`],
  ];
  for (const [fields, text] of cases) assert.equal(words.verdictOf(report(fields)), text);
});

Deno.test("a finding states the figures that its loss has changed", () => {
  const endless = { after: 0, obstacle: "no room." };
  const terminated = "if the machine hangs (1 at the end if it is terminated and its Node deleted)";
  const cases: [Partial<Finding>, string][] = [
    [{ impact: impact({ lowest: 1 }) }, "all pods stayed ready"],
    [{ impact: impact({ downMs: 0 }) }, "0 of 1 pods ready"],
    [{ impact: impact({ before: 2, lowest: 1, after: 2 }), outage: outage() }, "1 of 2 pods ready"],
    [
      { impact: impact({ ...endless, ifTerminated: { after: 0, downMs: null } }) },
      "0 of 1 pods ready, and no pod returns",
    ],
    [
      { impact: impact({ ...endless, ifTerminated: { after: 1, downMs: 0 } }) },
      `0 of 1 pods ready, and no pod returns ${terminated}`,
    ],
    [{ damage: "failed requests", outage: outage({ failed: 0 }) }, "no request failed"],
  ];
  for (const [fields, text] of cases) assert.equal(words.seenText(finding(fields)), `Seen in the loss of a: ${text}.`);
  assert.equal(words.seenText(finding({ impact: null })), "Seen in the loss of a.");
});

Deno.test("a finding says what its patch changes, or why it has none", () => {
  const files = [{ name: "a", text: "", isNewObject: false }, { name: "b", text: "", isNewObject: true }];
  const patch: Patch = { name: "a", text: "", files, after: { outage: outage(), impact: null }, nextErrors: [] };
  const named = "With the patch out/a and the new object out/b";
  const cases: [Partial<Finding>, string][] = [
    [{}, ""],
    [{ whyPatchUnsafe: "it waits" }, "The usual patch is not offered, because it waits."],
    [{ patch }, `${named}, the finding is gone.`],
    [
      { patch, damage: "failed requests" },
      `${named}, this cause is gone, but others remain: 3 requests failed within 20.0 s.`,
    ],
  ];
  for (const [fields, text] of cases) assert.equal(words.patchText(finding(fields), "out"), text);
});

Deno.test("the caveats list the accepted findings, and explain estimates only if there is one", () => {
  const plain = words.caveatsOf(report());
  assert.deepEqual(plain.map(({ title }) => title), ["Method"]);
  assert.doesNotMatch(JSON.stringify(plain), /with ~|these kinds|and timers/);
  const workload = {
    name: web,
    namespace: "default",
    replicas: 1,
    isQuorum: false,
    serves: [],
    losses: ["node"],
  } as const;
  const [accepted, method] = words.caveatsOf(report({
    findings: [finding(), finding({ accepted: "known" })],
    impacts: [impact(), impact({ isEstimate: true })],
    coverage: { ...coverage, workloads: [workload] },
  }));
  assert.deepEqual(accepted?.items, ["deployment/web: single replica (known)"]);
  assert.match(
    String(method?.items),
    /1 workload and requests to 0 Services, through these kinds of losses: node\..*with ~/,
  );
});

Deno.test("downTimeText() times only an outage that left no pod", () => {
  const endless = { after: 0, obstacle: "no room." };
  const cases: [Partial<Finding>, string][] = [
    [{ impact: impact({ downMs: 2_000 }) }, "It would be down for 2.0 s."],
    [{ impact: impact({ downMs: 2_000, after: 0, isEstimate: true }) }, "It would be down for over ~2.0 s."],
    [{ impact: impact(endless) }, "It would stay down."],
    [
      { impact: impact({ ...endless, ifTerminated: { after: 1, downMs: 5 } }) },
      "It would stay down if its machine hangs.",
    ],
    [{ impact: impact({ downMs: 0 }) }, ""],
    [{ impact: impact({ lowest: 1 }) }, ""],
    [{ impact: null }, ""],
    [{ damage: "short" }, ""],
  ];
  for (const [fields, text] of cases) assert.equal(words.downTimeText(finding(fields)), text);
});

Deno.test("repeatText() gives a command that a shell and the CLI read as one path", () => {
  const live = finding({ experiment: { name: "web.yaml", text: "", isVirtual: false } });
  assert.match(words.repeatText(live, "-out"), /^To repeat it live: .* run \.\/-out\/web\.yaml$/);
  assert.match(words.repeatText(finding(), "a b"), /^To repeat it: .* run 'a b\/web\.yaml' --virtual$/);
});
