/** Reads an experiment file and everything that it names, so that a mistake is reported before anything starts. */
import { dirname } from "node:path";
import { must } from "../../../base/assert.ts";
import { omitUndefined } from "../../../base/objects.ts";
import { parseIntegerBetween, ValueError } from "../../../base/values/mod.ts";
import {
  ConfigBuilder,
  configErrorOf,
  DocumentError,
  type DocumentNode,
  ignoreField,
  readDocuments,
  readSauropodConfig,
} from "../../../cluster/compat/config/mod.ts";
import type { ManifestSource } from "../../../cluster/model/mod.ts";
import { checkRequest, readManifests, type UpRequest } from "../../../cluster/operations/lifecycle/mod.ts";
import {
  configurableFlags,
  defaultValues,
  parseWholeNumber,
  resolveVersionSettings,
} from "../../../cluster/options/mod.ts";
import { resolveConfiguration, upRequestOf } from "../../../cluster/request/mod.ts";
import { maxSimWorkers } from "../../../cluster/sim/limits.ts";
import { CliError, toAbsolutePath } from "../../../cluster/system/mod.ts";
import {
  type RestoredCluster,
  restoredCluster,
  standInDefinitionsIn,
} from "../../input/completion/restored_cluster.ts";
import { missingPodsOf, readCluster, readObjects, requireChartForValues } from "../../input/mod.ts";
import type { Input, ManifestOptions } from "../../input/types.ts";
import { type DoubtCode, parseDoubtCode } from "../../report/doubts.ts";
import * as limits from "../limits.ts";
import { chaosMeshAdvice, isChaosMesh } from "./chaos_mesh.ts";
import { readFinders } from "./commands.ts";
import {
  containerFields,
  expectFields,
  experimentFormat,
  type FieldValues,
  readFields,
  subjectFields,
} from "./fields.ts";
import { readKubernetesFlags } from "./kubernetes_flags.ts";
import { takeManifestOptions } from "./manifest_options.ts";
import { withFiles } from "./named_files.ts";
import { readPlaces } from "./places.ts";
import { plainValueOf } from "./plain_value.ts";
import { redactedExperiment, requireRestoredValues } from "./redact.ts";
import { readSteps } from "./steps.ts";
import { checksRegisters, readTraffic } from "./traffic.ts";
import type { ClusterDescription, Experiment, Step, Traffic, UserCommand, Variant } from "./types.ts";
import { expandVary, type VariedDocument } from "./vary.ts";

/** The flags of `up` that describe the cluster, and not the command. The simulator takes more workers than `up`. */
export const clusterFields = Object.fromEntries(
  Object.entries({ ...configurableFlags, workers: { ...configurableFlags.workers, max: maxSimWorkers } })
    .filter(([name]) => name !== "output" && name !== "retain"),
);

/** The fields of `cluster` that describe its nodes. */
const nodeFields = ["workers", "hollowNodes", "nodes", "zones", "nodeCpus", "nodeMemory", "nodePods", "nodeResources"];

/**
 * @param file the file's name, against which its paths are resolved
 * @param flags the command's options for the manifests, which win over the file's
 * @throws CliError listing each problem with its line
 */
export async function readExperiment(source: string, file: string, flags: ManifestOptions = {}): Promise<Experiment> {
  requireRestoredValues(source, file);
  const reader = new FileReader(file, flags);
  const tree = reader.document(source);
  const documents = tree === undefined ? [] : expandVary(reader.builder, tree);
  const variants: Variant[] = [];
  for (const document of documents) if (reader.isSound) variants.push(await reader.variant(document));
  const { seed, repeat, accept } = reader;
  if (tree !== undefined && variants.length * repeat > limits.maxRuns) {
    reader.builder.refuse(tree, `${variants.length} variants, ${repeat} times each, exceed ${limits.maxRuns} runs`);
  }
  if (!reader.isSound) throw experimentError(file, reader.builder.problems);
  const redacted = redactedExperiment(source);
  return {
    file,
    source: redacted,
    seed,
    repeat,
    ...accept.length > 0 && { accept },
    variants: redacted === source ? variants : renamed(variants, redacted),
  };
}

