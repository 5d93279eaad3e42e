/** Waits until the programs in pods have stopped sending the tokens of a former ServiceAccount key. */
import type { Node, Pod, Secret } from "../../../api/gen/types.ts";
import { isMirrorPod, isPodTerminal } from "../../../api/pods.ts";
import { nodes, pods, secrets } from "../../../api/resources.ts";
import { hollowNodeLabel } from "../../../api/simulated.ts";
import { parseTime } from "../../../api/time.ts";
import type { RestClient } from "../../../client/mod.ts";
import type { Platform } from "../../../platform/mod.ts";

/**
 * A restarted kubelet rewrites the token files within 10 s. client-go reads its file again within a minute, and not
 * after a 401 (transport/token_source.go).
 */
const projectedTokenMs = 70_000;
/** A Secret gets its new token after the kubelets' restart, so its volume follows only at their next refresh. */
const secretTokenMs = projectedTokenMs + 70_000;
const pollMs = 2_000;

interface Deps {
  readonly client: Pick<RestClient, "list">;
  readonly platform: Pick<Platform, "clock" | "timers">;
}

/**
 * Resolves when every pod that had a former token has had the time to read its new one, or has ended.
 * @param switchedAtMs since when pods have been given only new tokens; now if that is unknown
 */
export async function waitForCachedTokens(
  { client, platform: { clock, timers } }: Deps,
  switchedAtMs: number | undefined,
  note: (line: string) => void,
): Promise<void> {
  // The clock may have been set back since the switch.
  const startMs = clock.monotonic() - Math.max(0, clock.now() - (switchedAtMs ?? Infinity));
  for (let isFirst = true;; isFirst = false) {
    const holders = await tokenHolders(client, switchedAtMs ?? Infinity);
    const elapsedMs = clock.monotonic() - startMs;
    const waiting = holders.filter(({ cachedMs }) => cachedMs > elapsedMs).sort((a, b) => b.cachedMs - a.cachedMs);
    const [longest] = waiting;
    if (longest === undefined) return;
    const remainingMs = longest.cachedMs - elapsedMs;
    if (isFirst) {
      const who = waiting.length === 1 ? `pod ${longest.name}` : `${waiting.length} pods, such as ${longest.name},`;
      note(
        `waiting up to ${Math.ceil(remainingMs / 1000)} s before the former keys are dropped: ` +
          `${who} may still send a cached token, as clients read their token file only once a minute`,
      );
    }
    await timers.sleep(Math.min(pollMs, remainingMs));
  }
}

/** Returns the real pods from before the switch that mount a token, and for how long each may use the former one. */
async function tokenHolders(
  client: Deps["client"],
  switchedAtMs: number,
): Promise<{ name: string; cachedMs: number }[]> {
  const [realNodes, tokenSecrets, allPods] = await Promise.all([
    client.list<Node>(nodes, { labelSelector: `${hollowNodeLabel}!=true` }),
    client.list<Secret>(secrets, { fieldSelector: "type=kubernetes.io/service-account-token" }),
    client.list<Pod>(pods),
  ]);
  const nodeNames = new Set(realNodes.items.map(({ metadata }) => metadata?.name));
  const secretKeys = new Set(tokenSecrets.items.map(({ metadata }) => `${metadata?.namespace}/${metadata?.name}`));
  // A creation time is rounded down to the second.
  const switchSecondMs = Math.floor(switchedAtMs / 1000) * 1000;
  return allPods.items.flatMap((pod) => {
    const { namespace, name, creationTimestamp = "" } = pod.metadata ?? {};
    if (!nodeNames.has(pod.spec?.nodeName) || isPodTerminal(pod) || isMirrorPod(pod)) return [];
    const volumes = pod.spec?.volumes ?? [];
    const sources = volumes.flatMap(({ projected }) => projected?.sources ?? []);
    const mounted = [...volumes.map(({ secret }) => secret?.secretName), ...sources.map(({ secret }) => secret?.name)];
    const holder = `${namespace}/${name}`;
    if (mounted.some((secret) => secretKeys.has(`${namespace}/${secret}`))) {
      return [{ name: holder, cachedMs: secretTokenMs }];
    }
    const isOlder = (parseTime(creationTimestamp) ?? 0) < switchSecondMs;
    const hasToken = sources.some(({ serviceAccountToken }) => serviceAccountToken !== undefined);
    return isOlder && hasToken ? [{ name: holder, cachedMs: projectedTokenMs }] : [];
  });
}
