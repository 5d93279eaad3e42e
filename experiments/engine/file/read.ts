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
import { checkRequest, readManifests } from "../../../cluster/operations/lifecycle/mod.ts";
import { configurableFlags, defaultValues, parseWholeNumber } from "../../../cluster/options/mod.ts";
import { resolveConfiguration, upRequestOf } from "../../../cluster/request/mod.ts";
import { CliError } from "../../../cluster/system/mod.ts";
import * as limits from "../limits.ts";
import {
  containerFields,
  expectFields,
  experimentFormat,
  type FieldValues,
  readFields,
  subjectFields,
} from "./fields.ts";
import { readSteps } from "./steps.ts";
import { readTraffic } from "./traffic.ts";
import type { ClusterDescription, Experiment, Step, Traffic, Variant } from "./types.ts";
import { expandVary, type VariedDocument } from "./vary.ts";

/** The flags of `up` that describe the cluster, and not the command. */
export const clusterFields = Object.fromEntries(
  Object.entries(configurableFlags).filter(([name]) => name !== "output" && name !== "retain"),
);

/** @param file the file's name, against which its paths are resolved @throws CliError listing each problem with its line */
export async function readExperiment(source: string, file: string): Promise<Experiment> {
  const reader = new FileReader(file);
  const tree = reader.document(source);
  const documents = tree === undefined ? [] : expandVary(reader.builder, tree);
  const variants: Variant[] = [];
  for (const document of documents) if (reader.isSound) variants.push(await reader.variant(document));
  const { seed, repeat } = reader;
  if (tree !== undefined && variants.length * repeat > limits.maxRuns) {
    reader.builder.refuse(tree, `${variants.length} variants, ${repeat} times each, exceed ${limits.maxRuns} runs`);
  }
  if (!reader.isSound) throw experimentError(file, reader.builder.problems);
  return { file, source, seed, repeat, variants };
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

class FileReader {
  readonly builder: ConfigBuilder;
  seed = 1;
  repeat = 1;
  readonly #file: string;
  /** Variants share most of their manifests. */
  readonly #manifests = new Map<string, ReturnType<typeof readManifests>>();

  constructor(file: string) {
    this.#file = file;
    this.builder = this.#newBuilder();
  }

  get isSound(): boolean {
    return this.builder.problems.length === 0;
  }

  document(source: string): DocumentNode | undefined {
    const { builder } = this;
    const header = `apiVersion: ${experimentFormat.apiVersion} and kind: ${experimentFormat.kind}`;
    try {
      const [tree, second] = readDocuments(source);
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
    let steps: Step[] = [];
    let subjectTree: DocumentNode | undefined;
    let rounds = 1;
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
      steps: (each) => steps = readSteps(builder, each),
      seed: (each) => this.seed = builder.value(each, parseWholeNumber) ?? 1,
      repeat: (each) => this.repeat = builder.value(each, (text) => parseIntegerBetween(text, 1, limits.maxRuns)) ?? 1,
    });
    if (this.isSound && steps.length === 0) builder.refuse(tree, "needs steps, such as { kill: worker-2, for: 1m }");
    const { start = 0, stop = 0 } = readFields(builder, containersTree ?? empty, containerFields) ?? {};
    const expect = omitUndefined({ ...readFields(builder, expectTree ?? empty, expectFields) });
    if (this.isSound && traffic.length === 0 && Object.keys(expect).length > 0) {
      builder.refuse(expectTree ?? tree, "there is no traffic to judge");
    }
    const subject = subjectTree && readFields(builder, subjectTree, subjectFields);
    const cluster = (clusterTree ?? subjectTree) === undefined ? null : await this.cluster(clusterTree ?? empty);
    const round = await Promise.all(steps.map((step) => this.#withObjects(step)));
    return {
      name,
      cluster: cluster !== null && subject !== undefined ? withSubject(cluster, subject) : cluster,
      containers: { startMs: start, stopMs: stop },
      traffic,
      steps: Array.from({ length: rounds }, () => round).flat(),
      expect,
    };
  }

  #newBuilder(): ConfigBuilder {
    const builder = new ConfigBuilder(clusterFields);
    builder.directory = dirname(this.#file) === "." ? "" : dirname(this.#file);
    return builder;
  }

  async #withObjects(step: Step): Promise<Step> {
    if (step.kind !== "apply") return step;
    return {
      ...step,
      objects: await this.#at(step.line, "apply", () => this.#readManifests([{ path: step.path }])) ?? [],
    };
  }

  #readManifests(sources: Parameters<typeof readManifests>[0]): ReturnType<typeof readManifests> {
    return this.#manifests.getOrInsertComputed(JSON.stringify(sources), () => readManifests(sources));
  }

  async cluster(tree: DocumentNode): Promise<ClusterDescription | null> {
    const builder = this.#newBuilder();
    readSauropodConfig(builder, tree, clusterFields);
    this.builder.problems.push(...builder.problems);
    if (builder.problems.length > 0) return null;
    const configuration = builder.finish();
    const manifestsLine = (tree.kind === "mapping" ? tree.entries.get("manifests") ?? tree : tree).line;
    const objects = await this.#at(manifestsLine, "cluster.manifests", () => this.#readManifests(builder.manifests));
    return await this.#at(tree.line, "cluster", async () => {
      const flags = { given: defaultValues(configurableFlags), sources: new Map() };
      const resolved = resolveConfiguration(flags, { file: this.#file, configuration }, () => {});
      const request = await upRequestOf(resolved, () => {});
      await checkRequest(request);
      const lists = (["nodes", "ports", "images"] as const).filter((name) => configuration[name].length > 0);
      const given = [...configuration.values.keys(), ...lists];
      return {
        line: tree.line,
        subject: "cluster" as const,
        request,
        given,
        waitMs: Number(resolved.values.wait),
        images: builder.images,
        objects: objects ?? [],
      };
    }) ?? null;
  }

  /** Runs `work`, and records its error as a problem of a line. */
  async #at<T>(line: number, path: string, work: () => Promise<T>): Promise<T | undefined> {
    try {
      return await work();
    } catch (error) {
      if (!(error instanceof CliError || error instanceof ValueError)) throw error;
      return void this.builder.problems.push(`line ${line}: ${path}: ${error.message}`);
    }
  }
}
