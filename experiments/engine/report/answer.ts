/** The sentence with which a report's text and its page open. */
import { counted, oneLine, shareText, timeText } from "../../report/text.ts";
import type { ExperimentReport } from "../analysis/report.ts";
import { costliestText, gridOf, hasGrid, noiseText } from "./grid.ts";
import { findingsOf, verdictReason } from "./tables.ts";

/** A longer sentence is cut, so that the first plot stays on the first screen. Its finding follows in full. */
const lengthMax = 320;

export function answerOf(report: ExperimentReport): string {
  if (report.interrupted) return "The experiment was interrupted, so its figures are incomplete.";
  const bad = findingsOf(report).filter(([label]) => label === "FAILED");
  const more = bad.length > 1 ? ` (and ${counted(bad.length - 1, "more failure")})` : "";
  const clause = bad[0] !== undefined
    ? `it failed: ${bad[0][1].replace(/\.$/, "")}`
    : hasGrid(report)
    ? noiseText(report) + costliestText(gridOf(report), report.runs)
    : trafficText(report);
  const opening = report.verdict === "inconclusive" ? "The result is inconclusive: " : "";
  const text = oneLine(opening + (opening === "" ? clause.replace(/^(it|no|the) /, capitalized) : clause));
  return text.length > lengthMax ? `${text.slice(0, lengthMax).toWellFormed()}...${more}` : `${text}${more}.`;
}

function capitalized(word: string): string {
  return word.charAt(0).toUpperCase() + word.slice(1);
}

/** Returns a clause on the traffic that suffered most. */
function trafficText(report: ExperimentReport): string {
  const all = report.variants.flatMap(({ name, traffic }) =>
    traffic.map((each) => ({ ...each, where: name === "" ? "" : ` with ${name}` }))
  );
  const [worst] = all.toSorted((a, b) =>
    b.outageSumMs.max - a.outageSumMs.max || b.failed - a.failed || b.gapMs.max - a.gapMs.max
  );
  if (worst === undefined) return verdictReason(report).replace(/\.$/, "");
  const { name, where, failed, outageCount, outageSumMs, gapMs, failedShare, hasRecovered } = worst;
  const lost = all.reduce((sum, each) => sum + (each.lost ?? 0), 0);
  const losses = lost === 0 ? "" : `, and ${counted(lost, "acknowledged write")} got lost`;
  if (failed === 0 && outageCount.max === 0) {
    return `no request failed, and the longest wait for a success was ${
      timeText(gapMs.max)
    }, of ${name}${where}${losses}`;
  }
  const most = report.repeat > 1 ? "up to " : "";
  return `the longest downtime was that of ${name}${where}: ${hasRecovered ? most : "over "}${
    timeText(outageSumMs.max)
  } in ` +
    `${outageCount.max > 1 ? most : ""}${counted(outageCount.max, "outage")}, with ${
      shareText(failedShare)
    } of its requests failed${losses}`;
}
