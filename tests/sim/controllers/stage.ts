import type { Pod } from "../../../api/gen/types.ts";
import type { KubeObject } from "../../../api/meta.ts";
import { pods, type ResourceInfo } from "../../../api/resources.ts";
import { formatTime } from "../../../api/time.ts";
import { isConflict, isNotFound, type RestClient } from "../../../client/mod.ts";
import type { CsiHandlers } from "../../../platform/csi/mod.ts";
import type { Random } from "../../../platform/mod.ts";
import type { Machines } from "./machines.ts";
import { Truth } from "./truth.ts";

/** The tools of a story, in the namespace `default`. The user's own requests meet no faults. */
export interface Stage {
  readonly truth: Truth;
  readonly client: RestClient;
  /** Names of the local volumes whose data exist. */
  readonly directories: ReadonlySet<string>;
  readonly machines: Machines;
  /** The responses to the controllers' GETs that stand in for an extension API server, by path and query. */
  readonly served: Map<string, () => unknown>;
  /** Storage drivers, by the path that they listen at. */
  readonly sockets: Map<string, CsiHandlers>;
  make(info: ResourceInfo, name: string, object?: object): Promise<KubeObject>;
  change(info: ResourceInfo, name: string, patch: object): Promise<unknown>;
  /** Waits until `look` gives `wanted`. Fails the seed when it does not, long after the faults have ended. */
  reach(what: string, look: () => unknown, wanted: unknown): Promise<void>;
  /** The same, and it must still be so when everything has come to rest. */
  end(what: string, look: () => unknown, wanted: unknown): Promise<void>;
  /** Fails the seed unless `holds`. */
  insist(holds: boolean, invariant: string): void;
}

export type Story = (stage: Stage) => Promise<void>;

export const nodeNames = ["n1", "n2", "n3"];

/** Scheduler and kubelets: moves some pods on by one step. Pods that are not restarted succeed. @param inCloud kubelets only */
export async function movePods(
  { truth, client, machines }: Stage,
  random: Random,
  now: number,
  inCloud: boolean,
): Promise<void> {
  for (const pod of truth.list<Pod>(pods)) {
    if (random.int(2) === 0 || (inCloud && !machines.answers(pod.spec?.nodeName ?? ""))) continue;
    const { name = "", namespace = "", uid = "", deletionGracePeriodSeconds: grace } = pod.metadata ?? {};
    const report = (phase: string, ready: string) => {
      const conditions = [{ type: "Ready", status: ready, lastTransitionTime: formatTime(now) }];
      const status = { phase, conditions, podIP: `127.9.${random.int(256)}.${random.int(256)}` };
      return client.patch(pods, { name, namespace, subresource: "status" }, "merge", { metadata: { uid }, status });
    };
    try {
      if (grace !== undefined) {
        if (grace > 0) await client.delete(pods, name, namespace, { gracePeriodSeconds: 0, preconditions: { uid } });
      } else if (pod.spec?.nodeName === undefined) {
        const terms = pod.spec?.affinity?.nodeAffinity?.requiredDuringSchedulingIgnoredDuringExecution;
        const node = terms?.nodeSelectorTerms[0]?.matchFields?.[0]?.values?.[0] ??
          nodeNames[random.int(nodeNames.length)];
        await client.bind(namespace, name, uid, node ?? "");
      } else if (pod.status?.phase === "Pending") await report("Running", "True");
      else if (pod.status?.phase === "Running" && pod.spec.restartPolicy === "Never") {
        await report("Succeeded", "False");
      }
    } catch (error) {
      if (!isNotFound(error) && !isConflict(error)) throw error;
    }
  }
}
