import { type BenchReport, labelOf, provenanceText } from "../../bench/mod.ts";
import type { CapacityAnswer, NodeResult } from "../../model/answer_types.ts";
import { escapeHtml, htmlPage, htmlTable } from "../../report/page.ts";
import type { Table } from "../../report/text.ts";
import * as tables from "./tables.ts";

const style = `<style>
.nodes{display:grid;grid-template-columns:repeat(auto-fill,minmax(11rem,1fr));gap:.4rem;margin-bottom:1rem}
.node{background:var(--panel);border-radius:6px;padding:.3rem .5rem;font-size:12px}
.node b{display:block;overflow:hidden;text-overflow:ellipsis;white-space:nowrap}
.use{display:grid;grid-template-columns:3.2rem 1fr 2.5rem;gap:.3rem;align-items:center;color:var(--soft)}
.use span{overflow:hidden;text-overflow:ellipsis;white-space:nowrap}.use span:last-child{text-align:right}
.bar{display:flex;height:8px;background:var(--rule);border-radius:2px;overflow:hidden}
.bar i{background:var(--blue)}.bar i+i{background:var(--amber)}
</style>`;

function paragraph(words: string, kind = ""): string {
  return `<p class="${kind}">${escapeHtml(words)}</p>`;
}

function section(title: string, table: Table | null, kind?: string): string[] {
  return table === null ? [] : [`<h2>${escapeHtml(title)}</h2>`, htmlTable(table, kind)];
}

/** @param showsGrowth whether the part that the node has gained is drawn in another colour */
function nodeCard(node: NodeResult, resources: readonly string[], showsGrowth: boolean): string {
  const width = (share: number) => `<i style="width:${(100 * share).toFixed(1)}%"></i>`;
  const bars = resources.flatMap((name) => {
    const share = tables.shareOf(node, node.requested, name);
    if (share === null) return [];
    const before = showsGrowth ? Math.min(share, tables.shareOf(node, node.requestedBefore, name) ?? 0) : share;
    return `<div class="use"><span>${escapeHtml(tables.resourceTitle(name))}</span><div class="bar">${width(before)}${
      width(share - before)
    }</div><span>${tables.percentText(share)}</span></div>`;
  });
  const name = escapeHtml(node.name);
  return `<div class="node"><b title="${name}">${name}</b>${bars.join("")}</div>`;
}

function nodePicture({ nodes, fewestNodes }: CapacityAnswer): string[] {
  const resources = tables.resourcesIn(nodes);
  const groups = Map.groupBy(nodes, ({ pool, zone }) => zone === "" ? pool : `${pool}, ${zone}`);
  return [
    "<h2>How full each node is</h2>",
    fewestNodes === null ? paragraph("Blue is what was requested before, and amber what the node gains.") : "",
    ...[...groups].sort(([a], [b]) => a < b ? -1 : 1).map(([title, own]) =>
      `<small>${escapeHtml(title)}</small><div class="nodes">${
        own.map((node) => nodeCard(node, resources, fewestNodes === null)).join("")
      }</div>`
    ),
  ];
}

function answerHtml(answer: CapacityAnswer): string[] {
  const colour = answer.verdict === "fits" ? "good" : answer.verdict === "unknown" ? "unsure" : "bad";
  return [
    paragraph(tables.verdictText(answer), colour),
    ...tables.caveatsOf(answer).map((each) => paragraph(each)),
    ...section("Pods without a node", tables.problemTable(answer), "words"),
    ...section("Preemptions", tables.preemptionTable(answer), "words"),
    ...section("Disruption budgets", tables.budgetTable(answer), "words"),
    ...section("Node pools", tables.poolTable(answer)),
    ...nodePicture(answer),
    ...section("Workloads", tables.workloadTable(answer, false)),
    ...section("All objects that the answer mentions", tables.remarkTable(answer), "words"),
  ];
}

export function capacityHtml(report: BenchReport): string {
  const answers = report.capacity.map((each) => ({ ...each, scheduler: labelOf(report, each.scheduler) }));
  const isSeveral = answers.length > 1;
  const title = `Capacity of ${report.runs[0]?.workload ?? "a cluster"}`;
  return htmlPage(
    title,
    [
      style,
      `<h1>${escapeHtml(title)}</h1>`,
      ...tables.failuresOf(report).map((words) => paragraph(words, "bad")),
      isSeveral ? htmlTable(tables.runTable(answers), "words") : "",
      ...tables.worstRuns(answers).flatMap((answer) => [
        isSeveral ? `<h1>${escapeHtml(`With ${answer.scheduler}, seed ${answer.seed}`)}</h1>` : "",
        ...answerHtml(answer),
      ]),
      ...section("Assumptions", tables.assumptionTable(report.assumptions), "words"),
      "<h2>What was run</h2>",
      ...[provenanceText(report), tables.scopeNote(report), ...report.notes].map((note) => paragraph(note)),
      `<pre>${escapeHtml(JSON.stringify({ options: report.options, schedulers: report.schedulers }, null, 2))}</pre>`,
    ].join("\n"),
  );
}