/** Gives variants and commands the names that they have in the redacted text, because reports show those names. */
function renamed(variants: readonly Variant[], redacted: string): Variant[] {
  const builder = new ConfigBuilder(clusterFields);
  const documents = readDocuments(redacted).flatMap((tree) => expandVary(builder, tree));
  // Two values of `cluster.set` that differ only in a password are equal after redaction, and then name no variant.
  const areDistinct = new Set(documents.map(({ name }) => name)).size === variants.length;
  return variants.map((variant, i) => {
    const { name = "", tree } = documents.length === variants.length && documents[i] || {};
    function renamedSteps(field: "setup" | "steps"): Step[] {
      const stepsTree = tree?.kind === "mapping" ? tree.entries.get(field) : undefined;
      const round = stepsTree === undefined ? [] : readSteps(builder, stepsTree);
      return (variant[field] ?? []).map((step, number) => {
        if (step.kind !== "run" && step.kind !== "exec") return step;
        // An alias can put a redacted value where it is invalid, and then the step is missing from the redacted round.
        const twin = round[number % round.length];
        return { ...step, text: twin?.kind === step.kind && twin.line === step.line ? twin.text : step.kind };
      });
    }
    return {
      ...variant,
      name: areDistinct ? name : `variant ${i + 1}`,
      ...variant.setup && { setup: renamedSteps("setup") },
      steps: renamedSteps("steps"),
    };
  });
}

/** Returns the cluster that `up` creates without flags. */
export async function defaultCluster(): Promise<ClusterDescription> {
  return must(
    await new FileReader("").cluster({ kind: "scalar", text: "", line: 1, path: "cluster" }),
    "sound defaults",
  );
}

export function experimentError(file: string, problems: readonly string[]): CliError {
  return configErrorOf(file, { problems }, "docs/experiments.md");
}

function withSubject(
  cluster: ClusterDescription,
  { kind, bug, losesPageCache }: FieldValues<typeof subjectFields>,
): ClusterDescription {
  const withoutApi = { storeOnly: true, workers: 0, hollowNodes: 0, runtime: "hollow" } as const;
  const request = { ...cluster.request, bug, losesPageCache, ...(kind === "store" || kind === "etcd") && withoutApi };
  return { ...cluster, subject: kind, request };
}

function withAbsoluteDirectory<T extends UserCommand>(command: T): T {
  return command.kind === "run" ? { ...command, directory: toAbsolutePath(command.directory) } : command;
}

class FileReader {
  readonly builder: ConfigBuilder;
  seed = 1;
  repeat = 1;
  accept: DoubtCode[] = [];
  readonly #file: string;
  readonly #flags: ManifestOptions;
  /** Variants share most of their manifests. */
  readonly #manifests = new Map<string, Promise<Input>>();
  readonly #dumps = new Map<string, Promise<RestoredCluster>>();

  constructor(file: string, flags: ManifestOptions = {}) {
    this.#file = file;
    this.#flags = flags;
    this.builder = this.#newBuilder();
  }

  get isSound(): boolean {
    return this.builder.problems.length === 0;
  }

  document(source: string): DocumentNode | undefined {
    const { builder } = this;
    const header = `apiVersion: ${experimentFormat.apiVersion} and kind: ${experimentFormat.kind}`;
    try {
      const documents = readDocuments(source);
      const [tree, second] = documents;
      for (const each of documents) {
        const object = plainValueOf(each);
        if (isChaosMesh(object)) builder.refuse(each, chaosMeshAdvice(object));
      }
      if (tree === undefined) builder.problems.push(`it is empty: begin with ${header}`);
      else if (Object.entries(experimentFormat).some(([name, value]) => builder.textOf(tree, name) !== value)) {
        builder.refuse(tree, `an experiment begins with ${header}`);
      } else if (second !== undefined) builder.refuse(second, "one file is one experiment");
      return this.isSound ? tree : undefined;
    } catch (error) {
      if (!(error instanceof DocumentError)) throw error;
      return void builder.problems.push(error.message);
    }
  }

