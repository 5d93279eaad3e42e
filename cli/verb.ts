import { hostPlatform, requireLinux, usageError } from "../cluster/system/mod.ts";
import {
  type ClusterSpec,
  type Flags,
  type FlagSources,
  isWorkerOnly,
  type ParsedValue,
} from "../cluster/model/mod.ts";
import { dataDirectory, ownArguments, requireSpec, withUnfinishedRecord } from "../cluster/directory/mod.ts";
import { chosenCluster } from "./chosen_cluster.ts";
import { nameFlag, path } from "./flags.ts";

/** A subcommand, from which `frame.ts` derives parsing, help and completion. Its code loads lazily, for fast startup. */
export interface Verb {
  readonly name: string;
  readonly summary: string;
  readonly flags: Flags;
  /** The headings of the verb's help, each with the names of its flags. Flags without a heading come last. */
  readonly flagGroups: Readonly<Record<string, readonly string[]>>;
  /** Positional arguments, in order. */
  readonly takes: Arguments;
  readonly examples: readonly string[];
  /** The text at the end of the verb's help. */
  readonly notes: string | undefined;
  /** Whether everything after the first argument is passed to another program. */
  readonly passesThrough: boolean;
  readonly reports?: ReportPlaces | undefined;
  run(given: Readonly<Record<string, unknown>>, sources: FlagSources): Promise<ExitStatus>;
}

/** A verb with this field writes reports into `--out` and these places. Earlier ones are emptied before it starts. */
export interface ReportPlaces {
  /** The flags that name one file each. */
  readonly files?: readonly string[];
  readonly defaultDirectory?: string;
  /** An argument with which the verb writes no report. */
  readonly except?: string;
}

/** A group of subcommands, such as `member` in `cluster member add`. */
export interface VerbGroup {
  readonly name: string;
  readonly summary: string;
  readonly verbs: readonly Verb[];
  /** Re-executes the command in another context if needed. @return its exit code, or null to run it in this process */
  readonly elsewhere?: (args: readonly string[]) => Promise<number | null>;
}

/** Re-executes the command in a user namespace, because image and container files may be owned by subordinate UIDs. */
export async function rerunInUserNamespace(args: readonly string[]): Promise<number | null> {
  requireLinux("Working with images and containers");
  return (await import("../cluster/host/rootless/mod.ts")).reexecInUserNamespace(args);
}

export interface Argument {
  readonly help: string;
  readonly choices?: readonly string[];
  /** The words that completion offers, if others are accepted too. */
  readonly suggests?: readonly string[];
  readonly parse?: (text: string) => unknown;
  readonly optional?: true;
  /** Collects all remaining arguments. Only the last argument may set it. */
  readonly many?: true;
}
export type Arguments = Readonly<Record<string, Argument>>;

/** An exit code from `errors.ts` or from a subprocess. Returning nothing means success. */
export type ExitStatus = number | void;

type FlagValue<F> = F extends { value: string }
  ? ParsedValue<F> | (F extends { default: string | number } | { required: true } ? never : undefined)
  : boolean;
type ArgumentValue<A> = A extends { many: true } ? readonly string[]
  : ParsedValue<A> | (A extends { optional: true } ? undefined : never);

export type ParsedInput<F, A> =
  & { readonly [Name in keyof F]: FlagValue<F[Name]> }
  & { readonly [Name in keyof A]: ArgumentValue<A[Name]> };

interface Definition<F, A> {
  readonly name: string;
  readonly summary: string;
  readonly flags?: F;
  readonly flagGroups?: Readonly<Record<string, readonly (keyof NoInfer<F> & string)[]>>;
  readonly takes?: A;
  readonly examples?: readonly string[];
  readonly notes?: string;
  readonly passesThrough?: true;
  readonly reports?: ReportPlaces;
}

// deno-lint-ignore ban-types -- no flags: no values
type None = {};

export function defineVerb<const F extends Flags = None, const A extends Arguments = None>(
  definition: Definition<F, A> & { run(given: ParsedInput<F, A>, sources: FlagSources): Promise<ExitStatus> },
): Verb {
  return {
    name: definition.name,
    summary: definition.summary,
    flags: definition.flags ?? {},
    flagGroups: definition.flagGroups ?? {},
    takes: definition.takes ?? {},
    examples: definition.examples ?? [],
    notes: definition.notes,
    passesThrough: definition.passesThrough ?? false,
    reports: definition.reports,
    // The cast is safe, because `frame.ts` parsed each value with its flag's or argument's definition.
    run: (given, sources) => definition.run(given as ParsedInput<F, A>, sources),
  };
}

/** Defines a verb that acts on an existing cluster, which `--name` selects. */
export function defineClusterVerb<const F extends Flags = None, const A extends Arguments = None>(
  definition: Definition<F, A> & {
    /** Allows the verb on a machine that joined the cluster as a worker. */
    readonly onWorkers?: true;
    /** Marks a destructive verb. Without `--name`, it applies only to `default` and never guesses a cluster. */
    readonly destroys?: true;
    /**
     * The whole name of a verb that changes a running cluster in several steps, by which `status` reports it after an
     * interruption. Repeating it finishes it, unless it adds something each time.
     */
    readonly recordedAs?: string | ((given: ParsedInput<F, A>) => string);
    readonly addsEachTime?: true | ((given: ParsedInput<F, A>) => boolean);
    run(cluster: ClusterSpec, given: ParsedInput<F, A>): Promise<ExitStatus>;
  },
): Verb {
  const { run, flags, flagGroups = {}, onWorkers, destroys, recordedAs, addsEachTime, ...rest } = definition;
  return {
    ...defineVerb<None, A>({ ...rest, run: async () => {} }),
    flags: { name: nameFlag, ...flags },
    flagGroups,
    async run(given, sources) {
      const name = String(given.name);
      const chosen = destroys === true ? name : await chosenCluster(name, sources);
      const cluster = await requireSpec(chosen).catch(async (error) => {
        // Give a more specific error if the cluster is still running but its directory is gone.
        (await import("../cluster/operations/control/mod.ts")).requireDirectoryInPlace(chosen);
        throw error;
      });
      if (cluster.joined !== undefined && isWorkerOnly(cluster) && onWorkers !== true) {
        const what = `Cluster "${cluster.name}" lives on ${cluster.joined.server}, and this machine has joined it`;
        throw usageError(what, { hint: `there, ${definition.name} works` });
      }
      const change = () => run(cluster, given as ParsedInput<F, A>);
      if (recordedAs === undefined) return await change();
      const isCumulative = addsEachTime === true || addsEachTime?.(given as ParsedInput<F, A>);
      const files = Object.entries(rest.takes ?? {}).filter(([, { parse }]) => parse === path)
        .map(([argument]) => String(given[argument]));
      const repetition = isCumulative ? null : ownArguments(cluster.name, files);
      const verb = typeof recordedAs === "string" ? recordedAs : recordedAs(given as ParsedInput<F, A>);
      const site = { directory: dataDirectory(cluster.name), disk: hostPlatform.disk };
      return await withUnfinishedRecord(site, { verb, repetition }, change);
    },
  };
}
