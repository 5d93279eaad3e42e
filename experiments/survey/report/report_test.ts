import assert from "node:assert/strict";
import type { Finding, SurveyReport } from "../survey.ts";
import type { ReportedImpact, TriedLoss } from "./rows.ts";
import { firstOf } from "./sentences.ts";
import { coverage, file, finding, impact, log, loss, node, pageText, web } from "./testing.ts";

Deno.test("the page and the summary give the verdict, the errors, the nodes, the warnings and the caveats, in that order", () => {
  const findings = [finding(), finding({ severity: "warning", cause: "no preStop" })];
  const fields = { green: false, findings, nodes: [node("a")], excuses: ["An excuse."] };
  for (const text of [file("report.html", fields), file("summary.md", fields)]) {
    assert.match(
      text,
      /1 of 1 workload judged[^]*error: single[^]*Nodes[^]*warning: no preStop[^]*Seen, and not counted/,
    );
    assert.equal(text.match(/An excuse/g)?.length, 1);
  }
});

Deno.test("the verdict says that no weakness was found only if every workload was judged, and names --only", () => {
  assert.match(log({}), /\n1 of 1 workload judged\.\nNo weakness found\.$/);
  assert.match(log({ only: ["drain"] }), /^Passed: .* limited by --only drain\./);
  const partial = log({ coverage: { ...coverage, unjudged: ["helmrelease/db"] } });
  assert.match(partial, /Not judged: helmrelease\/db[^]*1 of 2 workloads judged\.\n0 errors, 0 warnings\.$/);
  assert.doesNotMatch(partial + log({ interrupted: true }) + log({ isComplete: false }), /No weakness/);
});

