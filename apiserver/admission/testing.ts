import type { KubeObject } from "../../api/meta.ts";
import { pods, type ResourceInfo } from "../../api/resources.ts";
import { ApiError } from "../../api/status.ts";
import { defaultFeatures } from "../../api/versions/mod.ts";
import { utf8 } from "../../base/bytes.ts";
import type { ResourceCache } from "../watchcache/resource_cache.ts";
import { createAdmissionChain } from "./admit.ts";
import type { AdmissionAttributes, AdmissionDeps, AdmissionPluginDefinition } from "./plugin.ts";

/** Objects by the name of their resource. Namespaces are not told apart. */
type Stored = Readonly<Record<string, readonly object[]>>;
type Write = Partial<Omit<AdmissionAttributes, "object" | "old">> & { object?: object | null; old?: object | null };

/** Returns a write whose operation follows from its objects. By default it is for the pod `own` in the namespace `n`. */
export function writeOf({ object = null, old = null, ...rest }: Write): AdmissionAttributes {
  const operation = object === null ? "DELETE" : old === null ? "CREATE" : "UPDATE";
  return { operation, info: pods, subresource: "", namespace: "n", name: "own", object, old, ...rest };
}

/** Returns the two phases of a plug-in, for writes by the kubelet of the node `own`. */
export function pluginWith(plugin: AdmissionPluginDefinition, stored: Stored = {}, more: Partial<AdmissionDeps> = {}) {
  function strategy({ resource }: ResourceInfo) {
    const all = (stored[resource] ?? []).map((parsed: KubeObject) => ({ parsed, bytes: utf8(JSON.stringify(parsed)) }));
    const get = (_namespace: string, name: string) => all.find(({ parsed }) => parsed.metadata?.name === name);
    return { cache: { get, list: () => all } as unknown as ResourceCache };
  }
  const authorizer = { decide: () => ({ allowed: false }) };
  const chain = createAdmissionChain(
    [plugin],
    { strategy, authorizer, features: defaultFeatures, ...more } as AdmissionDeps,
  );
  const context = { user: { name: "system:node:own", uid: "", groups: ["system:nodes"] }, dryRun: false, warnings: [] };
  const admit = (write: Write) => chain.admit(writeOf(write), context);
  const review = (write: Write) => chain.review(writeOf(write), context);
  /** Runs both phases, and returns the message of the refusal, or `allowed`. */
  async function outcome(write: Write): Promise<string> {
    try {
      await admit(write);
      await review(write);
      return "allowed";
    } catch (error) {
      if (error instanceof ApiError) return error.message;
      throw error;
    }
  }
  return { admit, review, outcome };
}
