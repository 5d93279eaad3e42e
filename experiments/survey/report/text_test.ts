import assert from "node:assert/strict";
import { coverage, finding, impact, log, loss, node, web } from "./testing.ts";

const unwrapped = { width: Infinity };
const patch = { name: "a", text: "kind: A\n", files: [], after: { outage: null, impact: null }, nextErrors: [] };

function linesOfCauses(text: string): string[] {
  return text.split("\n").filter((line) => /^(error|warning): /.test(line));
}

Deno.test("the text begins and ends with the verdict, and its last line is never wrapped", () => {
  const lines = log({ green: false, findings: [finding()], drainedWithoutBudgets: true }, {}, { width: 60 }).split(
    "\n",
  );
  assert.equal(lines[0], "Failed: 1 error, 0 warnings. 1 of 1 workload judged.");
  assert.match(lines.at(-1) ?? "", /^1 error, 0 warnings\. Drains were tried .* left them out\.$/);
});

Deno.test("the findings of one cause share a line, which explains the first and names the others", () => {
  const errors = [..."abcde"].map((object) => finding({ object }));
  const text = log({ findings: [...errors, finding({ object: "f", severity: "warning" })] }, {}, unwrapped);
  assert.deepEqual(linesOfCauses(text), [
    "error: single replica: a (app.yaml, line 3). It has one pod. It would be down for 350.0 s. Run two. " +
    "Also found in b, c, d and 1 more. As a warning in f.",
  ]);
});

Deno.test("lost data comes first, then stuck rollouts, other errors and other warnings", () => {
  const findings = [
    finding(),
    finding({ cause: "cannot scale", damage: "stuck", losses: ["scaling"] }),
    finding({ cause: "volume blocks", object: "slow", damage: "short" }),
    finding({ cause: "volume blocks", object: "stuck", damage: "stuck", losses: ["restart"] }),
    finding({ cause: "no preStop", severity: "warning" }),
    finding({ cause: "data not persistent", severity: "warning" }),
  ];
  const triedLosses = [loss("scaling", { kind: "scale" }), loss("restart", { kind: "rollout" })];
  assert.deepEqual(linesOfCauses(log({ findings, triedLosses })).map((line) => line.split(" (")[0]), [
    `warning: data not persistent: ${web}`,
    "error: volume blocks: stuck",
    `error: single replica: ${web}`,
    `error: cannot scale: ${web}`,
    `warning: no preStop: ${web}`,
  ]);
});

Deno.test("an outage has a length only if it ends and was timed", () => {
  const text = (fields: Parameters<typeof impact>[0]) =>
    log({ findings: [finding({ impact: impact(fields) })] }, {}, unwrapped);
  const ifTerminated = { after: 1, downMs: 100_000 };
  assert.match(text({ isEstimate: true, ifTerminated }), /It would be down for ~350.0 s if its machine hangs\./);
  assert.match(text({ after: 0, obstacle: "no room." }), /It would stay down\. Run two/);
  assert.match(text({ downMs: 0 }), /It has one pod\. Run two/);
});

Deno.test("an informational warning is only counted, unless it fails the survey or --only names its cause", () => {
  const findings = [finding({ severity: "warning", cause: "volume blocks" })];
  const overview = { informational: new Set(findings) };
  const text = log({ findings }, overview, unwrapped);
  assert.deepEqual(linesOfCauses(text), []);
  assert.match(text, /has each finding and 1 more warning\.[^]*\n0 errors, 1 warning\.$/);
  assert.equal(linesOfCauses(log({ findings, failOn: "warning" }, overview)).length, 1);
  assert.equal(linesOfCauses(log({ findings, only: ["volume-blocks"] }, overview)).length, 1);
});

Deno.test("the text says what was accepted, not judged and not covered, and counts what it leaves to the page", () => {
  const fields = {
    findings: [finding({ accepted: "known" }), finding({ patch })],
    coverage: { ...coverage, unjudged: ["helmrelease/db"] },
    assumptions: [{ code: "stand-in" as const, object: web, field: "", assumed: "It is so." }],
    notes: ["A note."],
    excuses: ["An excuse."],
  };
  const text = log(fields, { omissions: ["Jobs (2)", "webhooks"], unusedAcceptedLines: [4] }, unwrapped);
  assert.deepEqual(text.split("\n\n")[2]?.split("\n").slice(0, 4), [
    "Accepted: deployment/web (single replica). Remove the entries that match no finding, on line 4.",
    "Not judged: helmrelease/db.",
    "Not covered: Jobs (2); webhooks; the application's code.",
    "Details: out/report.html has each finding, 1 assumption, 1 note and the outages that count as harmless. " +
    "out/remedies has tested patches for 1 finding.",
  ]);
  assert.match(log({}), /Details: --out writes a page with each loss\./);
  assert.match(log({}, {}, { hasPage: true }), /Details: out\/report\.html has each loss\./);
});

Deno.test("the text names the nodes whose drain is blocked, and those that take something down", () => {
  const nodes = [
    node("sound"),
    node("a", { canDrain: false }),
    node("b", { losesControlPlane: true }),
    node("c", { drainTakesDown: [web] }),
  ];
  assert.match(
    log({ nodes }, {}, unwrapped),
    /\nNodes: 4 in all.* is blocked on a\. Something goes down with b, c\.\n/,
  );
});

