import { usageError } from "../cluster/system/mod.ts";
import { type ClusterSpec, type Flags, isWorkerOnly, type Parsed, type Sources } from "../cluster/model/mod.ts";
import { requireSpec } from "../cluster/directory/mod.ts";
import { chosenCluster } from "./chosen_cluster.ts";
import { nameFlag } from "./flags.ts";

/**
 * A verb of the CLI: a definition, from which `frame.ts` derives parsing, help and completion, and an action. A verb's
 * file imports its action only when it runs, so that no verb waits for another's code to load.
 */
export interface Verb {
  readonly name: string;
  /** Half a sentence: what it does. */
  readonly summary: string;
  readonly flags: Flags;
  /** Positional arguments, in order. */
  readonly takes: Arguments;
  /** Whole command lines. */
  readonly examples: readonly string[];
  /** The text at the end of the verb's help. */
  readonly notes: string | undefined;
  /** Whether everything after the first argument is passed to another program. */
  readonly passesThrough: boolean;
  run(given: Readonly<Record<string, unknown>>, sources: Sources): Promise<ExitStatus>;
}

/** Verbs under a name of their own: `cluster member add`. */
export interface VerbGroup {
  readonly name: string;
  readonly summary: string;
  readonly verbs: readonly Verb[];
  /** Runs the whole command line where its verbs may do their work. @return its exit code; null: that is here */
  readonly elsewhere?: (args: readonly string[]) => Promise<number | null>;
}

/** Files of images and containers may belong to users that only namespaces of this user have. */
export async function rerunInUserNamespace(args: readonly string[]): Promise<number | null> {
  return (await import("../cluster/host/rootless/mod.ts")).reexecInUserNamespace(args);
}

export interface Argument {
  readonly help: string;
  readonly choices?: readonly string[];
  readonly parse?: (text: string) => unknown;
  readonly optional?: true;
  /** The last one may take all that is left. */
  readonly many?: true;
}
export type Arguments = Readonly<Record<string, Argument>>;

/** An exit code of `errors.ts`, or another program's; nothing: all went well. */
export type ExitStatus = number | void;

type FlagValue<F> = F extends { value: string }
  ? Parsed<F> | (F extends { default: string | number } | { required: true } ? never : undefined)
  : boolean;
type ArgumentValue<A> = A extends { many: true } ? readonly string[]
  : Parsed<A> | (A extends { optional: true } ? undefined : never);

/** The action's parameter: a value for each flag and argument. */
export type Given<F, A> =
  & { readonly [Name in keyof F]: FlagValue<F[Name]> }
  & { readonly [Name in keyof A]: ArgumentValue<A[Name]> };

interface Definition<F, A> {
  readonly name: string;
  readonly summary: string;
  readonly flags?: F;
  readonly takes?: A;
  readonly examples?: readonly string[];
  readonly notes?: string;
  readonly passesThrough?: true;
}

// deno-lint-ignore ban-types -- no flags: no values
type None = {};

export function verb<const F extends Flags = None, const A extends Arguments = None>(
  definition: Definition<F, A> & { run(given: Given<F, A>, sources: Sources): Promise<ExitStatus> },
): Verb {
  return {
    name: definition.name,
    summary: definition.summary,
    flags: definition.flags ?? {},
    takes: definition.takes ?? {},
    examples: definition.examples ?? [],
    notes: definition.notes,
    passesThrough: definition.passesThrough ?? false,
    // The frame has made each value from the flag or argument of its name.
    run: (given, sources) => definition.run(given as Given<F, A>, sources),
  };
}

/** A verb about one cluster that exists: `--name` says which, and the action is handed it. */
export function clusterVerb<const F extends Flags = None, const A extends Arguments = None>(
  definition: Definition<F, A> & {
    /** Also where this machine has joined the cluster as a worker. */
    readonly onWorkers?: true;
    /** It may delete something, so without `--name` it means `default` and no other cluster. */
    readonly destroys?: true;
    run(cluster: ClusterSpec, given: Given<F, A>): Promise<ExitStatus>;
  },
): Verb {
  const { run, flags, onWorkers, destroys, ...rest } = definition;
  return {
    ...verb<None, A>({ ...rest, run: async () => {} }),
    flags: { name: nameFlag, ...flags },
    async run(given, sources) {
      const name = String(given.name);
      const chosen = destroys === true ? name : await chosenCluster(name, sources);
      const cluster = await requireSpec(chosen).catch(async (error) => {
        // The cluster may run on without its directory.
        (await import("../cluster/operations/control/mod.ts")).requireInPlace(chosen);
        throw error;
      });
      if (cluster.joined !== undefined && isWorkerOnly(cluster) && onWorkers !== true) {
        const what = `Cluster "${cluster.name}" lives on ${cluster.joined.server}, and this machine has joined it`;
        throw usageError(what, { hint: `there, ${definition.name} works` });
      }
      return await run(cluster, given as Given<F, A>);
    },
  };
}
