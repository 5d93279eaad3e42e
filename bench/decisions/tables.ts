/** Formats the results as the Markdown tables of docs/performance.md. */
import type { KernelRow } from "./kernel.ts";
import type { DecisionRow } from "./live.ts";

export function decisionTable(rows: readonly DecisionRow[]): string {
  return markdownTable(
    [
      "pods",
      "nodes",
      "Sauropod, all nodes",
      "kube-scheduler, all nodes",
      "kube-scheduler, its default sample",
      "pods measured",
    ],
    Map.groupBy(rows, ({ kind }) => kind).values().toArray().flatMap((group) =>
      group.map(({ kind, nodes, pods, meanUs }, i) => [
        i === 0 ? kind : "",
        nodes.toLocaleString("en-US"),
        ...[meanUs.sauropod, meanUs.kubeAllNodes, meanUs.kubeSampling].map((us) => `${twoDigits(us / 1_000)} ms`),
        `${pods}`,
      ])
    ),
  );
}

export function kernelTable(rows: readonly KernelRow[]): string {
  return markdownTable(
    ["nodes", "WebAssembly", "JavaScript", "ratio"],
    rows.map(({ nodes, medianUs: { wasm = NaN, javascript = NaN } }) => [
      nodes.toLocaleString("en-US"),
      ...[wasm, javascript].map((us) => `${twoDigits(us)} µs`),
      twoDigits(javascript / wasm),
    ]),
  );
}

function twoDigits(value: number): string {
  return value.toLocaleString("en-US", { minimumSignificantDigits: 2, maximumSignificantDigits: 2 });
}

function markdownTable(head: readonly string[], rows: readonly (readonly string[])[]): string {
  const line = (cells: readonly string[]) => `| ${cells.join(" | ")} |`;
  return [line(head), `|${"---|".repeat(head.length)}`, ...rows.map(line)].join("\n");
}
