/** Reads the operations of a scheduler_perf test case, with one workload's parameters. */
import type { CSINode, Node, PersistentVolume, PersistentVolumeClaim, Pod } from "../../../../api/gen/types.ts";
import type { Labels } from "../../../../api/labels.ts";
import type { KubeObject } from "../../../../api/meta.ts";
import {
  between,
  boolean,
  converted,
  ignored,
  list,
  map,
  object,
  oneOf,
  parsed,
  type Shape,
  text,
} from "../../../../base/validation/shapes.ts";
import { closestSpelling, parseDurationMs, ValueError } from "../../../../base/values/mod.ts";
import type { ConfigReader, DocumentNode } from "../../../../cluster/compat/config/mod.ts";
import type { TemplateData, TemplateValue } from "../../../input/go_template.ts";
import { maxNodes } from "../../../input/limits.ts";
import { defaultNode } from "../../../objects/shapes.ts";
import * as limits from "../../limits.ts";
import { withDefaults } from "../manifests.ts";
import { benchmarkPod, copiesOf, type PodList, type WorkloadOperation } from "../workload.ts";
import { type Templates, UnsupportedError } from "./templates.ts";

export interface PerfStepContext {
  readonly templates: Templates;
  readonly defaultPod: string | undefined;
  /** The operation's position, which names its default namespace. */
  readonly index: number;
  readonly note: (line: string) => void;
}

/** An operation whose fields are checked. Calling it reads its templates. @throws UnsupportedError */
export type PerfStep = (context: PerfStepContext) => WorkloadOperation[] | Promise<WorkloadOperation[]>;

const count = between(0, limits.maxVirtualPods);
const fewer = between(0, maxNodes);
const duration = parsed((value) => parseDurationMs(value, "s"));
const labels: Shape<Labels> = (tree, reading) => reading.texts(tree);
const plainValue = parsed((value): TemplateValue =>
  /^(true|false)$/.test(value) ? value === "true" : /^-?\d+(\.\d+)?$/.test(value) ? Number(value) : value
);
const templateParams: Shape<TemplateData> = map((tree, reading) =>
  tree.kind === "scalar" && tree.isQuoted ? tree.text : plainValue(tree, reading)
);
const opcode = ignored;

const nodeFields = object({ count: fewer }, {
  opcode,
  nodeTemplatePath: text,
  templateParams,
  labelNodePrepareStrategy: object({ labelKey: text, labelValues: list(text) }, {}),
  uniqueNodeLabelStrategy: object({ labelKey: text }, {}),
  nodeAllocatableStrategy: object({}, {
    nodeAllocatable: labels,
    csiNodeAllocatable: map(object({ count }, {})),
    migratedPlugins: list(text),
  }),
});

const createNodes = converted(nodeFields, (fields): PerfStep => async ({ templates, index, note }) => {
  const { count, nodeTemplatePath: path, labelNodePrepareStrategy: shared, uniqueNodeLabelStrategy: unique } = fields;
  const { nodeAllocatable, csiNodeAllocatable, migratedPlugins = [] } = fields.nodeAllocatableStrategy ?? {};
  const finish = (node: Node): Node => {
    const allocatable = { ...node.status?.allocatable ?? node.status?.capacity, ...nodeAllocatable };
    return { ...node, status: { ...node.status, allocatable } };
  };
  if (migratedPlugins.length > 0) note("The built-in scheduler does not count in-tree volumes against a CSI limit.");
  const csiNode: CSINode | undefined = csiNodeAllocatable && {
    kind: "CSINode",
    metadata: { annotations: { "storage.alpha.kubernetes.io/migrated-plugins": migratedPlugins.join() } },
    spec: {
      drivers: [...csiNodeAllocatable].map(([name, { count }]) => ({ name, nodeID: "", allocatable: { count } })),
    },
  };
  const plain = finish(defaultNode);
  const template = path === undefined
    ? () => plain
    : await templates.load(path, { count, params: fields.templateParams, kind: "Node", finish });
  const labels = {
    ...shared && { [shared.labelKey]: shared.labelValues },
    ...unique && { [unique.labelKey]: Array.from({ length: count }, (_, i) => `unique-${index}-${i}`) },
  };
  return [{ opcode: "createNodes", count, template, labels, csiNode }];
});

const podFields = object({ count }, {
  opcode,
  countMultiplier: count,
  namespace: text,
  podTemplatePath: text,
  templateParams,
  collectMetrics: boolean,
  skipWaitToCompletion: boolean,
  steadyState: boolean,
  duration,
  persistentVolumeTemplatePath: text,
  persistentVolumeClaimTemplatePath: text,
  persistentVolumeBound: boolean,
  deletePodsPerSecond: count,
  signatureBatchSize: count,
});

