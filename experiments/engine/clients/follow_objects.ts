import type { KubeObject } from "../../../api/meta.ts";
import type { ResourceInfo } from "../../../api/resources.ts";
import type { RestClient } from "../../../client/types.ts";
import type { Timers } from "../../../platform/mod.ts";
import * as limits from "./limits.ts";

interface Followed {
  readonly info: ResourceInfo;
  readonly selection: { readonly namespace?: string; readonly labelSelector: string };
}

/** Lists and watches until `signal` aborts. Unlike an informer it does not back off, which would lengthen an outage. */
export async function followObjects<T extends KubeObject>(
  client: RestClient,
  { info, selection }: Followed,
  onChange: (object: T) => void,
  { timers, signal }: { readonly timers: Timers; readonly signal: AbortSignal },
): Promise<void> {
  while (!signal.aborted) {
    try {
      // A change that was made while the watch was down counts from when the list shows it.
      const { items, metadata: { resourceVersion = "" } } = await client.list<T>(info, selection);
      for (const object of items) onChange(object);
      for await (const change of client.watch<T>(info, { ...selection, resourceVersion, signal })) {
        if (change.type === "ERROR") break;
        if (change.type === "ADDED" || change.type === "MODIFIED") onChange(change.object);
      }
    } catch {
      // The apiserver that served the watch is down.
    }
    await timers.sleep(limits.watchRetryMs, signal).catch(() => {});
  }
}
