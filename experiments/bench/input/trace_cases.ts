/** Makes the cases that replay a trace. */
import type { Node } from "../../../api/gen/types.ts";
import { kebabCase } from "../../../base/values/mod.ts";
import { usageError } from "../../../cluster/system/mod.ts";
import { hostLabel } from "../../objects/shapes.ts";
import type { TableReading } from "../report/reading_types.ts";
import { filtered, inOrderOfArrival } from "./arrivals.ts";
import { type BenchInput, casesFor } from "./cases.ts";
import type { InputFile } from "./files.ts";
import { nodesOf, readNodesFile, requireMappedColumns } from "./listed_nodes.ts";
import { type InputOptions, refuse } from "./options.ts";
import { notesOfReading } from "./reading_notes.ts";
import { openTrace } from "./trace.ts";
import { podLimitFor, podsOfFirstJobs, withNodesFor } from "./trace_nodes.ts";
import { choiceFor } from "./unread_columns.ts";
import type { PodList } from "./workload.ts";

/** @throws CliError for a bad row, or a flag that does not apply */
export async function traceCases(
  { file, text }: Extract<InputFile, { format: "table" }>,
  options: InputOptions,
): Promise<BenchInput> {
  const { columns: mapping, skipBadRows, format, header: titles, rate, namespace } = options;
  const notes: string[] = [];
  const trace = openTrace(text, { mapping, skipBadRows, file, format, titles });
  const { listed = [], table } = await readNodesFile(options, podLimitFor(trace), notes) ?? {};
  requireMappedColumns(options, [...trace.mappedFields, ...table?.mappedFields ?? []]);
  const implied = withNodesFor(trace, options);
  const nodes = nodesOf(listed, implied.options).map(({ node }) => node);
  const { pods, reading } = trace.read(nodes, options.splitJobs);
  const isBurstOfJobs = pods.arrivalAt === undefined && (trace.has("duration") || trace.has("end"));
  if (isBurstOfJobs && (rate ?? options.inflate) === undefined) refuseUnreadArrivals(reading);
  const tables = [
    { ...reading, notes: [...reading.notes, ...implied.notes, ...changeNotes(options)] },
    ...table ? [table.reading] : [],
  ];
  const whole = inOrderOfArrival(pods);
  const kept = nodes.length < listed.length ? withoutPodsOfLeftNodes(whole, listed, nodes, notes) : whole;
  const list = { ...kept, count: podsOfFirstJobs(kept, options.pods ?? Infinity) };

  if (rate === undefined || rate === Infinity) refuse(options, ["arrivals"], "needs a --rate");
  if (rate !== undefined) refuse(options, ["loadFactor"], "goes without --rate, which replaces the arrivals");
  if (whole.arrivalAt === undefined) refuse(options, ["loadFactor"], "needs a trace with arrivals");
  const input = casesFor({ name: file, nodes, list, namespace, rate, mayLeavePods: true }, options);
  return { ...input, notes: [...tables.flatMap(notesOfReading), ...notes, ...input.notes], tables };
}

/** Every wait would be wrong if jobs that came over months arrived at once, so a warning is not enough. */
function refuseUnreadArrivals({ file, lookalikes }: TableReading): void {
  // A title such as `time` or `date` may mean something else, and keeps its warning.
  const found = lookalikes.find(({ field, by, title }) =>
    field === "arrival" && by === "title" && /submi|arriv|creat|queue|release/i.test(title)
  );
  if (found === undefined) return;
  throw usageError(
    `Cannot use ${file}: ${found.title} looks like the arrival, and without it all jobs arrive at once`,
    {
      hint: choiceFor(found),
    },
  );
}

/** A recording pins the pods of DaemonSets to their nodes, and such a pod goes when `--nodes` leaves its node out. */
function withoutPodsOfLeftNodes(
  list: PodList,
  listed: readonly Node[],
  taken: readonly Node[],
  notes: string[],
): PodList {
  const left = new Set([...new Set(listed).difference(new Set(taken))].map(({ metadata }) => metadata?.name));
  const kept = filtered(list, ({ spec }) => !left.has(spec?.nodeSelector?.[hostLabel]));
  if (kept.count < list.count) {
    notes.push(`Pods that are left out with the node that they are pinned to: ${list.count - kept.count}.`);
  }
  return kept;
}

/** Returns a note if flags make the run's work or load differ from those of the trace. */
function changeNotes(options: InputOptions): string[] {
  const flags = (["pods", "rate", "lifetime", "speed", "loadFactor", "inflate"] as const)
    .filter((name) => options[name] !== undefined).map(kebabCase);
  return [
    ...flags.length === 0 ? [] : [`The work and the load are the file's, before --${flags.join(" and --")}.`],
    ...options.speed === undefined
      ? []
      : ["--speed shortens the durations too, so the load stays the same. --load-factor changes it."],
  ];
}
