import { applyConfig, decodeManagers } from "../../api/apply/mod.ts";
import type { KubeObject } from "../../api/meta.ts";
import { invariant } from "../../base/assert.ts";
import type { Clock } from "../../platform/mod.ts";
import { loopbackUser } from "../authn/user.ts";
import type { ModifyDeps } from "./context.ts";
import { applyTypeFor, setManagers, writerOf } from "./managed_fields.ts";
import type { Strategy } from "./strategy.ts";
import { modifyWithRetry } from "./write.ts";

/** Force-applies a cluster-scoped object's status. @param statusOf returns the fields to set, or null to skip */
export async function applyStatus(
  registry: ModifyDeps & { readonly clock: Clock },
  { strategy, name, manager }: { readonly strategy: Strategy; readonly name: string; readonly manager: string },
  statusOf: (object: KubeObject) => object | null,
): Promise<void> {
  const context = { user: loopbackUser, dryRun: false, warnings: [], manager };
  await modifyWithRetry(registry, context, {
    strategy,
    namespace: "",
    name,
    next: ({ object }) => {
      const status = object === null ? null : statusOf(object);
      if (object === null || status === null) return { kind: "keep" };
      const applied = applyConfig(
        decodeManagers(object.metadata?.managedFields) ?? [],
        { ...object, metadata: { ...object.metadata } },
        { status },
        applyTypeFor(strategy),
        { writer: writerOf(registry, context, strategy, "status"), force: true, ignored: () => false },
      );
      invariant(applied.kind === "applied", "a forced apply has no conflicts");
      setManagers(applied.object, applied.managers);
      return { kind: "put", object: applied.object };
    },
  });
}
