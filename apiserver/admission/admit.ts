import type { AdmissionAttributes, AdmissionDeps, AdmissionPlugin, AdmissionPluginDefinition } from "./plugin.ts";
import type { WriteContext } from "../registry/context.ts";

/** The admission chain, which the registry calls for every write. All functions throw ApiError 403, 404 or 422. */
export interface AdmissionChain {
  /** Whether NamespaceLifecycle is enabled. If so, the store rejects a create whose namespace no longer exists. */
  readonly requiresNamespace: boolean;
  /** Runs mutating admission: plug-ins change `write.object` or reject the write. */
  admit(write: AdmissionAttributes, context: WriteContext): Promise<void>;
  /** Runs validating admission on an object that has passed its kind's validation. */
  review(write: AdmissionAttributes, context: WriteContext): Promise<void>;
  /**
   * Runs both phases on a request whose object is not stored, such as a Binding or the options of an exec. Only the
   * plug-ins that set `seesUnstored` take part.
   */
  admitUnstored(request: AdmissionAttributes, context: WriteContext): Promise<void>;
  /** Returns a copy of this chain that uses the given store and webhook client, for a traced request. */
  through(overrides: Pick<AdmissionDeps, "store" | "postHttps">): AdmissionChain;
}

/** Builds the admission chain. Plug-ins run in the order of `definitions`. */
export function createAdmissionChain(
  definitions: readonly AdmissionPluginDefinition[],
  needs: AdmissionDeps,
): AdmissionChain {
  const plugins = definitions.map(({ make }) => make(needs));
  const early = stepsOf(plugins, "mutate");
  const late = stepsOf(plugins, "validate");
  const generic = plugins.filter(({ seesUnstored }) => seesUnstored);
  const unstored = [...stepsOf(generic, "mutate"), ...stepsOf(generic, "validate")];
  return {
    requiresNamespace: definitions.some(({ name }) => name === "NamespaceLifecycle"),
    admit: (write, context) => runSteps(early, write, context),
    review: (write, context) => runSteps(late, write, context),
    admitUnstored: (request, context) => runSteps(unstored, request, context),
    through: (overrides) => createAdmissionChain(definitions, { ...needs, ...overrides }),
  };
}

type Step = NonNullable<AdmissionPlugin["mutate"]>;

function stepsOf(plugins: readonly AdmissionPlugin[], name: "mutate" | "validate"): Step[] {
  return plugins.flatMap(({ [name]: step }) => step === undefined ? [] : [step]);
}

async function runSteps(steps: readonly Step[], write: AdmissionAttributes, context: WriteContext): Promise<void> {
  for (const step of steps) {
    const result = step(write, context);
    // Most steps return synchronously; awaiting only promises saves a microtask for each.
    if (result !== undefined) await result;
  }
}
