import type { Admission, AdmissionNeeds, AdmissionPlugin, AdmissionPluginDefinition } from "./plugin.ts";
import type { WriteContext } from "../registry/context.ts";

/** The admission chain, which the registry calls for every write. All functions throw ApiError 403, 404 or 422. */
export interface Admitter {
  /** Mutating admission: plug-ins change `write.object`, or refuse the write. */
  admit(write: Admission, context: WriteContext): Promise<void>;
  /** Validating admission, of an object that has passed the kind's own validation. */
  review(write: Admission, context: WriteContext): Promise<void>;
  /** The same for one request that reaches the store and webhooks in a way of its own: as part of a trace. */
  through(way: Pick<AdmissionNeeds, "store" | "postHttps">): Admitter;
}

/** @param definitions in the order in which they are asked */
export function startAdmission(definitions: readonly AdmissionPluginDefinition[], needs: AdmissionNeeds): Admitter {
  const plugins = definitions.map(({ make }) => make(needs));
  const [early, late] = [stepsOf(plugins, "mutate"), stepsOf(plugins, "validate")];
  return {
    admit: (write, context) => ask(early, write, context),
    review: (write, context) => ask(late, write, context),
    through: (way) => startAdmission(definitions, { ...needs, ...way }),
  };
}

type Step = NonNullable<AdmissionPlugin["mutate"]>;

function stepsOf(plugins: readonly AdmissionPlugin[], name: "mutate" | "validate"): Step[] {
  return plugins.flatMap(({ [name]: step }) => step === undefined ? [] : [step]);
}

async function ask(steps: readonly Step[], write: Admission, context: WriteContext): Promise<void> {
  for (const step of steps) {
    const done = step(write, context);
    // Most have nothing to say of most writes, and need no turn of the event loop for that.
    if (done !== undefined) await done;
  }
}
