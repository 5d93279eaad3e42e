import { formatUtcDate, lastUsedLabel } from "../api/legacy_tokens.ts";
import type { KubeObject } from "../api/meta.ts";
import { secrets } from "../api/resources.ts";
import type { Log } from "../platform/mod.ts";
import { loopbackUser } from "./authn/user.ts";
import { modifyWithRetry, type WriteIntent } from "./registry/write.ts";
import type { Strategy } from "./registry/strategy.ts";

type Deps = Parameters<typeof modifyWithRetry>[0] & { readonly log: Log; strategy(info: typeof secrets): Strategy };

/** Sets a token Secret's last-used label once a day. Never rejects, so a read-only store does not block logins. */
export async function recordTokenLastUsed(
  registry: Deps,
  { metadata }: Readonly<KubeObject>,
  now: number,
): Promise<void> {
  const { namespace = "", name = "", uid, labels } = metadata ?? {};
  const today = formatUtcDate(now);
  if (labels?.[lastUsedLabel] === today) return;
  await modifyWithRetry(registry, { user: loopbackUser, dryRun: false, warnings: [] }, {
    strategy: registry.strategy(secrets),
    namespace,
    name,
    next({ object }): WriteIntent {
      if (object?.metadata === undefined || object.metadata.uid !== uid) return { kind: "keep" };
      const metadata = { ...object.metadata, labels: { ...object.metadata.labels, [lastUsedLabel]: today } };
      return { kind: "put", object: { ...object, metadata } };
    },
  }).catch((error) =>
    registry.log.debug("cannot record the use of a token", { namespace, name, error: String(error) })
  );
}
