import type { Pod } from "../../../api/gen/types.ts";
import { milliValue, tryParseQuantity } from "../../../api/quantity.ts";
import { goDurationMs } from "../../../base/go_duration.ts";
import { kubeletScrapeIntervalMs, simulatedAmountMax } from "../limits.ts";
import type { UsageFunction } from "../types.ts";
import type { Meter, NodeMeters } from "./usage.ts";

/** Simulates pod usage from annotations, so that autoscaling can be tested without real load. */

/** Annotation prefixes for `cpu` and `memory`: per-pod usage, and extra usage split evenly among an owner's pods. */
const usagePrefixes = { each: "sauropod.dev/usage-", shared: "sauropod.dev/shared-usage-" };

/**
 * Evaluates a quantity (`500m`) or a repeating schedule (`2 for 1m, 100m for 5m`) at `nowMs`. Schedules follow the wall
 * clock so that all pods stay in phase. Returns undefined if the text is invalid.
 */
export function simulatedAmountAt(text: string, nowMs: number): number | undefined {
  const parts = text.split(",");
  const steps: { amount: number; untilMs: number }[] = [];
  let periodMs = 0;
  for (const part of parts) {
    const [, written = "", time] = /^(\S{1,30})(?: for ((?:\d{1,6}[hms]){1,3}))?$/.exec(part.trim()) ?? [];
    const quantity = tryParseQuantity(written);
    const amount = quantity === undefined ? -1 : milliValue(quantity) / 1000;
    if (!(amount >= 0 && amount <= simulatedAmountMax) || (time === undefined && parts.length > 1)) return undefined;
    steps.push({ amount, untilMs: periodMs += goDurationMs(time ?? "1s") });
  }
  return steps.find(({ untilMs }) => nowMs % periodMs < untilMs)?.amount;
}

export function usageAnnotationError({ metadata }: Readonly<Pod>): string | undefined {
  const keys = Object.values(usagePrefixes).flatMap((prefix) => [`${prefix}cpu`, `${prefix}memory`]);
  const invalidKey = keys.find((key) => simulatedAmountAt(metadata?.annotations?.[key] ?? "0", 0) === undefined);
  return invalidKey && `${invalidKey} must be a quantity such as "500m", or steps such as "2 for 1m, 100m for 5m"`;
}

/** Wraps a user's usage function, so that an error is reported and affects only that pod's metrics. */
export function guardUsageFunction(
  usageOf: UsageFunction,
  report: (pod: Readonly<Pod>, mistake: string) => void,
): UsageFunction {
  const isAmount = (value: unknown) => typeof value === "number" && value >= 0 && value <= simulatedAmountMax;
  return (asked) => {
    try {
      const usage = usageOf(asked);
      if (usage === undefined || (isAmount(usage.cores) && isAmount(usage.memoryBytes))) return usage;
      report(asked.pod, "the usage function must return cores and memoryBytes, as numbers from 0 up");
    } catch (error) {
      report(asked.pod, `the usage function failed: ${error}`);
    }
    return { cores: NaN, memoryBytes: NaN };
  };
}

/** A pod's containers get equal shares, and an invalid annotation gives no metrics. @param pods all running pods */
export function simulateMeters(
  nodes: readonly string[],
  pods: readonly Readonly<Pod>[],
  nowMs: number,
  usageOf?: UsageFunction,
): Map<string, NodeMeters> {
  const meter = (cores: number, memoryBytes: number) => ({
    atMs: nowMs,
    usage: { atMs: nowMs, windowMs: kubeletScrapeIntervalMs, cores, memoryBytes },
  });
  const meters = new Map(
    nodes.map((name) => [name, { node: meter(0, 0), pods: new Map<string, Map<string, Meter>>() }]),
  );
  const amounts = new Map<string, number>();
  const livePods = pods.filter(({ metadata }) => metadata?.deletionTimestamp === undefined);
  for (const siblings of Map.groupBy(livePods, (pod) => pod.metadata?.ownerReferences?.[0]?.uid ?? pod).values()) {
    for (const pod of siblings) {
      const { metadata, spec } = pod;
      const onNode = meters.get(spec?.nodeName ?? "");
      if (spec === undefined || onNode === undefined) continue;
      const annotatedAmount = (key: string) =>
        amounts.getOrInsertComputed(
          metadata?.annotations?.[key] ?? "0",
          (text) => simulatedAmountAt(text, nowMs) ?? NaN,
        );
      const used = (what: string) =>
        annotatedAmount(usagePrefixes.each + what) + annotatedAmount(usagePrefixes.shared + what) / siblings.length;
      const { cores, memoryBytes: bytes } = usageOf?.({ pod, nowMs, replicas: siblings.length }) ??
        { cores: used("cpu"), memoryBytes: used("memory") };
      if (Number.isNaN(cores + bytes)) continue;
      onNode.node.usage.cores += cores;
      onNode.node.usage.memoryBytes += bytes;
      const part = meter(cores / spec.containers.length, bytes / spec.containers.length);
      onNode.pods.set(
        `${metadata?.namespace}/${metadata?.name}`,
        new Map(spec.containers.map(({ name }) => [name, part])),
      );
    }
  }
  return meters;
}
