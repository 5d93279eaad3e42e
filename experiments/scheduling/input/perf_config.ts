import { dirname, resolve } from "node:path";
import { parseYaml } from "../../../api/codec/mod.ts";
import type { Labels } from "../../../api/labels.ts";
import { asRecord, asStrings, getPath, items, type Json, text } from "../../../api/json_value.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { parseDurationMs } from "../../../base/values/mod.ts";
import { CliError, exitCode } from "../../../cluster/system/errors.ts";
import { readUserFile } from "../../../cluster/system/user_file.ts";
import { paced, type Pacing } from "./arrivals.ts";
import { withRequests } from "./manifests.ts";
import { benchmarkPod, copiesOf, defaultNode, type Operation, type Workload } from "./workload.ts";

/** These fields are not supported, and ignoring one would measure another workload. */
const unsupportedFields = [
  "schedulerConfigPath",
  "steadyState",
  "persistentVolumeTemplatePath",
  "persistentVolumeClaimTemplatePath",
  "nodeAllocatableStrategy",
  "stageRequirement",
  "templateParams",
];

interface Context {
  readonly params: Json;
  readonly defaultPod: string;
  /** The default namespace for pods. Each operation has its own. */
  readonly namespace: string;
  readonly template: (path: string) => Promise<KubeObject>;
}

export interface PerfSelection {
  /** Selects workloads by their full name, or by a slash-separated part of it. */
  readonly only?: readonly string[] | undefined;
  readonly labels?: readonly string[] | undefined;
}

export function isSelected(name: string, { only }: PerfSelection): boolean {
  return only?.some((each) => `/${name}/`.includes(`/${each}/`)) ?? true;
}

/** Gives the measured pods a rate or lifetimes. */
export function withPacing(workload: Workload, pacing: Pacing, seed: number): Workload {
  let isCollecting = false;
  const operations = workload.operations.map((each, i) => {
    if (each.opcode.endsWith("CollectingMetrics")) isCollecting = each.opcode === "startCollectingMetrics";
    const isMeasured = each.opcode === "createPods" && (isCollecting || each.collectMetrics);
    return isMeasured ? { ...each, pods: paced(each.pods, pacing, 1_000 * seed + i) } : each;
  });
  return { ...workload, operations };
}

