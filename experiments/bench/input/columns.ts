/** The fields of a trace's tables, and the flag that says which column holds each. */
import { closestSpelling, ValueError } from "../../../base/values/mod.ts";
import { type Dimension, units } from "./cells.ts";

export interface FieldInfo {
  /** The report's words for the field. */
  readonly meaning: string;
  /** A field without a dimension is a text. */
  readonly dimension?: Dimension;
  /** Whether the field is a point in time, which may lie before the zero of the trace's clock. */
  readonly isInstant?: boolean;
}

const sharedFields = {
  name: { meaning: "name" },
  cpu: { meaning: "CPU", dimension: "cpu" },
  memory: { meaning: "memory", dimension: "memory" },
  gpu: { meaning: "GPUs", dimension: "gpu" },
  gpu_model: { meaning: "GPU model" },
  count: { meaning: "copies of the row", dimension: "count" },
} as const satisfies Record<string, FieldInfo>;

export const podFields = {
  ...sharedFields,
  gpu_model: { meaning: "the GPU models that will do" },
  gpu_milli: { meaning: "thousandths of each GPU", dimension: "count" },
  nodes: { meaning: "pods of a gang", dimension: "count" },
  min_pods: { meaning: "fewest pods with which the gang starts", dimension: "count" },
  user: { meaning: "user" },
  arrival: { meaning: "arrival", dimension: "time", isInstant: true },
  start: { meaning: "recorded start", dimension: "time", isInstant: true },
  wait: { meaning: "recorded wait", dimension: "time" },
  duration: { meaning: "duration", dimension: "time" },
  end: { meaning: "end", dimension: "time", isInstant: true },
  suspended: { meaning: "time between start and end that is no work", dimension: "time" },
  estimate: { meaning: "estimate", dimension: "time" },
  priority: { meaning: "priority, which preempts", dimension: "count" },
  group: { meaning: "gang, whose pods start together" },
  pinned_node: { meaning: "the only node that will do" },
  tolerations: { meaning: "tolerations" },
} as const satisfies Record<string, FieldInfo>;

export const nodeFields = {
  ...sharedFields,
  pods: { meaning: "most pods", dimension: "count" },
  zone: { meaning: "zone" },
  taints: { meaning: "taints" },
} as const satisfies Record<string, FieldInfo>;

export type SharedField = keyof typeof sharedFields;
export type PodField = keyof typeof podFields;
export type NodeField = keyof typeof nodeFields;

/** The user's choice of columns, by field. A column is a title, a number from 1, or "" if the field is to have none. */
export type ColumnMapping = Readonly<Record<string, { readonly column: string; readonly unit: string }>>;

/** Parses `cpu=plan_cpu:percent,arrival=3,group=`. @throws ValueError */
export function parseColumnMapping(text: string): ColumnMapping {
  const infos: Readonly<Record<string, FieldInfo>> = { ...podFields, ...nodeFields };
  const fields = Object.keys(infos);
  return Object.fromEntries(
    text.split(",").map((pair) => {
      const [, word = "", column = "", given = ""] = /^([^=]*)=([^:]*)(?::(.*))?$/.exec(pair) ?? [];
      const field = word.trim();
      if (!fields.includes(field)) {
        const guess = closestSpelling(field, fields);
        throw new ValueError(
          `Write FIELD=COLUMN or FIELD=COLUMN:UNIT, with ${guess ?? `one of ${fields.join(", ")}`}.`,
        );
      }
      const unit = given.trim().toLowerCase();
      const known = Object.keys(units[infos[field]?.dimension ?? "count"]);
      if (known.includes(unit)) return [field, { column: column.trim(), unit }];
      throw new ValueError(
        known.length > 1 ? `The units of ${field}: ${known.slice(1).join(", ")}.` : `${field} has no unit.`,
      );
    }),
  );
}
