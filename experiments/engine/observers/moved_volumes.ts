/** Notices a ReadWriteOnce volume that a pod uses while another node still holds it, which no real disk allows. */
import type { PersistentVolumeClaim, Pod } from "../../../api/gen/types.ts";
import { isPodReady, isPodTerminal } from "../../../api/pods.ts";
import { persistentVolumeClaims } from "../../../api/resources.ts";
import { claimKeysOf, defaultStorageClass } from "../../../api/volume_binding.ts";
import { keyOf, type RestClient } from "../../../client/mod.ts";
import type { Doubt } from "../../report/doubts.ts";
import type { ClusterView } from "./cluster_view.ts";

export class MovedVolumes {
  /** The keys of the claims that were used on two nodes at once. */
  readonly #keys = new Set<string>();

  /** The pods that name each claim, by its key and their own. */
  readonly #users = new Map<string, Set<string>>();

  constructor({ pods }: ClusterView) {
    const add = (pod: Readonly<Pod>) => {
      for (const key of claimKeysOf(pod)) this.#users.getOrInsert(key, new Set()).add(keyOf(pod));
    };
    pods.list().forEach(add);
    // Pods that shared a volume before the run have taken it nowhere.
    const earlier = new Set(pods.list().map(({ metadata }) => metadata?.uid));
    pods.subscribe({
      added: add,
      updated: (old, pod) => {
        if (!isPodReady(pod) || isPodReady(old) || earlier.has(pod.metadata?.uid)) return;
        const isElsewhere = (other: Readonly<Pod> | undefined) =>
          other?.spec?.nodeName && other.spec.nodeName !== pod.spec?.nodeName && !isPodTerminal(other);
        for (const key of claimKeysOf(pod)) {
          if (this.#users.get(key)?.values().some((each) => isElsewhere(pods.get(each)))) this.#keys.add(key);
        }
      },
    });
  }

  async caveats(client: RestClient): Promise<Doubt[]> {
    const doubts: Doubt[] = [];
    for (const key of this.#keys) {
      const [namespace, name = ""] = key.split("/");
      const claim = await client.get<PersistentVolumeClaim>(persistentVolumeClaims, name, namespace).catch(() => null);
      const { storageClassName, accessModes = [] } = claim?.spec ?? {};
      if (storageClassName !== defaultStorageClass.metadata?.name) continue;
      if (accessModes.some((mode) => mode.endsWith("Many"))) continue;
      const text = `The ReadWriteOnce claim ${key} of the class ${storageClassName} was used on two nodes at once, ` +
        "which a real disk cannot be. The class zonal-disk behaves like one.";
      doubts.push({ code: "volume-followed-pod", text });
    }
    return doubts;
  }
}
