/** The fields of a trace, and the titles that their columns may have. Those of Alibaba's openb trace are among them. */
import { closestSpelling, ValueError } from "../../../base/values/mod.ts";
import { type Dimension, units } from "./cells.ts";
import type { ColumnMapping } from "./table.ts";

const plain = (...names: string[]) => Object.fromEntries(names.map((name) => [name, ""]));
/** Adds each unit as a suffix to each name, such as `memory_mib`. */
const withUnits = (dimension: Dimension, ...names: string[]) =>
  Object.fromEntries(
    names.flatMap((name) => Object.keys(units[dimension]).map((unit) => [unit ? `${name}_${unit}` : name, unit])),
  );

export const sharedColumns = {
  name: plain("name", "sn", "pod_name", "job_name", "hostname"),
  cpu: { ...withUnits("cpu", "cpu", "cpu_request"), ...plain("cpus", "cores") },
  memory: { ...withUnits("memory", "memory", "mem", "memory_request"), memory_bytes: "b" },
  gpu: plain("gpu", "gpus", "num_gpu", "gpu_request", "gpu_count", "nvidia_com_gpu"),
  gpu_model: plain("gpu_model", "gpu_spec", "gpu_type", "model"),
  count: plain("count"),
};
export const podColumns = {
  ...sharedColumns,
  gpu_milli: plain("gpu_milli"),
  arrival: withUnits("time", "arrival", "arrival_time", "creation_time", "submit_time"),
  duration: withUnits("time", "duration", "lifetime", "runtime"),
  end: withUnits("time", "end", "end_time", "deletion_time"),
  priority: plain("priority"),
  group: plain("group", "gang"),
  pinned_node: plain("pinned_node"),
  tolerations: plain("tolerations"),
};
export const nodeColumns = {
  ...sharedColumns,
  name: { ...sharedColumns.name, node: "" },
  pods: plain("pods"),
  zone: plain("zone"),
  taints: plain("taints"),
};
const dimensions: Readonly<Record<string, Dimension>> = {
  cpu: "cpu",
  memory: "memory",
  gpu: "gpu",
  arrival: "time",
  duration: "time",
  end: "time",
};

/** Parses `cpu=plan_cpu:percent,arrival=start`. @throws ValueError */
export function parseColumnMapping(text: string): ColumnMapping {
  const fields = Object.keys({ ...podColumns, ...nodeColumns });
  return Object.fromEntries(
    text.split(",").map((pair) => {
      const [, field = "", column = "", given = ""] = /^\s*([^=]*?)\s*=([^:]+)(?::(.*))?$/.exec(pair) ?? [];
      if (!fields.includes(field)) {
        const guess = closestSpelling(field, fields);
        throw new ValueError(
          `Write FIELD=COLUMN or FIELD=COLUMN:UNIT, with ${guess ?? `one of ${fields.join(", ")}`}.`,
        );
      }
      const unit = given.trim().toLowerCase();
      const known = Object.keys(units[dimensions[field] ?? "count"]);
      if (known.includes(unit)) return [field, { column, unit }];
      throw new ValueError(
        known.length > 1 ? `The units of ${field}: ${known.slice(1).join(", ")}.` : `${field} has no unit.`,
      );
    }),
  );
}
