import type { Pod } from "../../../api/gen/types.ts";
import { milliValue, tryParseQuantity } from "../../../api/quantity.ts";
import { goDurationMs } from "../../../base/go_duration.ts";
import { resolutionMs, simulatedAmountMax } from "../limits.ts";
import type { UsageFunction } from "../types.ts";
import type { Meter, NodeMeters } from "./usage.ts";

/** Simulated pods use what these annotations say, so that autoscaling can be tried without load. */

/** Followed by `cpu` or `memory`: what each pod uses, and what all pods of one owner share evenly on top of that. */
const usagePrefixes = { each: "sauropod.dev/usage-", shared: "sauropod.dev/shared-usage-" };

/**
 * `500m`, or steps that repeat: `2 for 1m, 100m for 5m`. They go by the wall clock, so that all pods agree whenever they
 * began. Undefined: the text is neither.
 */
export function amountAt(text: string, nowMs: number): number | undefined {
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

/** The first annotation that cannot be read, in words. */
export function usageMistake({ metadata }: Readonly<Pod>): string | undefined {
  const keys = Object.values(usagePrefixes).flatMap((prefix) => [`${prefix}cpu`, `${prefix}memory`]);
  const wrong = keys.find((key) => amountAt(metadata?.annotations?.[key] ?? "0", 0) === undefined);
  return wrong && `${wrong} must be a quantity such as "500m", or steps such as "2 for 1m, 100m for 5m"`;
}

/** A user's function, whose mistakes cost one pod its metrics and are reported. */
export function checkedUsage(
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

/**
 * Computes the meters of each simulated node. A pod's containers get equal shares; a pod with an invalid annotation has
 * no metrics.
 * @param pods any that run
 */
export function simulateMeters(
  nodes: readonly string[],
  pods: readonly Readonly<Pod>[],
  nowMs: number,
  usageOf?: UsageFunction,
): Map<string, NodeMeters> {
  const meter = (cores: number, memoryBytes: number) => ({
    atMs: nowMs,
    usage: { atMs: nowMs, windowMs: resolutionMs, cores, memoryBytes },
  });
  const meters = new Map(
    nodes.map((name) => [name, { node: meter(0, 0), pods: new Map<string, Map<string, Meter>>() }]),
  );
  const amounts = new Map<string, number>();
  const staying = pods.filter(({ metadata }) => metadata?.deletionTimestamp === undefined);
  for (const siblings of Map.groupBy(staying, (pod) => pod.metadata?.ownerReferences?.[0]?.uid ?? pod).values()) {
    for (const pod of siblings) {
      const { metadata, spec } = pod;
      const onNode = meters.get(spec?.nodeName ?? "");
      if (spec === undefined || onNode === undefined) continue;
      const said = (key: string) =>
        amounts.getOrInsertComputed(metadata?.annotations?.[key] ?? "0", (text) => amountAt(text, nowMs) ?? NaN);
      const used = (what: string) =>
        said(usagePrefixes.each + what) + said(usagePrefixes.shared + what) / siblings.length;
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