/** Reads a scheduler_perf config's workloads as `TestCase/workload`. @throws CliError if one cannot run faithfully */
export async function readPerfConfig(
  file: string,
  selection: PerfSelection,
): Promise<{ workloads: Workload[]; skipped: { name: string; reason: string }[] }> {
  const workloads: Workload[] = [];
  let name = "";
  async function template(path: string): Promise<KubeObject> {
    const source = await readUserFile(resolve(dirname(file), path));
    if (/\{\{\s*[-.$a-z]/i.test(source)) throw new Error(`${path} is a template of Go's, which is not filled in`);
    return asRecord(parseYaml(source).value);
  }
  try {
    for (const testCase of items(parseYaml(await readUserFile(file)).value).map(asRecord)) {
      for (const { name: own, params, threshold } of items(testCase.workloads).map(asRecord)) {
        name = `${text(testCase.name)}/${text(own)}`;
        if (!isSelected(name, selection)) continue;
        rejectUnsupportedFields(testCase);
        const context = { params: asRecord(params), defaultPod: text(testCase.defaultPodTemplatePath), template };
        const operations = await Promise.all(
          items(testCase.workloadTemplate).map((step, i) =>
            operationsOf(asRecord(step), { ...context, namespace: `namespace-${i}` })
          ),
        );
        workloads.push({
          name,
          threshold: typeof threshold === "number" ? threshold : undefined,
          operations: operations.flat(),
        });
      }
    }
  } catch (cause) {
    if (cause instanceof CliError || !(cause instanceof Error)) throw cause;
    throw new CliError(exitCode.usage, `Cannot run ${name} of ${file}: ${cause.message}`, {
      hint: "--only chooses workloads",
      cause,
    });
  }
  return { workloads, skipped: [] };
}

function rejectUnsupportedFields(fields: Json): void {
  const found = unsupportedFields.find((name) => fields[name]);
  if (found !== undefined) throw new Error(`${found} is not supported`);
}

async function operationsOf(step: Json, context: Context): Promise<Operation[]> {
  rejectUnsupportedFields(step);
  const { params, template } = context;
  const given = (field: string) =>
    step[`${field}Param`] === undefined ? step[field] : params[text(step[`${field}Param`]).slice(1)];
  const number = (field: string, otherwise?: number) => {
    const value = given(field) ?? otherwise;
    if (typeof value === "number" && Number.isSafeInteger(value) && value >= 0) return value;
    throw new Error(`${field} of ${text(step.opcode)} must be a whole number, or a parameter that is one`);
  };
  const namespace = text(step.namespace) || context.namespace;
  const skipWaitToCompletion = step.skipWaitToCompletion === true;
  const opcode = text(step.opcode);
  switch (opcode) {
    case "createNodes": {
      const count = number("count");
      const [shared, unique] = [asRecord(step.labelNodePrepareStrategy), asRecord(step.uniqueNodeLabelStrategy)];
      const labels = {
        ...(shared.labelKey ? { [text(shared.labelKey)]: asStrings(shared.labelValues) } : {}),
        ...(unique.labelKey
          ? { [text(unique.labelKey)]: Array.from({ length: count }, () => crypto.randomUUID()) }
          : {}),
      };
      const node = step.nodeTemplatePath ? await template(text(step.nodeTemplatePath)) : defaultNode;
      return [{ opcode, count, labels, template: () => node }];
    }
    case "createNamespaces": {
      const like = step.namespaceTemplatePath ? await template(text(step.namespaceTemplatePath)) : {};
      return [{
        opcode,
        count: number("count"),
        prefix: text(step.prefix),
        labels: labelsOf(getPath(like, "metadata", "labels")),
      }];
    }
    case "createPods": {
      const path = text(step.podTemplatePath) || context.defaultPod;
      const collectMetrics = step.collectMetrics === true;
      return [{
        opcode,
        namespace,
        pods: copiesOf(path ? withRequests(await template(path)) : benchmarkPod(), number("count")),
        collectMetrics,
        skipWaitToCompletion,
      }];
    }
    case "createPodSets": {
      const inSet = (i: number) => ({
        ...asRecord(step.createPodsOp),
        opcode: "createPods",
        namespace: `${text(step.namespacePrefix)}-${i}`,
      });
      return (await Promise.all(Array.from({ length: number("count") }, (_, i) => operationsOf(inSet(i), context))))
        .flat();
    }
    case "churn": {
      const templates = await Promise.all(asStrings(step.templatePaths).map(template));
      const mode = step.mode === "recreate" ? "recreate" : "create";
      return [{
        opcode,
        mode,
        namespace,
        templates,
        number: number("number", 0),
        intervalMs: number("intervalMilliseconds", 500),
      }];
    }
    case "deletePods":
      return [{
        opcode,
        namespace,
        labels: labelsOf(step.labelSelector),
        perSecond: number("deletePodsPerSecond", 0),
        skipWaitToCompletion,
      }];
    case "barrier":
    case "startCollectingMetrics":
      if (step.labelSelector) throw new Error(`labelSelector of ${opcode} is not supported`);
      return [{ opcode, namespaces: asStrings(step.namespaces) }];
    case "sleep":
      return [{ opcode, ms: parseDurationMs(String(given("duration")), "s") }];
    case "stopCollectingMetrics":
      return [{ opcode }];
    default:
      throw new Error(`the operation "${opcode}" is not supported`);
  }
}

function labelsOf(value: unknown): Labels {
  return Object.fromEntries(Object.entries(asRecord(value)).map(([key, each]) => [key, String(each)]));
}
