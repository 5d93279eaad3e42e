/** The limits of `--client-rate-limits`. docs/timers.md explains them. */

/** Each is `upstream`, or `NAME=NUMBER`. */
export type ClientRateLimitSettings = readonly string[];

/** The defaults of `--kube-api-qps` and `--kube-api-burst` in kube-scheduler and kube-controller-manager. */
const upstreamLimits = {
  scheduler: { qps: 50, burst: 100 },
  controller: { qps: 20, burst: 30 },
} as const;

export type RateLimitedClient = keyof typeof upstreamLimits;

export const clientRateLimitNames = ["schedulerQps", "schedulerBurst", "controllerQps", "controllerBurst"] as const;

/** Returns undefined if the client has no limit. One of its two numbers switches it on, with upstream's for the other. */
export function clientRateLimitOf(
  { clientRateLimits = [] }: { readonly clientRateLimits?: ClientRateLimitSettings | undefined },
  client: RateLimitedClient,
): { readonly qps: number; readonly burst: number } | undefined {
  const given = (name: typeof clientRateLimitNames[number]) =>
    clientRateLimits.findLast((each) => each.startsWith(`${name}=`))?.slice(name.length + 1);
  const qps = given(`${client}Qps`);
  const burst = given(`${client}Burst`);
  if ((qps ?? burst) === undefined && !clientRateLimits.includes("upstream")) return undefined;
  return { qps: Number(qps ?? upstreamLimits[client].qps), burst: Number(burst ?? upstreamLimits[client].burst) };
}