Deno.test("the text of 1,000 findings is as long as that of a few, and no line is wider than asked", () => {
  const textOf = (length: number, width: number) =>
    log({ findings: Array.from({ length }, (_, i) => finding({ object: `a\nb${i}` })) }, {}, { width }).split("\n");
  assert.equal(textOf(1_000, 120).length, textOf(5, 120).length);
  for (const width of [70, 120]) assert.deepEqual(textOf(1_000, width).filter(({ length }) => length > width), []);
  assert.deepEqual(textOf(5, 120).filter((line) => line.startsWith("b")), []);
});

Deno.test("a command is never wrapped, and has its path as one argument", () => {
  const text = (out: string) => log({ findings: [finding()] }, {}, { out, width: 20 });
  assert.match(text("my $out"), /\n {2}deno task cluster chaos run 'my \$out\/web.yaml' --virtual\n/);
  assert.match(text("-out"), /run \.\/-out\/web.yaml --virtual/);
  const advised = log({ findings: [finding({ remedy: "Run `kubectl get pods -A` now." })] }, {}, { width: 20 });
  assert.match(advised, /`kubectl get pods -A`/);
});

Deno.test("the text offers no experiment that cannot show its finding", () => {
  const experiment = { ...finding().experiment, whyNotShown: "it is blind" };
  assert.doesNotMatch(log({ findings: [finding({ experiment })] }), /chaos run/);
});

Deno.test("without a directory, the text has the patch itself and names no file", () => {
  const text = log({ findings: [finding({ patch })] }, {}, { out: null });
  assert.match(text, /tested this patch:\n {4}kind: A\n/);
  assert.doesNotMatch(text, /chaos run|remedies|report\.html/);
});

Deno.test("the text says that the blocker of a drain is outside the selection", () => {
  const nodes = [node("a", { canDrain: false, unjudgedBlockers: ["pod/bare"] })];
  assert.match(log({ nodes }, {}, unwrapped), /blocked on a\. .* outside the surveyed workloads.*: pod\/bare\./);
});

Deno.test("a survey that passes says at once if the update may not complete", () => {
  const findings = ["no preStop", "update incomplete"].map((cause) => finding({ cause, severity: "warning" }));
  const text = log({ findings });
  assert.match(text, /^Passed: 0 errors, 2 warnings\. The manifests may not apply as given\. 1 of 1 workload judged\./);
  assert.match(linesOfCauses(text)[0] ?? "", /^warning: update incomplete/);
  assert.match(text, /may not apply as given\.\n0 errors, 2 warnings\.$/);
  assert.doesNotMatch(log({ findings: findings.slice(0, 1) }), /may not apply/);
  assert.doesNotMatch(log({ findings: findings.map((each) => ({ ...each, accepted: "known" })) }), /may not apply/);
});

Deno.test("the last findings are only named if the text would have more than 40 lines", () => {
  const explanation = "It has many words. ".repeat(20);
  const ofCauses = (severity: "error" | "warning") =>
    Array.from({ length: 12 }, (_, i) => finding({ cause: `cause ${i}`, severity, explanation }));
  const findings = ofCauses("warning");
  const text = log({ findings });
  const { length } = text.split("\n");
  assert.ok(length > 35 && length <= 40, text);
  assert.match(text, /^warning: cause 0: /m);
  assert.match(text.replace(/\s+/g, " "), /More findings: .* cause 11 in deployment\/web \(warning\)\./);
  const ofErrors = log({
    findings: [...ofCauses("error"), finding({ cause: "update incomplete", severity: "warning" })],
  });
  assert.ok(ofErrors.split("\n").length <= 40, ofErrors);
  assert.match(ofErrors.replace(/\s+/g, " "), /warning: update incomplete: .* cause 11 in deployment\/web \(error\)\./);
  assert.equal(linesOfCauses(log({ findings }, {}, { out: null })).length, 12);
});

Deno.test("an update's finding on a claim comes before the errors, and a survey that passes says what is at risk", () => {
  const ofClaim = finding({ cause: "update incomplete", severity: "warning", object: "persistentvolumeclaim/data" });
  for (const risk of ["lost data", "failed update"] as const) {
    const overview = { risks: new Map([[ofClaim, risk]]) };
    const [first = ""] = linesOfCauses(log({ green: false, findings: [finding(), ofClaim] }, overview));
    assert.match(first, /^warning: update incomplete/);
    const doubt = risk === "lost data" ? "The update may fail or lose data." : "The manifests may not apply as given.";
    assert.ok(log({ findings: [ofClaim] }, overview).startsWith(`Passed: 0 errors, 1 warning. ${doubt}`));
  }
});

Deno.test("a claim that may be lost is explained first, and not named under another finding of the update", () => {
  const cause = "update incomplete";
  const lost = finding({
    cause,
    severity: "warning",
    object: "persistentvolumeclaim/data",
    explanation: "It is lost.",
  });
  const findings = [finding({ cause, severity: "error", explanation: "It is refused." }), lost];
  const text = log({ green: false, findings }, { risks: new Map([[lost, "lost data"]]) }).replace(/\s+/g, " ");
  assert.match(text, /It is lost\..*It is refused\./);
  assert.doesNotMatch(text, /As a warning in/);
});
