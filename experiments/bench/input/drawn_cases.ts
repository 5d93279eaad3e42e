/** Makes the case whose pods are drawn from the templates of manifests, or from `--requests`. */
import { usageError } from "../../../cluster/system/mod.ts";
import { missingPodsOf } from "../../input/mod.ts";
import { podWith } from "../../objects/shapes.ts";
import { type BenchInput, casesFor, defaults } from "./cases.ts";
import { forSchedulerUnderTest, repeating } from "./drawing.ts";
import type { InputFile } from "./files.ts";
import { nodesOf, readNodesFile, requireMappedColumns } from "./listed_nodes.ts";
import { readParts } from "./manifest_parts.ts";
import type { ManifestParts } from "./manifests.ts";
import { nodePodList } from "./node_pods.ts";
import { type InputOptions, refuse } from "./options.ts";
import { notesOfReading } from "./reading_notes.ts";
import { podLimitFor, podsOfFirstJobs } from "./trace_nodes.ts";

/** @param file null for plain pods @throws CliError for a bad object, or a flag that does not apply */
export async function drawnCases(
  file: Extract<InputFile, { format: "manifests" }> | null,
  options: InputOptions,
): Promise<BenchInput> {
  refuse(options, ["format", "header", "splitJobs"], "is for a trace");
  const notes = missingPodsOf(file?.cluster ?? {});
  const doubts = notes.map((text) => ({ code: "dump-lacks-pods" as const, text }));
  const parts = file && readParts(file.file, file.cluster, notes);
  if (parts?.templates.length === 0 && parts.daemons.length === 0) {
    throw usageError(
      [`Cannot use ${file?.file}: it has no pod and no pod template with replicas`, ...notes].join("\n   "),
    );
  }
  const keepsSchedulers = options.schedulerConfig?.length || options.schedulerCommand?.length;
  const templates = (parts && (keepsSchedulers ? parts.templates : forSchedulerUnderTest(parts.templates, notes))) ??
    [{ name: "pod", pod: podWith({ ...defaults.pod, ...options.requests }), replicas: 1 }];

  const { listed = parts?.nodes ?? [], table } = await readNodesFile(options, podLimitFor(null), notes) ?? {};
  if (!table) refuse(options, ["skipBadRows"], "is for a table of pods or nodes");
  requireMappedColumns(options, table?.mappedFields ?? []);
  const taken = nodesOf(listed, options);
  const whole = repeating(templates, templates.length === 0 ? 0 : options.pods ?? defaults.pods);
  const drawn = { ...whole, count: podsOfFirstJobs(whole, options.pods ?? Infinity) };
  const nodePods = nodePodList(parts?.daemons ?? [], parts?.podsByNode ?? new Map(), taken);
  // A file with nothing but DaemonSets is a benchmark of their pods.
  const list = templates.length === 0 ? nodePods : drawn;
  if (file && parts) notes.push(...drawingNotes(file.file, parts, drawn.count, nodePods.count));

  const rate = options.rate ?? (options.inflate === undefined ? defaults.rate : undefined);
  if (rate === undefined || rate === Infinity) refuse(options, ["arrivals"], "needs a --rate");
  refuse(options, ["speed", "loadFactor"], "is for a trace");
  const input = casesFor({
    name: file?.file ?? "plain pods",
    nodes: taken.map(({ node }) => node),
    list,
    overhead: list === nodePods || nodePods.count === 0 ? [] : [nodePods],
    // The reader has already given manifests their namespace.
    namespace: file === null ? options.namespace : undefined,
    rate,
    mayLeavePods: false,
    ...parts && { context: parts.context },
  }, options);
  const tables = table ? [table.reading] : [];
  return {
    ...input,
    doubts,
    notes: [...tables.flatMap(notesOfReading), ...notes, ...input.notes],
    tables,
    ...file && { assumptions: file.cluster.assumptions },
  };
}

function drawingNotes(file: string, { withoutClaims }: ManifestParts, drawn: number, nodePods: number): string[] {
  const names = `${withoutClaims.slice(0, 5).join(", ")}${withoutClaims.length > 5 ? " and others" : ""}`;
  const notes = [
    drawn > 0 &&
    `The ${drawn} pods are drawn from the workloads of ${file}, in proportion to their replicas, and placed anew.`,
    drawn > 0 && nodePods > 0 &&
    `Pods of DaemonSets and static pods, which are placed first and not measured: ${nodePods}.`,
    withoutClaims.length > 0 && `The pods of ${names} are drawn without their claims of volumes and devices.`,
  ];
  return notes.filter((note) => typeof note === "string");
}
