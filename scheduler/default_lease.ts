import type { Lease } from "../api/gen/types.ts";
import { leases } from "../api/resources.ts";
import { createInformer, type Informer } from "../client/mod.ts";
import type { Timer } from "../platform/mod.ts";
import type { SchedulerDeps } from "./types.ts";

export const defaultLease = { namespace: "kube-system", name: "kube-scheduler" } as const;

/**
 * Tells whether another instance of this scheduler holds the Lease `kube-scheduler`. While instances restart in turn,
 * for an upgrade or with other profiles, some elect by that Lease and some by another. Both leaders would assign the
 * same resources, so the leader of the other Lease waits.
 */
export class DefaultLeaseWatch {
  readonly #informer: Informer<Lease>;
  #expiry: Timer | null = null;

  /** @param onChange is called when {@linkcode isHeldByPeer} has changed */
  constructor(isPeer: (identity: string) => boolean, onChange: () => void, deps: SchedulerDeps) {
    const { namespace, name } = defaultLease;
    const options = { namespace, fieldSelector: `metadata.name=${name}` };
    this.#informer = createInformer<Lease>(deps.electionClient ?? deps.client, leases, options, deps);
    const observe = ({ metadata, spec }: Readonly<Lease>) => {
      if (metadata?.name !== name) return;
      const wasHeld = this.isHeldByPeer;
      this.#expiry?.cancel();
      // The duration counts from when this process saw the renewal, because the holder's clock may differ.
      this.#expiry = isPeer(spec?.holderIdentity ?? "")
        ? deps.timers.schedule((spec?.leaseDurationSeconds ?? 0) * 1000, () => observe({ metadata }))
        : null;
      if (this.isHeldByPeer !== wasHeld) onChange();
    };
    // A deleted Lease is left to expire, because its holder leads until its next renewal.
    this.#informer.subscribe({ added: observe, updated: (_, lease) => observe(lease) });
    this.#informer.start();
  }

  get synced(): Promise<void> {
    return this.#informer.synced;
  }

  get isHeldByPeer(): boolean {
    return this.#expiry !== null;
  }

  stop(): void {
    this.#informer.stop();
    this.#expiry?.cancel();
  }
}
