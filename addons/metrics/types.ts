import type { Node, Pod } from "../../api/gen/types.ts";
import type { UsageHistory } from "./core/history.ts";
import type { PodSeries } from "./core/pod_series.ts";
import type { NodeMeters } from "./core/usage.ts";

export interface MetricsView {
  nodes(): readonly Readonly<Node>[];
  /** @param namespace "" for all namespaces */
  pods(namespace: string): readonly Readonly<Pod>[];
  metersOf(node: string): NodeMeters | undefined;
  readonly history: Pick<UsageHistory, "of">;
  /** Each pod's custom metrics, by pod UID. */
  readonly series: ReadonlyMap<string, PodSeries>;
}

/** A parsed request. Path parts that are absent are "". */
export interface MetricsRequest {
  readonly group: string;
  readonly version: string;
  readonly namespace: string;
  readonly resource: string;
  readonly name: string;
  readonly subresource: string;
  readonly query: Query;
  readonly wantsTable: boolean;
}

/**
 * Returns the current usage of a pod on a hollow node, or undefined to use its annotations. The pod has only its
 * metadata, its node's name and its containers' names. `replicas` counts the running pods of its owner.
 */
export type UsageFunction = (
  asked: { readonly pod: Readonly<Pod>; readonly nowMs: number; readonly replicas: number },
) => { readonly cores: number; readonly memoryBytes: number } | undefined;

/** The query parameters that have an effect. A response warns of any other. */
export const queryParameters = [
  "labelSelector",
  "fieldSelector",
  "metricLabelSelector",
  "watch",
  "start",
  "end",
] as const;

export type Query = { readonly [Name in typeof queryParameters[number]]?: string };
