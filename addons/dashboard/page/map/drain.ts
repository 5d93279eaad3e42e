/** Cordons and drains nodes through the API, as the signed-in user. */
import type { Pod } from "../../../../api/gen/types.ts";
import { controllerOf, isPodTerminal, staysWithNode } from "../../../../api/pods.ts";
import { api, codeOf, pause, withQuery } from "../data/api.ts";
import { corePath } from "../data/kinds.ts";
import { t } from "../ui/words.ts";

/** How long a drain retries the evictions that a disruption budget refuses. */
const drainTimeoutMs = 120_000;

export function setCordon(name: string, unschedulable: true | null): Promise<unknown> {
  return api(`/api/v1/nodes/${name}`, {
    method: "PATCH",
    type: "application/merge-patch+json",
    body: { spec: { unschedulable } },
  });
}

/** A zone may have thousands of nodes, so its pods come from one list. */
async function evictablePodsOn(names: readonly string[]): Promise<Pod[]> {
  const fieldSelector = names.length === 1 ? `spec.nodeName=${names[0]}` : "spec.nodeName!=";
  const { items } = await api<{ items: Pod[] }>(withQuery(corePath("pods"), { fieldSelector }));
  const nodes = new Set(names);
  return items.filter((pod) => nodes.has(pod.spec?.nodeName ?? "") && !staysWithNode(pod) && !isPodTerminal(pod));
}

/** Returns the pods to evict, or null if the user will not lose their data. It throws if one would be lost for good. */
async function checkedPodsOn(names: readonly string[], agreed: readonly Pod[]): Promise<Pod[] | null> {
  const all = await evictablePodsOn(names);
  const bare = all.find((pod) => !controllerOf(pod.metadata));
  if (bare !== undefined) throw new Error(t("{0} has no controller that would replace it", bare.metadata?.name ?? ""));
  const known = new Set(agreed.map(({ metadata }) => metadata?.uid));
  const withData = all.filter(({ metadata, spec }) =>
    !known.has(metadata?.uid) && spec?.volumes?.some(({ emptyDir }) => emptyDir)
  );
  const listed = withData.map(({ metadata }) => metadata?.name).join(", ");
  return withData.length === 0 || confirm(t("The emptyDir data of {0} will be lost.", listed)) ? all : null;
}

/** Drains with the user's own rights. The pods are listed again after the cordon, because more may have come until then. */
export async function drain(names: readonly string[]): Promise<void> {
  const agreed = await checkedPodsOn(names, []);
  if (agreed === null) return;
  for (const name of names) await setCordon(name, true);
  const all = await checkedPodsOn(names, agreed);
  if (all === null) throw new Error(t("No pod was evicted. The nodes stay cordoned until Heal."));
  const deadline = Date.now() + drainTimeoutMs;
  for (const pods of Map.groupBy(all, ({ spec }) => spec?.nodeName).values()) {
    await Promise.all(pods.map(async ({ metadata: { name, namespace } = {} }) => {
      const body = { apiVersion: "policy/v1", kind: "Eviction", metadata: { name, namespace } };
      for (;; await pause(1_000)) {
        const error = await api(`${corePath("pods", { name, namespace })}/eviction`, { body }).then(
          () => null,
          (error) => error,
        );
        if (error === null || codeOf(error) === 404) return;
        if (codeOf(error) !== 429 || Date.now() > deadline) throw error;
      }
    }));
  }
}
