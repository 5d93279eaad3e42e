/** Lists the disks of a node's simulated pods in its `status.volumesInUse`, so that a lost node keeps them attached. */
import type { PersistentVolumeClaim, Pod } from "../../api/gen/types.ts";
import { isPodTerminal } from "../../api/pods.ts";
import { nodes, persistentVolumeClaims } from "../../api/resources.ts";
import { claimNameOf, uniqueDiskName } from "../../api/volume_binding.ts";
import { nullIfNotFound, type RestClient } from "../../client/mod.ts";
import { Mutex } from "../../platform/async/mod.ts";

export class SimulatedDisks {
  readonly #client: RestClient;
  readonly #nodeName: string;
  readonly #namesByPod = new Map<string, Set<string>>();
  /** The disks that an earlier kubelet listed, until it is known which pods use them. */
  #inherited: readonly string[] = [];
  /** The UIDs of the pods that were given an inherited disk. */
  readonly #heirs = new Set<string>();
  readonly #mutex = new Mutex();

  constructor(client: RestClient, nodeName: string) {
    this.#client = client;
    this.#nodeName = nodeName;
  }

  /** Keeps the disks of an earlier kubelet listed, because its pods still run and set up no volume again. */
  inherit(listed: readonly string[]): void {
    this.#inherited = listed;
  }

  async use(podUid: string, volumeName: string): Promise<void> {
    this.#namesByPod.getOrInsert(podUid, new Set()).add(uniqueDiskName(volumeName));
    await this.#report();
  }

  /** Takes back the report of a disk that the pod was refused. {@linkcode maintain} makes up for a call that fails. */
  async withdraw(podUid: string, volumeName: string): Promise<void> {
    if (this.#namesByPod.get(podUid)?.delete(uniqueDiskName(volumeName))) await this.#report();
  }

  /** The pod is forgotten only after the report, so that a failed call can be repeated. */
  async release(podUid: string): Promise<void> {
    if (!this.#namesByPod.has(podUid)) return;
    this.#namesByPod.set(podUid, new Set());
    await this.#report();
    this.#namesByPod.delete(podUid);
  }

  /** Gives the inherited disks to the node's pods that claim them, and corrects the Node's list. */
  async maintain(listed: readonly string[], pods: readonly Readonly<Pod>[]): Promise<void> {
    const active = new Map(pods.filter((pod) => !isPodTerminal(pod)).map((pod) => [pod.metadata?.uid ?? "", pod]));
    // A pod may have released its volumes just before it was given an inherited disk.
    for (const uid of this.#heirs) if (!active.has(uid) && this.#heirs.delete(uid)) this.#namesByPod.delete(uid);
    for (const [uid, pod] of this.#inherited.length === 0 ? [] : active) {
      for (const name of await this.#claimedBy(pod)) {
        if (!this.#inherited.includes(name)) continue;
        this.#namesByPod.getOrInsert(uid, new Set()).add(name);
        this.#heirs.add(uid);
      }
    }
    this.#inherited = [];
    if (listed.join() !== this.#inUse().join()) await this.#report();
  }

  async #claimedBy(pod: Readonly<Pod>): Promise<string[]> {
    const names: string[] = [];
    for (const name of (pod.spec?.volumes ?? []).flatMap((volume) => claimNameOf(pod, volume) ?? [])) {
      const claim = await this.#client.get<PersistentVolumeClaim>(persistentVolumeClaims, name, pod.metadata?.namespace)
        .catch(nullIfNotFound);
      if (claim?.spec?.volumeName) names.push(uniqueDiskName(claim.spec.volumeName));
    }
    return names;
  }

  #inUse(): string[] {
    return [...new Set([...this.#inherited, ...this.#namesByPod.values().flatMap((names) => names)])].sort();
  }

  #report(): Promise<void> {
    return this.#mutex.run(async () => {
      const inUse = this.#inUse();
      const status = { volumesInUse: inUse.length === 0 ? null : inUse };
      const target = { name: this.#nodeName, subresource: "status" };
      await this.#client.patch(nodes, target, "merge", { status }).catch(nullIfNotFound);
    });
  }
}
