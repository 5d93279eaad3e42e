import type { AdmissionAttributes, AdmissionDeps, AdmissionPlugin, AdmissionPluginDefinition } from "./plugin.ts";
import type { WriteContext } from "../registry/context.ts";
import { Reinvocation } from "./reinvocation.ts";

/** The admission chain, which the registry calls for every write. All functions throw ApiError 403, 404 or 422. */
export interface AdmissionChain {
  /** Whether NamespaceLifecycle is enabled. If so, the store rejects a create whose namespace no longer exists. */
  readonly requiresNamespace: boolean;
  /**
   * Runs mutating admission: plug-ins change `write.object` or reject the write. Resolves to whether a policy or a
   * webhook changed it.
   */
  admit(write: AdmissionAttributes, context: WriteContext): Promise<boolean>;
  /** Runs validating admission on an object that has passed its kind's validation. */
  review(write: AdmissionAttributes, context: WriteContext): Promise<void>;
  /**
   * The chain for a request whose object is not stored, such as a Binding or the options of an exec. Only the plug-ins
   * that set `seesUnstored` take part.
   */
  readonly unstored: Pick<AdmissionChain, "admit" | "review">;
  /** Returns a copy of this chain that uses the given store and webhook client, for a traced request. */
  through(overrides: Pick<AdmissionDeps, "store" | "postHttps">): AdmissionChain;
}

/** Builds the admission chain. Plug-ins run in the order of `definitions`. */
export function createAdmissionChain(
  definitions: readonly AdmissionPluginDefinition[],
  needs: AdmissionDeps,
): AdmissionChain {
  const plugins = definitions.map(({ make }) => make(needs));
  return {
    requiresNamespace: definitions.some(({ name }) => name === "NamespaceLifecycle"),
    ...phasesOf(plugins),
    unstored: phasesOf(plugins.filter(({ seesUnstored }) => seesUnstored)),
    through: (overrides) => createAdmissionChain(definitions, { ...needs, ...overrides }),
  };
}

/** Most steps return synchronously, so the loops await only promises, which saves a microtask for each step. */
function phasesOf(plugins: readonly AdmissionPlugin[]): Pick<AdmissionChain, "admit" | "review"> {
  const mutating = plugins.flatMap(({ mutate }) => mutate ?? []);
  const concluding = plugins.flatMap(({ conclude }) => conclude ?? []);
  const validating = plugins.flatMap(({ validate }) => validate ?? []);
  return {
    async admit(write, context) {
      const reinvocation = new Reinvocation();
      for (;;) {
        for (const step of mutating) {
          const result = step(write, context, reinvocation);
          if (result !== undefined) await result;
        }
        if (!reinvocation.isNeeded || reinvocation.isSecondRound) break;
        reinvocation.isSecondRound = true;
      }
      for (const step of concluding) {
        const result = step(write, context);
        if (result !== undefined) await result;
      }
      return reinvocation.isNeeded;
    },
    async review(write, context) {
      for (const step of validating) {
        const result = step(write, context);
        if (result !== undefined) await result;
      }
    },
  };
}
