import type { Pod } from "../../../api/gen/types.ts";
import * as kinds from "../../../api/resources.ts";
import { createInformer, type RestClient, type Transport } from "../../../client/mod.ts";
import type { Component, Listener, Platform, Timer } from "../../../platform/mod.ts";
import * as limits from "../limits.ts";
import { excludeAnnotation } from "../names.ts";
import { ContainerLogFollower } from "./follower.ts";
import { type ForwardOptions, type Gunzip, serveFluentdForward } from "./forward_server.ts";
import { openPositions, type Positions } from "./positions.ts";
import { type Output, Shipper } from "./shipper.ts";

export interface CollectorConfig {
  /** The node whose pods the collector reads, or "" for every node. */
  readonly node: string;
  readonly directory: string;
  readonly output: Output;
  /** The forward protocol listener, or null to disable it. */
  readonly forward: ForwardOptions | null;
}

export type CollectorDeps = Pick<Platform, "clock" | "timers" | "random" | "network" | "disk" | "log"> & {
  readonly client: RestClient;
  readonly transport: Transport;
  readonly gunzip: Gunzip;
};

/** Starts a collector that ships container logs and forwarded records to an output. */
export function startCollector(config: CollectorConfig, deps: CollectorDeps): Component {
  const shutdown = new AbortController();
  const shipper = new Shipper(config.output, shutdown.signal, deps);
  const fieldSelector = config.node === "" ? "spec.nodeName!=" : `spec.nodeName=${config.node}`;
  const pods = createInformer<Pod>(deps.client, kinds.pods, { fieldSelector, transform: slimPod }, deps);
  const followers = new Map<string, ContainerLogFollower>();
  let positions: Positions | undefined;
  let listener: Listener | undefined;
  let timer: Timer | undefined;

  function follow(pod: Readonly<Pod>, { known }: Positions): void {
    if (pod.metadata?.annotations?.[excludeAnnotation] === "true") return;
    for (const [key, status] of containersOf(pod)) {
      const begin = () =>
        new ContainerLogFollower(key, { ...deps, shipper, positions: known, stopped: shutdown.signal });
      followers.getOrInsertComputed(key, begin).update({ pod, status });
    }
  }

  function unfollow(pod: Readonly<Pod>): void {
    for (const [key] of containersOf(pod)) followers.get(key)?.end().then(() => followers.delete(key));
  }

  function scheduleSave(kept: Positions): void {
    timer = deps.timers.schedule(limits.savePositionsMs, () => scheduleSave(kept));
    for (const key of kept.known.keys()) if (!followers.has(key)) kept.known.delete(key);
    void kept.save();
  }

  async function start(): Promise<void> {
    const openedPositions = positions = await openPositions(config.directory, deps);
    if (config.forward !== null) listener = await serveFluentdForward(config.forward, { ...deps, shipper });
    pods.subscribe({
      added: (pod) => follow(pod, openedPositions),
      updated(old, pod) {
        if (old.metadata?.uid !== pod.metadata?.uid) unfollow(old);
        follow(pod, openedPositions);
      },
      deleted: unfollow,
    });
    pods.start();
    await pods.synced;
    scheduleSave(openedPositions);
  }

  return {
    ready: start(),
    async stop() {
      pods.stop();
      timer?.cancel();
      await listener?.close();
      // Drain the queue first, because records forwarded without acknowledgement would otherwise be lost.
      const drainTimer = deps.timers.schedule(limits.drainMs, () => shutdown.abort());
      await shipper.idle();
      drainTimer.cancel();
      shutdown.abort();
      await Promise.all(followers.values().map((each) => each.end()));
      await positions?.save();
    },
  };
}

function containersOf({ metadata, status }: Readonly<Pod>) {
  return (status?.containerStatuses ?? []).map((each) => [`${metadata?.uid}/${each.name}`, each] as const);
}

/** Strips a pod to the fields that the collector needs, and merges all container statuses into one list. */
function slimPod({ metadata, spec, status }: Pod): Pod {
  const { managedFields: _managed, annotations, ...kept } = metadata ?? {};
  const { initContainerStatuses = [], containerStatuses = [], ephemeralContainerStatuses = [] } = status ?? {};
  return {
    metadata: { ...kept, annotations: { [excludeAnnotation]: annotations?.[excludeAnnotation] ?? "" } },
    spec: { nodeName: spec?.nodeName ?? "", containers: [] },
    status: { containerStatuses: [...initContainerStatuses, ...containerStatuses, ...ephemeralContainerStatuses] },
  };
}