  async variant({ name, tree }: VariedDocument): Promise<Variant> {
    const { builder } = this;
    const empty: DocumentNode = { kind: "scalar", text: "", line: tree.line, path: "" };
    let clusterTree: DocumentNode | undefined;
    let containersTree: DocumentNode | undefined;
    let expectTree: DocumentNode | undefined;
    let traffic: Traffic[] = [];
    let setup: Step[] = [];
    let steps: Step[] = [];
    let subjectTree: DocumentNode | undefined;
    let rounds = 1;
    let finders = new Map<string, UserCommand>();
    builder.fields(tree, {
      apiVersion: ignoreField,
      kind: ignoreField,
      metadata: ignoreField,
      vary: ignoreField,
      cluster: (each) => clusterTree = each,
      subject: (each) => subjectTree = each,
      rounds: (each) => rounds = builder.value(each, (text) => parseIntegerBetween(text, 1, limits.maxRounds)) ?? 1,
      containers: (each) => containersTree = each,
      expect: (each) => expectTree = each,
      traffic: (each) => traffic = readTraffic(builder, each),
      setup: (each) => {
        setup = readSteps(builder, each);
        if (setup.some(({ kind }) => kind === "nemesis")) builder.refuse(each, "a nemesis belongs in steps");
      },
      steps: (each) => steps = readSteps(builder, each),
      targets: (each) => finders = readFinders(builder, each),
      accept: (each) => this.accept = builder.items(each).flatMap((item) => builder.value(item, parseDoubtCode) ?? []),
      seed: (each) => this.seed = builder.value(each, parseWholeNumber) ?? 1,
      repeat: (each) => this.repeat = builder.value(each, (text) => parseIntegerBetween(text, 1, limits.maxRuns)) ?? 1,
    });
    if (this.isSound && steps.length === 0) builder.refuse(tree, "needs steps, such as { kill: worker-2, for: 1m }");
    const { start = 0, stop = 0 } = readFields(builder, containersTree ?? empty, containerFields) ?? {};
    const expect = omitUndefined({ ...readFields(builder, expectTree ?? empty, expectFields) });
    if (this.isSound && traffic.length === 0 && Object.keys(expect).length > 0) {
      builder.refuse(expectTree ?? tree, "there is no traffic to judge");
    }
    if (this.isSound && expect.lost !== undefined && !traffic.some(({ kind }) => kind === "pod")) {
      builder.refuse(expectTree ?? tree, "lost needs traffic with pod, whose client reads its writes back");
    }
    const hasRegisters = traffic.some(checksRegisters);
    if (this.isSound && expect.linearizable !== undefined && !hasRegisters) {
      builder.refuse(expectTree ?? tree, "linearizable needs traffic with pod and check: registers");
    }
    const withContents = await Promise.all(
      traffic.map((each) => this.#at(each.line, each.name, () => withFiles(each))),
    );
    const subject = subjectTree && readFields(builder, subjectTree, subjectFields);
    const appliedPaths = [...setup, ...steps].flatMap((step) => step.kind === "apply" ? step.path : []);
    const cluster = (clusterTree ?? subjectTree) === undefined
      ? null
      : await this.cluster(clusterTree ?? empty, appliedPaths);
    const { namespace, values, set, recursive } = this.#flags;
    if (clusterTree === undefined && (namespace || values?.length || set?.length || recursive)) {
      builder.refuse(tree, "--namespace, --values, --set and -R need a file with the field cluster");
    }
    const round = await Promise.all(steps.map((step) => this.#withObjects(step, cluster)));
    return {
      name,
      cluster: cluster !== null && subject !== undefined ? withSubject(cluster, subject) : cluster,
      containers: { startMs: start, stopMs: stop },
      traffic: withContents.filter((each) => each !== undefined),
      ...finders.size > 0 &&
        { finders: new Map([...finders].map(([name, each]) => [name, withAbsoluteDirectory(each)])) },
      ...setup.length > 0 && { setup: await Promise.all(setup.map((step) => this.#withObjects(step, cluster))) },
      steps: Array.from({ length: rounds }, () => round).flat(),
      expect: { ...expect, ...hasRegisters && { linearizable: 0 } },
    };
  }

  #newBuilder(): ConfigBuilder {
    const builder = new ConfigBuilder(clusterFields);
    builder.directory = dirname(this.#file) === "." ? "" : dirname(this.#file);
    return builder;
  }

  async #withObjects(step: Step, cluster: ClusterDescription | null): Promise<Step> {
    if (step.kind === "run") return withAbsoluteDirectory(step);
    if (step.kind !== "apply") return step;
    const sources = [{ path: step.path }];
    // In a cluster that exists, a file may hold only the fields that it changes, which are not valid by themselves.
    const read = async () =>
      cluster === null
        ? { objects: await readManifests(sources) }
        : await this.#readObjects(sources, cluster.request, cluster.manifestOptions);
    return { ...step, ...await this.#at(step.line, "apply", read) };
  }

  #readObjects(
    sources: readonly ManifestSource[],
    request: UpRequest | undefined,
    options: ManifestOptions = {},
  ): Promise<Input> {
    const version = request === undefined ? {} : resolveVersionSettings(request);
    return this.#manifests.getOrInsertComputed(
      JSON.stringify([sources, version, options]),
      () => readObjects(sources, version, options),
    );
  }

  /** @param appliedPaths the paths of the `apply` steps, for which the values may be meant too */
  async cluster(given: DocumentNode, appliedPaths: readonly string[] = []): Promise<ClusterDescription | null> {
    const builder = this.#newBuilder();
    const entries = new Map(given.kind === "mapping" ? given.entries : []);
    const fromTree = entries.get("from");
    entries.delete("from");
    const placeTree = entries.get("place");
    entries.delete("place");
    const places = placeTree && readPlaces(builder, placeTree);
    const flagsTree = entries.get("kubernetesFlags");
    entries.delete("kubernetesFlags");
    const kubernetesFlags = flagsTree && readKubernetesFlags(builder, flagsTree);
    const manifestOptions = takeManifestOptions(builder, entries, this.#flags);
    const tree = given.kind === "mapping" ? { ...given, entries } : given;
    const from = fromTree && builder.value(fromTree, (text) => builder.pathOf(text));
    readSauropodConfig(builder, tree, clusterFields);
    for (const name of from === undefined ? [] : nodeFields.filter((each) => entries.has(each))) {
      builder.refuse(tree, `from gives the nodes: leave out ${name}`);
    }
    this.builder.problems.push(...builder.problems);
    if (builder.problems.length > 0) return null;
    const configuration = builder.finish();
    const described = await this.#at(tree.line, "cluster", async () => {
      const flags = { given: defaultValues(configurableFlags), sources: new Map() };
      const resolved = resolveConfiguration(flags, { file: this.#file, configuration }, () => {});
      const request = await upRequestOf(resolved, () => {});
      await checkRequest(request, maxSimWorkers);
      return { request, waitMs: Number(resolved.values.wait) };
    });
    const input = await this.#at(
      (entries.get("manifests") ?? tree).line,
      "cluster.manifests",
      async () => {
        const paths = builder.manifests.flatMap((each) => "path" in each ? each.path : []);
        await requireChartForValues([...paths, ...appliedPaths], manifestOptions);
        return await this.#readObjects(builder.manifests, described?.request, manifestOptions);
      },
    );
    const dump = from === undefined
      ? undefined
      : await this.#at((fromTree ?? tree).line, "cluster.from", () =>
        this.#readDump(from, input?.objects ?? [], manifestOptions.recursive));
    if (described === undefined) return null;
    const lists = (["nodes", "ports", "images"] as const).filter((name) => configuration[name].length > 0);
    const { request, waitMs } = described;
    return {
      line: tree.line,
      subject: "cluster",
      request: dump === undefined
        ? request
        : { ...request, workers: dump.nodes.length, workerNames: dump.workerNames, nodes: dump.nodes },
      given: [...configuration.values.keys(), ...lists],
      waitMs,
      images: builder.images,
      objects: input?.objects ?? [],
      manifestOptions,
      ...from !== undefined && { from, missingPods: missingPodsOf(dump ?? {}) },
      ...kubernetesFlags !== undefined && { kubernetesFlags },
      ...places !== undefined && { places },
      restored: dump?.objects ?? [],
      assumptions: [...dump?.assumptions ?? [], ...input?.assumptions ?? []],
    };
  }

  #readDump(file: string, manifests: RestoredCluster["objects"], recursive = false): Promise<RestoredCluster> {
    const definitions = standInDefinitionsIn(manifests);
    return this.#dumps.getOrInsertComputed(JSON.stringify([recursive, file, definitions]), async () => {
      const restored = restoredCluster(await readCluster({ file }, { recursive }), definitions);
      if (restored.nodes.length === 0) throw new ValueError(`${file} has no Node; kubectl get nodes,... prints them`);
      return restored;
    });
  }

  /** Runs `work`, and records its error as a problem of a line. */
  async #at<T>(line: number, path: string, work: () => Promise<T>): Promise<T | undefined> {
    try {
      return await work();
    } catch (error) {
      if (!(error instanceof CliError || error instanceof ValueError)) throw error;
      const hint = error instanceof CliError && error.hint ? ` (${error.hint})` : "";
      return void this.builder.problems.push(`line ${line}: ${path}: ${error.message}${hint}`);
    }
  }
}
