import * as shape from "../../base/validation/shapes.ts";
import { requestFieldShapes, workerOptionsShape } from "../directory/mod.ts";
import { type NodeSettings, type Taint } from "../model/mod.ts";
import type { CreateOptions, Progress, UpRequest } from "../operations/lifecycle/mod.ts";
import {
  configurableFlags,
  defaultValues,
  type OptionValues,
  type ProgramOptions,
  readProgramOptions,
  type UpFlags,
} from "../options/mod.ts";
import { usageError } from "../system/mod.ts";
import { resolveConfiguration, upRequestOf } from "./configuration.ts";
import { type NestedOptions, withFlagNames } from "./nested_options.ts";

type RequestFields = Omit<UpRequest, keyof OptionValues | "name">;

/** The flags of `up` in camel case, except `file` and `output`. */
export interface ClusterOptions extends Omit<ProgramOptions, "store">, RequestFields, NestedOptions {
  /** Defaults to a unique name. */
  readonly name?: string;
  /** The timeout for all nodes to become Ready, as a duration such as `2m`. Defaults to 60 s. */
  readonly wait?: string | number;
  /** The same timeout in milliseconds. */
  readonly waitMs?: number;
  /** Keeps the files and processes of a cluster that fails to start. */
  readonly retain?: boolean;
  readonly onProgress?: (progress: Progress) => void;
}

const taint = shape.objectOf<Taint>({
  key: shape.text,
  effect: shape.oneOf(["NoSchedule", "PreferNoSchedule", "NoExecute"]),
}, { value: shape.text });

const requestShapes: Record<keyof RequestFields, shape.Shape> = {
  ...requestFieldShapes,
  bareNodes: shape.boolean,
  optionalRanges: shape.list(shape.oneOf(["podCidr", "serviceCidr"])),
  nodes: shape.list(shape.objectOf<NodeSettings>(
    { isHollow: shape.boolean, labels: shape.map(shape.text), taints: shape.list(taint) },
    { options: workerOptionsShape },
  )),
};

/** Reads the options of `Cluster.up` as `up` reads its flags, but ignores the environment. @throws CliError */
export async function readClusterOptions(
  options: ClusterOptions,
  defaultName: string,
): Promise<{ readonly request: UpRequest } & Pick<CreateOptions, "waitMs" | "retain" | "onProgress">> {
  const { output: _, ...flags } = configurableFlags;
  const isObject = shape.problemOf(shape.anyObject, options) === null;
  const values = readProgramOptions("Cluster.up", isObject ? withFlagNames(options) : options, flags, {
    ...requestShapes,
    waitMs: shape.number,
    onProgress: shape.callback,
  });
  const { onProgress = () => {}, nodes = [], waitMs, schedulerProfiles } = options;
  if (waitMs !== undefined && "wait" in values) throw usageError("Give Cluster.up either wait or waitMs");
  if (schedulerProfiles !== undefined && "schedulerConfig" in values) {
    throw usageError("Give Cluster.up either schedulerConfig or schedulerProfiles");
  }
  const onNote = (line: string) => onProgress({ kind: "log", line });
  const given = { ...defaultValues(flags), name: defaultName, ...values };
  const sources = new Map(Object.keys(values).map((name) => [name, "flag" as const]));
  const resolved = resolveConfiguration({ given, sources }, null, onNote);
  const { wait, retain, ...counts } = resolved.values as UpFlags; // Each value came from its flag's parser.
  for (const [name, isHollow] of [["workers", false], ["hollowNodes", true]] as const) {
    const listed = nodes.filter((node) => node.isHollow === isHollow).length;
    if (listed > counts[name]) throw usageError(`nodes lists ${listed} of that kind, but ${name} is ${counts[name]}`);
  }
  const fields = Object.entries(options).filter(([name, value]) => name in requestShapes && value !== undefined);
  const request = { ...await upRequestOf(resolved, onNote), ...Object.fromEntries(fields) };
  return { request, waitMs: waitMs ?? wait, retain, onProgress };
}