Deno.test("a finding gives both times of an outage, and says that a drain is blocked", () => {
  const seen = (fields: Partial<Finding>) => pageText({ findings: [finding(fields)] });
  const timed = impact({ isEstimate: true, ifTerminated: { after: 1, downMs: 100_000 } });
  assert.match(seen({ impact: timed }), /for ~350.0 s if the machine hangs \(~100.0 s if it is terminated/);
  assert.match(seen({ impact: impact({ ifTerminated: { after: 0, downMs: null } }) }), /no pod returns if it is/);
  assert.match(seen({ damage: "not evicted", impact: impact({ lowest: 1 }) }), /: the drain is blocked\./);
});

Deno.test("equal estimates share a row, and a running cluster's table has no worst placement, whatever its name", () => {
  const impacts = [..."abc"].map((name) => impact({ loss: name, isEstimate: true })).concat(impact({ loss: "d" }));
  const text = pageText({ isRunning: true, impacts, triedLosses: [loss("a", { isWorstPlacement: true })] });
  assert.match(text, /if terminated b and 1 more .* ~350.0 s - d .* 350.0 s/);
});

Deno.test("the grid says in words what is down or blocked, and merges many losses by kind", () => {
  const few = [loss("loss of a"), loss("drain of a", { kind: "drain", notEvicted: [web] })];
  const grid = (triedLosses: TriedLoss[]) =>
    file("report.html", { triedLosses, impacts: [impact()], findings: [finding()] })
      .match(/<table class="grid">.*/)?.[0].replace(/(<[^>]*>)+/g, "|");
  assert.equal(grid(few), "|workload|loss of a|drain of a|deployment/web|! down 0/1|blocked|");
  const many = [...few, ...Array.from({ length: 20 }, (_, i) => loss(`loss of ${i}`))];
  assert.equal(grid(many), "|workload|node loss|drain|deployment/web|! down 0/1|blocked|");
});

Deno.test("the page and the summary of 1,000 nodes stay small, and the input's text stays text", () => {
  const names = Array.from({ length: 1_000 }, (_, i) => `"><script>${i}`);
  const fields = {
    files: ["<script>"],
    only: ["<script>"],
    nodes: names.map((name) => node(name, { zone: name, takesDown: names.slice(0, 30) })),
    triedLosses: names.map((name) => loss(name)),
    impacts: names.map((name) => impact({ loss: name, workload: name })),
    findings: names.map((name) => finding({ object: name, explanation: name, file: name })),
    assumptions: names.map((name) => ({ code: "stand-in" as const, object: name, field: name, assumed: name })),
    coverage: { ...coverage, judged: names, unjudged: names },
  };
  for (const [name, lengthMax] of [["report.html", 100_000], ["summary.md", 65_536]] as const) {
    const text = file(name, fields);
    assert.ok(text.length < lengthMax, `${name} has ${text.length} characters`);
    assert.doesNotMatch(text, /<script/);
  }
});

Deno.test("the SARIF has help for each rule, no accepted result, and a fingerprint where a line gives none", () => {
  const run = (fields: Partial<SurveyReport>) => JSON.parse(file("report.sarif", fields)).runs[0];
  const { tool, results } = run({ findings: [finding(), finding({ line: 9, accepted: "" })] });
  for (const rule of tool.driver.rules) assert.ok(rule.help.text);
  assert.equal(results.length, 1);
  assert.equal(results[0].partialFingerprints.primaryLocationLineHash, undefined);
  const [a, b] = run({ findings: [finding(), finding({ object: "deployment/db" })] }).results;
  assert.notEqual(a.partialFingerprints.primaryLocationLineHash, b.partialFingerprints.primaryLocationLineHash);
  const [live] = run({ files: [], cluster: "config", findings: [finding({ file: "config", line: null })] }).results;
  assert.equal(live.locations[0].physicalLocation.artifactLocation.uri, "cluster/deployment/web");
});

Deno.test("a finding states its failed requests, or a gap of a second or more while it had no pod", () => {
  const figures = { requests: 9, failed: 3, outageMs: 2_000, gapMs: 1_000, hasRecovered: true };
  const outage = { ...figures, loss: "loss of a", traffic: "service/web", causes: [] };
  const seen = (fields: Partial<Finding>) => pageText({ findings: [finding({ outage, ...fields })] });
  assert.match(seen({ damage: "failed requests", losses: ["a", "b"] }), /a and 1 more: 3 requests failed within 2/);
  assert.match(seen({}), /no request succeeded for 1/);
  assert.doesNotMatch(seen({ outage: { ...outage, gapMs: 999 } }), /no request succeeded/);
  assert.match(seen({ impact: impact({ before: 2, lowest: 1 }) }), /1 of 2 pods ready, and 1 at the end\./);
  const measured = { outages: [outage], coverage: { ...coverage, services: [outage.traffic] } };
  assert.match(file("report.html", measured).replaceAll(/<[^>]*>/g, " "), /service\/web\s+1\S* s\s+2\S* s\s+3\s+-/);
});

Deno.test("firstOf() counts the other items only if there are any", () => {
  assert.deepEqual(firstOf(["a", "b"], 2), ["a", "b"]);
  assert.match(firstOf(["a", "b", "c"], 2).join(), /^a,b,\D*1 more/);
});

Deno.test("a survey that tried no loss does not say that nothing failed", () => {
  const page = (losses: number) =>
    file("report.html", { losses, coverage: { ...coverage, services: ["service/web"] } });
  assert.match(page(1), /No loss took a ready pod[^]*No request failed/);
  assert.doesNotMatch(page(0), /No loss took|No request failed/);
});

Deno.test("the grid calls an excused outage excused, and lets it hide no other", () => {
  const triedLosses = [..."abcdefghijklm"].map((name) => loss(name));
  const impacts = [
    impact({ loss: "a", workload: "job/a", isExcused: true }),
    impact({ loss: "a", isExcused: true }),
    impact({ loss: "b" }),
  ];
  const page = file("report.html", { triedLosses, impacts, coverage: { ...coverage, judged: ["job/a", web] } });
  assert.match(page.replace(/(<[^>]*>)+/g, "|"), /\|deployment\/web\|down 0\/1\|job\/a\|excused 0\/1\|/);
});

Deno.test("the summary calls an interrupted survey interrupted", () => {
  assert.match(file("summary.md", { green: false, interrupted: true }), /^## .*: interrupted\n/);
});

Deno.test("an outage that an obstacle keeps from ending has no length, and an unfinished one has a lower bound", () => {
  const figures = { requests: 9, failed: 9, outageMs: 350_000, gapMs: 350_000, hasRecovered: false };
  const outage = { ...figures, loss: "loss of a", traffic: "service/web", causes: [] };
  const seen = (impact: ReportedImpact) => pageText({ findings: [finding({ impact, outage })], impacts: [impact] });
  const endless = seen(impact({ after: 0, obstacle: "no room." }));
  assert.match(endless, /0 of 1 pods ready, and no pod returns\./);
  assert.doesNotMatch(endless, /350/);
  assert.match(seen(impact({ after: 0 })), /ready for over 350.0 s, and no request succeeded for over 350.0 s/);
});

Deno.test("every mention of a patch names the errors that follow it", () => {
  const nextErrors = [{ object: web, cause: "quorum lost" }];
  const patch = { name: "a", text: "", files: [], after: { outage: null, impact: null }, nextErrors };
  const text = pageText({ findings: Array.from({ length: 4 }, () => finding({ patch })) });
  assert.equal(text.match(/then reports the error "quorum lost" for deployment\/web/g)?.length, 4);
});

Deno.test("a report offers no experiment that cannot show its finding", () => {
  const experiment = { ...finding().experiment, whyNotShown: "it is blind" };
  const text = pageText({ findings: [finding({ experiment })] });
  assert.match(text, /cannot show this finding, because it is blind\./);
  assert.doesNotMatch(text, /To repeat/);
});

Deno.test("every report says why the survey is incomplete before its errors", () => {
  const fields = { isComplete: false, whyIncomplete: ["Pods are missing."], findings: [finding()] };
  for (const text of [log(fields), file("report.html", fields), file("summary.md", fields)]) {
    assert.match(text, /Pods are missing[^]*error: single/);
  }
});

Deno.test("the summary of the nodes counts the allowed drains that take something down", () => {
  const nodes = [node("a"), node("b", { drainTakesDown: [web] })];
  assert.match(log({ nodes }), /Drains: 1 allowed with something down, 1 allowed\./);
});

Deno.test("the grid has the workloads with errors first, and merges losses whose names would not fit", () => {
  const triedLosses = [..."ab"].map((letter) => loss(letter.repeat(60)));
  const impacts = triedLosses.map(({ name }) => impact({ loss: name, workload: "deployment/other" }));
  const page = file("report.html", { triedLosses, impacts, findings: [finding()] });
  assert.match(page.replace(/(<[^>]*>)+/g, "|"), /\|workload\|node loss\|deployment\/web\|/);
});

Deno.test("JUnit fails an error, skips a warning or an accepted finding, and passes a mended one", () => {
  const checks = [{ object: web, cause: "single replica" }];
  const findings = [finding({ severity: "warning" })];
  const cases: [Partial<SurveyReport>, string[]][] = [
    [{}, []],
    [{ findings: [finding()] }, ["failure It has one pod."]],
    [{ findings }, ["skipped warning: It has one pod."]],
    [{ findings, failOn: "warning" }, ["failure It has one pod."]],
    [{ findings: [finding({ accepted: "known" })] }, ["skipped accepted: known"]],
    [{ isComplete: false, interrupted: true }, ["failure interrupted", "skipped the survey was interrupted"]],
  ];
  for (const [fields, expected] of cases) {
    const marks = file("junit.xml", { checks, ...fields }).matchAll(/<(failure|skipped) message="([^"]*)"/g);
    assert.deepEqual([...marks].map(([, tag, message]) => `${tag} ${message}`), expected);
  }
});

Deno.test("the SARIF gives each result its rule, and a path that is relative within the current directory", () => {
  const cases = [
    ["a b.yaml", 3, /^a%20b.yaml$/],
    ["chart", null, /^chart$/],
    [".", null, /^\.$/],
    ["../a.yaml", 3, /^file:/],
    ["dump.yaml", 3, /^dump.yaml$/],
    ["dump.yaml", null, /^cluster\/deployment\/web$/],
  ] as const;
  for (const [path, line, uri] of cases) {
    const text = file("report.sarif", { cluster: "dump.yaml", findings: [finding({ file: path, line })] });
    const { tool, results: [result] } = JSON.parse(text).runs[0];
    assert.match(result.locations[0].physicalLocation.artifactLocation.uri, uri);
    assert.equal(tool.driver.rules[result.ruleIndex].id, "single-replica");
  }
});

Deno.test("the page counts exactly the findings that it leaves out", () => {
  const having = (length: number) => ({ findings: Array.from({ length }, () => finding()) });
  assert.doesNotMatch(file("report.html", having(25)), /more, which/);
  assert.match(file("report.html", having(26)), /and 1 more, which/);
  assert.match(file("report.html", having(2)), /Errors<\/h2>\n<details class="cause error" open>/);
  assert.doesNotMatch(file("report.html", having(3)), / open>|<table|The next|The patch/);
});

Deno.test("the grid highlights a blocked drain, and leaves an untouched workload plain", () => {
  const page = file("report.html", { triedLosses: [loss("a", { notEvicted: [web] }), loss("b")] });
  assert.match(page, /<td class="flagged">blocked<\/td><td>-<\/td>/);
  assert.doesNotMatch(page, /more, which/);
});
