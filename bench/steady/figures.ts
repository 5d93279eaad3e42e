/** Returns CPU milliseconds per pod by component kind, from two readings of CPU seconds by component. */
export function cpuPerPod(
  before: ReadonlyMap<string, number>,
  after: ReadonlyMap<string, number>,
  pods: number,
): Record<string, number> {
  const seconds: Record<string, number> = {};
  for (const [component, end] of after) {
    const kind = component.replace(/-\d+$/, "");
    seconds[kind] = (seconds[kind] ?? 0) + end - (before.get(component) ?? 0);
  }
  return Object.fromEntries(Object.entries(seconds).map(([kind, spent]) => [kind, round(spent * 1_000 / pods, 3)]));
}

export function round(value: number, digits: number): number {
  return Math.round(value * 10 ** digits) / 10 ** digits;
}
