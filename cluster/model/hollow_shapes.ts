/** The shapes of the simulated nodes of `--hollow-nodes`: their resources and zones. */
import { omitUndefined } from "../../base/objects.ts";
import type { StoredOptions } from "./stored_options.ts";
import { optionsOfWorker, type WorkerOptions } from "./worker_options.ts";

/** The options of a worker that a simulated node has too. */
const shapeFields = [
  "cpuMillis",
  "memoryBytes",
  "reservedCpuMillis",
  "reservedMemoryBytes",
  "maxPods",
  "resources",
  "zone",
] as const;

export type NodeShape = Pick<WorkerOptions, typeof shapeFields[number]>;

/** The size that the kubelet gives a simulated node whose shape has none. */
export const defaultHollowSize = { cpuMillis: 32_000, memoryBytes: 256 * 2 ** 30 };

export interface HollowShapes {
  /**
   * The shape that the flags of `up` give every node. It is a copy of those options, because they did not apply to
   * simulated nodes up to commit 7c1ec835, whose clusters keep their sizes.
   */
  readonly common: NodeShape;
  /** Each run of nodes with the same settings of their own, from `hollow-1` on. Later nodes have none. */
  readonly groups: readonly { readonly count: number; readonly shape: NodeShape }[];
}

interface HollowNodes {
  readonly hollowNodes: number;
  readonly hollowShapes?: HollowShapes | undefined;
}

export function isShapeField(name: string): boolean {
  return shapeFields.some((each) => each === name);
}

function shapeOf(options: WorkerOptions): NodeShape {
  return Object.fromEntries(shapeFields.flatMap((name) => options[name] === undefined ? [] : [[name, options[name]]]));
}

/**
 * Returns the shape that the flags of `up` give every simulated node. In a cluster that has workers, or whose cloud
 * provider adds them, `--node-cpus` and `--node-memory` size only those, as they did up to commit 7c1ec835.
 */
export function commonHollowShape(flags: StoredOptions, hasWorkers: boolean): NodeShape {
  const { cpuMillis, memoryBytes, ...rest } = optionsOfWorker(flags, 0);
  return shapeOf({ ...rest, ...!hasWorkers && omitUndefined({ cpuMillis, memoryBytes }) });
}

/** Returns the spec's field for nodes with these options of their own, or undefined if none has a shape. */
export function hollowShapesOf(common: WorkerOptions, own: readonly WorkerOptions[]): HollowShapes | undefined {
  const groups: { count: number; shape: NodeShape }[] = [];
  for (const shape of own.map(shapeOf)) {
    const last = groups.at(-1);
    if (last !== undefined && JSON.stringify(last.shape) === JSON.stringify(shape)) last.count++;
    else groups.push({ count: 1, shape });
  }
  const shapes = [shapeOf(common), ...groups.map(({ shape }) => shape)];
  return shapes.some((shape) => Object.keys(shape).length > 0) ? { common: shapeOf(common), groups } : undefined;
}

/** Returns each simulated node's own settings. */
export function ownHollowShapes({ hollowNodes, hollowShapes }: HollowNodes): NodeShape[] {
  const shapes = new Array<NodeShape>(hollowNodes).fill({});
  let first = 0;
  for (const { count, shape } of hollowShapes?.groups ?? []) shapes.fill(shape, first, first += count);
  return shapes;
}

/** Returns each simulated node's effective shape. */
export function effectiveHollowShapes(spec: HollowNodes): NodeShape[] {
  return ownHollowShapes(spec).map((own) => ({ ...spec.hollowShapes?.common, ...own }));
}

/** Returns the fields of a spec with another number of nodes. A removed node's shape is forgotten. */
export function withHollowNodes(
  spec: HollowNodes,
  hollowNodes: number,
  added: NodeShape = {},
): { readonly hollowNodes: number; readonly hollowShapes?: HollowShapes } {
  const kept = ownHollowShapes(spec);
  const own = Array.from({ length: hollowNodes }, (_, i) => kept[i] ?? added);
  const hollowShapes = hollowShapesOf(spec.hollowShapes?.common ?? {}, own) ??
    (spec.hollowShapes && { common: {}, groups: [] });
  return { hollowNodes, ...hollowShapes && { hollowShapes } };
}
