import { Mutex, raceTimeout } from "../../platform/async/mod.ts";
import type { Address, Network, Platform, Timer } from "../../platform/mod.ts";
import { Link } from "../link.ts";
import { methods, requestFields } from "../protocol.ts";
import { MemberDialer } from "../routes.ts";
import { etcdLimits } from "./limits.ts";

interface Closable {
  close(): Promise<void>;
}

/**
 * Must be called for each new connection, which may be served once it resolves.
 * @param closed resolves when that connection has ended
 * @throws an error if the member does not respond
 */
export type AdmitClient = (closed: Promise<void>) => Promise<void>;

export interface ListenDeps extends Pick<Platform, "clock" | "timers" | "random" | "log"> {
  readonly network: Pick<Network, "frames">;
}

/**
 * Keeps a listener open only while a member is up. etcd's clients stay with an endpoint for as long as it keeps their
 * connection, and leave it only when that closes. A member that is silent for four seconds counts as down.
 * Most gateways never have a client, so heartbeats are muted while there is none, and a new client waits until the member
 * has responded. A client of a hung member therefore never sees a ready connection, as with a hung etcd.
 * @param member its client address
 * @throws the error of `listen`, if the member is up at the start. Later errors are logged, and it is called again.
 */
export async function listenWhileUp(
  member: Address,
  listen: (admit: AdmitClient) => Promise<Closable>,
  deps: ListenDeps,
): Promise<Closable> {
  const { clock, timers, log } = deps;
  const mutex = new Mutex();
  const firstUp = Promise.withResolvers<void>();
  let listener: Closable | null = null;
  let retry: Timer | null = null;
  let wasUp = false;
  /** Whether the member was lost since the listener opened. Its clients must reconnect even if it is back already. */
  let wasLost = false;
  let state: "starting" | "running" | "closed" = "starting";
  let clients = 0;

  async function admit(closed: Promise<void>): Promise<void> {
    clients++;
    link.setMuted(false);
    void closed.then(() => link.setMuted(--clients === 0));
    const { status } = methods;
    await link.call(status.code, requestFields(status, []), clock.monotonic() + etcdLimits.admissionWaitMs);
  }

  async function follow(): Promise<void> {
    retry?.cancel();
    if (listener !== null && (wasLost || state === "closed")) {
      if (wasLost) log.warn("the gateway's member is down; refusing clients until it is back");
      await listener.close();
      listener = null;
    }
    if (listener !== null || !link.up || state === "closed") return;
    wasLost = false;
    listener = await listen(admit);
  }
  function followOrRetry(): void {
    mutex.run(follow).catch((error) => {
      log.error("the gateway cannot listen", { error: String(error) });
      if (state === "running") retry = timers.schedule(etcdLimits.listenRetryMs, followOrRetry);
    });
  }
  function changed(): void {
    if (link.up === wasUp) return;
    wasUp = link.up;
    if (wasUp) firstUp.resolve();
    else if (state !== "closed") wasLost = true;
    if (state === "running") followOrRetry();
  }
  async function close(): Promise<void> {
    state = "closed";
    link.close();
    await mutex.run(follow);
  }

  const routes = new MemberDialer(deps.network.frames, {});
  const link: Link = new Link({ endpoint: member, clusterId: undefined, deps: { ...deps, routes }, changed });
  link.setMuted(true);
  await raceTimeout(timers, etcdLimits.firstContactWaitMs, firstUp.promise, () => {});
  state = "running";
  await mutex.run(follow).catch(async (error) => {
    await close();
    throw error;
  });
  return { close };
}
