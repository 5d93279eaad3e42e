/** The API's virtual IP, which the leader of `machines` holds. Nothing inside the cluster depends on it. */
import { errorMessage } from "../../../base/errors.ts";
import type { Listener, Platform } from "../../../platform/mod.ts";

export interface VirtualIp {
  /** Adds and announces the address. It expires after this time, even if this process is killed or hangs. */
  hold(lifetimeSeconds: number): Promise<void>;
  release(): Promise<void>;
  /** Forwards connections on the address to this machine's balancer. */
  listen(): Promise<Pick<Listener, "close">>;
}

/** Each renewal announces the address again, which corrects neighbours' stale ARP entries. */
const renewMs = 2_000;
/** This plus `renewMs` must not exceed the Lease duration of the `network` timers. */
const lifetimeSeconds = 5;

/** Holds the address until `leadership` ends. Never rejects. @param report sets the detail that `status` shows */
export async function holdVirtualIp(
  address: VirtualIp,
  leadership: AbortSignal,
  report: (detail: string) => void,
  { timers, log }: Pick<Platform, "timers" | "log">,
): Promise<void> {
  let listener: Pick<Listener, "close"> | undefined;
  while (!leadership.aborted) {
    try {
      await address.hold(lifetimeSeconds);
      listener ??= await address.listen();
      report("holds the virtual IP");
    } catch (error) {
      report(`cannot hold the virtual IP: ${errorMessage(error)}`);
    }
    await timers.sleep(renewMs, leadership).catch(() => {});
  }
  report("");
  await Promise.all([address.release(), listener?.close()])
    .catch((error) => log.warn("cannot release the virtual IP, which will expire", { error: errorMessage(error) }));
}