const createPods = converted(podFields, (fields): PerfStep => {
  const { collectMetrics = false, skipWaitToCompletion = false, steadyState, templateParams: params } = fields;
  const { persistentVolumeTemplatePath: volumePath, persistentVolumeClaimTemplatePath: claimPath } = fields;
  const count = fields.count * (fields.countMultiplier ?? 1);
  if (count > limits.maxVirtualPods) throw new ValueError(`the limit is ${limits.maxVirtualPods} pods`);
  if (skipWaitToCompletion && (collectMetrics || steadyState)) {
    throw new ValueError("skipWaitToCompletion goes without collectMetrics and steadyState");
  }
  if (steadyState && !fields.duration) throw new ValueError("steadyState needs a duration");
  if ((volumePath === undefined) !== (claimPath === undefined)) {
    throw new ValueError("persistentVolumeTemplatePath and persistentVolumeClaimTemplatePath go together");
  }
  return async ({ templates, defaultPod, index }) => {
    const other = (["deletePodsPerSecond", "signatureBatchSize"] as const).find((name) => fields[name]);
    if (other !== undefined) throw new UnsupportedError(`${other} of createPods is not supported`);
    const namespace = fields.namespace ?? `namespace-${index}`;
    const path = fields.podTemplatePath ?? defaultPod;
    const pods: PodList = path === undefined
      ? copiesOf(benchmarkPod(), count)
      : { count, podAt: await templates.load<Pod>(path, { count, params, kind: "Pod", finish: withDefaults }) };
    const steadyMs = steadyState ? fields.duration : undefined;
    const step = { opcode: "createPods", namespace, pods, collectMetrics, skipWaitToCompletion, steadyMs } as const;
    if (volumePath === undefined || claimPath === undefined) return [step];
    const volume = await templates.load<PersistentVolume>(volumePath, { count, kind: "PersistentVolume" });
    const claim = await templates.load<PersistentVolumeClaim>(claimPath, { count, kind: "PersistentVolumeClaim" });
    const podAt = (i: number): Pod => {
      const pod = pods.podAt(i);
      const volumes = [{ name: "vol", persistentVolumeClaim: { claimName: `pvc-${i}` } }];
      return { ...pod, spec: { containers: [], ...pod.spec, volumes } };
    };
    return [
      { opcode: "createVolumes", namespace, count, volume, claim, isBound: fields.persistentVolumeBound ?? true },
      { ...step, pods: { count, podAt } },
    ];
  };
});

const objectFields = { opcode, namespace: text, count, countMultiplier: count, templateParams };

const createAny = converted(object({ templatePath: text }, objectFields), (fields): PerfStep => async (context) => {
  const { templatePath, namespace = "default", templateParams: params } = fields;
  const count = (fields.count ?? 1) * (fields.countMultiplier ?? 1);
  if (count > limits.maxLivePods) throw new UnsupportedError(`it creates more than ${limits.maxLivePods} objects`);
  const template = await context.templates.load<KubeObject>(templatePath, { count, params });
  return [{ opcode: "createAny", count, namespace, template }];
});

const maxPatternLength = 253;

/** Turns a pattern of node names with `*`, `?` and `[0-9]` into a regular expression. */
function parseNamePattern(pattern: string): RegExp {
  const isWellFormed = pattern.length <= maxPatternLength && pattern.split("*").length <= 4 &&
    /^([\w.?*-]|\[\^?(\w(-\w)?)+\])+$/.test(pattern);
  const ranges = () => (pattern.match(/\[.*?\]/g) ?? []).flatMap((each) => each.match(/\w-\w/g) ?? []);
  if (!isWellFormed || ranges().some((range) => range.charAt(0) > range.charAt(2))) {
    throw new ValueError("Not a pattern such as node-*.");
  }
  return new RegExp(`^${pattern.replaceAll(".", "\\.").replaceAll("?", ".").replaceAll("*", ".*")}$`);
}

const filterFields = { opcode, namespaces: list(text), labelSelector: labels };

