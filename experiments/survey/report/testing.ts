/** Builds reports by hand, for the tests of their forms. */
import assert from "node:assert/strict";
import type { FindingOutage } from "../findings.ts";
import type { NodeRow } from "../node_table.ts";
import type { Finding, Overview, SurveyReport } from "../survey.ts";
import type { Risk } from "../weakness.ts";
import { surveyFiles } from "./files.ts";
import type { ReportedImpact, TriedLoss } from "./rows.ts";
import { surveyText, type TextOptions } from "./text.ts";

export const web = "deployment/web";
export const coverage = { judged: [web], unjudged: [], workloads: [], services: [], notCovered: [] };

export function report(fields: Partial<SurveyReport> = {}): SurveyReport {
  return {
    clock: "virtual",
    files: ["app.yaml"],
    cluster: null,
    version: "1",
    seed: 1,
    setup: null,
    isRunning: false,
    losses: 2,
    triedLosses: [],
    runs: 1,
    notTriedInRollouts: [],
    interrupted: false,
    isComplete: true,
    failOn: "error",
    doubts: [],
    green: true,
    findings: [],
    checks: [],
    coverage,
    only: [],
    excuses: [],
    notes: [],
    outages: [],
    impacts: [],
    unmeasured: [],
    skippedKinds: [],
    assumptions: [],
    ...fields,
  };
}

export function impact(fields: Partial<ReportedImpact> = {}): ReportedImpact {
  const pods = { before: 1, lowest: 0, after: 1 };
  return { loss: "loss of a", workload: web, namespace: "default", ...pods, downMs: 350_000, obstacle: "", ...fields };
}

export function finding(fields: Partial<Finding> = {}): Finding {
  return {
    cause: "single replica",
    severity: "error",
    object: web,
    namespace: "default",
    file: "app.yaml",
    line: 3,
    workload: web,
    traffic: "",
    damage: "down",
    explanation: "It has one pod.",
    remedy: "Run two.",
    losses: ["loss of a"],
    outage: null,
    impact: impact(),
    patch: null,
    isPatchRejected: false,
    accepted: null,
    experiment: { name: "web.yaml", text: "", isVirtual: true },
    ...fields,
  };
}

export function node(name: string, fields: Partial<NodeRow> = {}): NodeRow {
  const effects = { blockedBy: [], takesDown: [], drainTakesDown: [], losesControlPlane: false };
  return { name, zone: "z", isReady: true, canDrain: true, isLossTried: true, ...effects, ...fields };
}

export function loss(name: string, fields: Partial<TriedLoss> = {}): TriedLoss {
  return { name, kind: "node", place: "", notEvicted: [], ...fields };
}

export function log(
  fields: Partial<SurveyReport>,
  overview: Partial<Overview> = {},
  options: Partial<TextOptions> = {},
): string {
  const empty = {
    omissions: [],
    informational: new Set<Finding>(),
    risks: new Map<Finding, Risk>(),
    unusedAcceptedLines: [],
  };
  return surveyText({ ...report(fields), overview: { ...empty, ...overview } }, { out: "out", ...options });
}

/** Returns the text of the page, without its markup. */
export function pageText(fields: Partial<SurveyReport>): string {
  return file("report.html", fields).replace(/<[^>]*>/g, " ")
    .replaceAll("&quot;", '"').replace(/\s+/g, " ");
}

export function file(name: string, fields: Partial<SurveyReport>): string {
  return surveyFiles(report(fields), "out")[name] ?? assert.fail(name);
}

export function outage(fields: Partial<FindingOutage> = {}): FindingOutage {
  const figures = { requests: 9, failed: 3, outageMs: 20_000, gapMs: 1_000, hasRecovered: true };
  return { ...figures, loss: "loss of a", traffic: "service/web", causes: [], ...fields };
}
