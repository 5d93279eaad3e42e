/** A scheduler whose behaviour is known, by which a report's figures are judged. It takes the nodes in turn. */
import type { Node, Pod } from "../../api/gen/types.ts";
import { nodes, pods } from "../../api/resources.ts";
import { createInformer, type RestClient } from "../../client/mod.ts";
import type { Platform } from "../../platform/mod.ts";

export interface Behaviour {
  /** Each pod waits this long, without holding up the others. */
  readonly delayMs?: number;
  /** One pod in `every` waits `ms` longer. */
  readonly pause?: { readonly ms: number; readonly every: number };
  /** It sends at most this many bindings a second. */
  readonly capacity?: number;
  /** With this, it lists the pods at this interval in place of watching them. */
  readonly listMs?: number;
  /** It reads only the pods of this namespace. */
  readonly namespace?: string;
  /** It binds every pod to the node of this name. */
  readonly node?: string;
  /** The thread sleeps this long for each pod, which is more exact than a timer, and holds up the others. */
  readonly blockMs?: number;
}

export interface KnownSchedulerDeps {
  readonly client: RestClient;
  readonly platform: Platform;
  readonly block?: (ms: number) => void;
  /** Receives the monotonic times at which it got a pod and sent its binding. */
  readonly onBinding?: (name: string, times: { readonly seenMs: number; readonly sentMs: number }) => void;
}

export function startKnownScheduler(behaviour: Behaviour, deps: KnownSchedulerDeps): Disposable {
  const { delayMs = 0, pause, capacity = Infinity, listMs, blockMs = 0 } = behaviour;
  const { client, platform, platform: { clock, timers } } = deps;
  const stop = new AbortController();
  const knownNodes = createInformer<Node>(client, nodes, {}, platform);
  const unbound = { fieldSelector: "spec.nodeName=", ...behaviour.namespace && { namespace: behaviour.namespace } };
  const watched = createInformer<Pod>(client, pods, { ...unbound, gatherMs: 0 }, platform);
  const seen = new Set<string>();
  let nextSlotMs = -Infinity;

  async function schedule({ metadata: { name = "", namespace = "", uid = "" } = {} }: Readonly<Pod>): Promise<void> {
    if (seen.has(uid)) return;
    const number = seen.add(uid).size;
    const seenMs = clock.monotonic();
    if (blockMs > 0) deps.block?.(blockMs);
    const slotMs = Math.max(seenMs, nextSlotMs);
    nextSlotMs = slotMs + 1_000 / capacity;
    const waitMs = slotMs - seenMs + delayMs + (pause !== undefined && number % pause.every === 0 ? pause.ms : 0);
    if (waitMs > 0) await timers.sleep(waitMs, stop.signal);
    // The first pod of a run may be seen before the first node.
    while (knownNodes.list().length === 0) await timers.sleep(10, stop.signal);
    const candidates = knownNodes.list();
    deps.onBinding?.(name, { seenMs, sentMs: clock.monotonic() });
    await client.bind(
      namespace,
      name,
      uid,
      behaviour.node ?? candidates[number % candidates.length]?.metadata?.name ?? "",
    );
  }

  function inBackground(work: Promise<void>): void {
    work.catch((error) =>
      stop.signal.aborted || platform.log.error("The known scheduler failed", { error: String(error) })
    );
  }

  async function keepListing(everyMs: number): Promise<void> {
    while (true) {
      for (const pod of (await client.list<Pod>(pods, unbound)).items) inBackground(schedule(pod));
      await timers.sleep(everyMs, stop.signal);
    }
  }

  knownNodes.start();
  watched.subscribe({ added: (pod) => inBackground(schedule(pod)) });
  if (listMs === undefined) watched.start();
  else inBackground(keepListing(listMs));
  return {
    [Symbol.dispose]() {
      stop.abort();
      knownNodes.stop();
      watched.stop();
    },
  };
}