const stepReaders = new Map(Object.entries<Shape<PerfStep>>({
  createNodes,
  createPods,
  createAny,
  createResourceClaims: createAny,
  createNamespaces: converted(
    object({ count: fewer, prefix: text }, { opcode, namespaceTemplatePath: text }),
    ({ count, prefix, namespaceTemplatePath: path }): PerfStep => async ({ templates }) => {
      const template = path === undefined ? undefined : await templates.load(path, { count: 1, kind: "Namespace" });
      return [{ opcode: "createNamespaces", count, prefix, labels: template?.(0).metadata?.labels }];
    },
  ),
  createPodSets: converted(
    object({ count: fewer, namespacePrefix: text, createPodsOp: createPods }, { opcode }),
    ({ count, namespacePrefix, createPodsOp }): PerfStep => async (context) => {
      // The sets differ only in their namespace, so their templates are rendered once.
      const operations = await createPodsOp(context);
      const setAt = (i: number) => operations.map((each) => ({ ...each, namespace: `${namespacePrefix}-${i}` }));
      return Array.from({ length: count }, (_, i) => setAt(i)).flat();
    },
  ),
  updateAny: converted(
    object({ templatePath: text }, { ...objectFields, updatePerSecond: count, subresources: list(text) }),
    (fields): PerfStep => async ({ templates }) => {
      const { namespace = "default", updatePerSecond: perSecond = 0, templateParams: params } = fields;
      const count = (fields.count ?? 1) * (fields.countMultiplier ?? 1);
      const template = await templates.load<KubeObject>(fields.templatePath, { count, params });
      if (count > 0 && !template(0).metadata?.name) throw new UnsupportedError(`${fields.templatePath} has no name`);
      return [{ opcode: "updateAny", count, namespace, template, perSecond, subresource: fields.subresources?.[0] }];
    },
  ),
  createResourceDriver: converted(
    object({ driverName: text, nodes: parsed(parseNamePattern), maxClaimsPerNode: count }, {
      opcode,
      structuredParameters: ignored,
    }),
    ({ driverName: driver, nodes, maxClaimsPerNode: devices }): PerfStep => () => [
      { opcode: "createResourceDriver", driver, nodes, devices },
    ],
  ),
  allocResourceClaims: converted(
    object({ namespace: text }, { opcode }),
    ({ namespace }): PerfStep => () => [{ opcode: "allocResourceClaims", namespace }],
  ),
  churn: converted(
    object({ templatePaths: list(text) }, {
      opcode,
      mode: oneOf(["create", "recreate"]),
      number: count,
      namespace: text,
      intervalMilliseconds: between(0, limits.maxLiveMs),
    }),
    ({ templatePaths, mode = "create", number = 0, ...fields }): PerfStep => async ({ templates, index }) => [{
      opcode: "churn",
      mode,
      number,
      namespace: fields.namespace ?? `namespace-${index}`,
      intervalMs: fields.intervalMilliseconds || 500,
      templates: await Promise.all(templatePaths.map(async (path) => (await templates.load(path, { count: 1 }))(0))),
    }],
  ),
  deletePods: converted(
    object({ namespace: text }, {
      opcode,
      labelSelector: labels,
      deletePodsPerSecond: count,
      skipWaitToCompletion: boolean,
    }),
    ({ namespace, labelSelector: labels = {}, deletePodsPerSecond = 0, skipWaitToCompletion = false }): PerfStep =>
    () => [
      { opcode: "deletePods", namespace, labels, perSecond: deletePodsPerSecond, skipWaitToCompletion },
    ],
  ),
  barrier: converted(
    object({}, { ...filterFields, stageRequirement: oneOf(["Scheduled", "Attempted"]) }),
    ({ namespaces = [], labelSelector: labels, stageRequirement }): PerfStep => () => [
      { opcode: "barrier", namespaces, labels, untilAttempted: stageRequirement === "Attempted" },
    ],
  ),
  // Upstream waits for its scheduler's cache, which no API shows. The PodGroups exist once createAny has returned.
  waitForPodGroups: converted(
    object({ namespace: text }, { opcode, count }),
    (): PerfStep => () => [],
  ),
  sleep: converted(
    object({ duration }, { opcode }),
    ({ duration: ms }): PerfStep => () => [{ opcode: "sleep", ms }],
  ),
  startCollectingMetrics: converted(
    object({}, { ...filterFields, name: text, collectors: ignored }),
    ({ namespaces = [], labelSelector: labels, name }): PerfStep => () => [
      { opcode: "startCollectingMetrics", namespaces, labels, name },
    ],
  ),
  stopCollectingMetrics: converted(
    object({}, { opcode }),
    (): PerfStep => () => [{ opcode: "stopCollectingMetrics" }],
  ),
}));

type Params = ReadonlyMap<string, DocumentNode>;

/** Replaces a field such as `countParam: $pods` by `count` with the parameter's value, and so in `templateParams`. */
function withParams(tree: DocumentNode, params: Params, reading: ConfigReader): DocumentNode {
  if (tree.kind !== "mapping") return tree;
  const entries = new Map([...tree.entries].map(([name, each]) => [name, withParams(each, params, reading)]));
  const isTemplateParams = tree.path.endsWith(".templateParams");
  for (const [name, each] of tree.entries) {
    if (each.kind !== "scalar" || !(isTemplateParams ? each.text.startsWith("$") : name.endsWith("Param"))) continue;
    const value = params.get(each.text.slice(1));
    entries.delete(name);
    if (value === undefined) reading.refuse(each, `a workload has no parameter ${each.text}`);
    else {entries.set(isTemplateParams ? name : name.replace(/Param$/, ""), {
        ...value,
        line: each.line,
        path: each.path,
      });}
  }
  return { ...tree, entries };
}

/** @returns undefined after a problem, which `reading` then has */
export function readStep(tree: DocumentNode, params: Params, reading: ConfigReader): PerfStep | undefined {
  const name = reading.textOf(tree, "opcode");
  if (name === "") return void reading.refuse(tree, "needs an opcode");
  const read = stepReaders.get(name);
  if (read !== undefined) {
    const problems = reading.problems.length;
    const filled = withParams(tree, params, reading);
    return reading.problems.length > problems ? undefined : read(filled, reading);
  }
  // An unknown operation may be one of a later release, so only its own test case is lost.
  const suggestion = closestSpelling(name, [...stepReaders.keys()]);
  return () => {
    const hint = suggestion === null ? "" : `; did you mean ${suggestion}?`;
    throw new UnsupportedError(`line ${tree.line}: the operation ${name} is not supported${hint}`);
  };
}
