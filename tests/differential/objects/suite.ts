/** Every served kind, with one field changed at a time, on create, update and status. */
import { parseWithBigints, stringifyWithBigints } from "../../../api/codec/json.ts";
import { createHash } from "node:crypto";
import { isReview, served } from "../../../api/resources.ts";
import { compareResponses } from "../compare.ts";
import type { ApiResponse, Server } from "../servers.ts";
import type { Result, SuiteOptions } from "../suite.ts";
import type { Target } from "../target.ts";
import { describe, type Mutation, Mutator } from "./mutations.ts";
import { loadFixtures, loadSamples, type Sample } from "./samples.ts";
import { type Case, runCases, store } from "./session.ts";
import { featuresOf } from "../../../api/versions/mod.ts";
import { servedResource } from "../../../api/versions/apis.ts";

/** The slice is every so-manieth mutation. */
const sliceStep = 11;
const cacheDirectory = new URL("../../../.cache/differential/", import.meta.url);

export async function objectsSuite(options: SuiteOptions): Promise<Result[]> {
  const samples = loadSamples();
  const mutator = new Mutator(samples);
  const kubernetes = withFixtures(options.kubernetes);
  const sauropod = withFixtures(options.sauropod);
  const features = featuresOf(options.target);
  const results: Result[] = [];
  for (const sample of samples) {
    const group = groupOf(sample);
    const nameOf = ({ operation, mutation }: Case) =>
      `${sample.name} ${operation} ${mutation === undefined ? "unchanged" : describe(mutation)}`;
    const cases = casesOf(sample, mutator.mutationsOf(sample))
      .filter((each, i) => !options.slice || each.mutation === undefined || i % sliceStep === 0)
      .filter((each) => each.mutation === undefined || servedResource(features, sample.info) !== null)
      .filter((each) => options.only.test(`${group}: ${nameOf(each)}`));
    if (cases.length === 0) continue;
    const ask = (server: () => Promise<Server>) => async (asked: readonly Case[]) =>
      runCases(await server(), sample, asked);
    const [theirs, ours] = await Promise.all([
      options.cache ? cached(options.target, sample, cases, ask(kubernetes)) : ask(kubernetes)(cases),
      ask(sauropod)(cases),
    ]);
    for (const [i, each] of cases.entries()) {
      const their = theirs[i];
      const our = ours[i];
      // There is nothing to be alike with where kube-apiserver panics, or where a server refuses the sample to update.
      if (their === undefined || our === undefined || their.code === 0) continue;
      // Two kinds have no Table of their /status there; that says nothing about the object.
      if (their.code === 406) continue;
      results.push({
        group,
        name: nameOf(each),
        refused: their.code >= 400,
        differences: compareResponses(their, our),
      });
    }
  }
  return results;
}

function groupOf({ info }: Sample): string {
  const first = served.find(({ kind }) => kind === info.kind);
  return first === info ? info.kind : `${info.kind} (${info.group}/${info.version})`;
}

function casesOf({ info, object }: Sample, mutations: readonly Mutation[]): Case[] {
  if (isReview(info)) {
    return [{ operation: "create" }, ...mutations.map((mutation): Case => ({ operation: "create", mutation }))];
  }
  const writesStatus = info.subresources.includes("status") && object.status !== undefined;
  const unchanged: Case["operation"][] = ["create", "create table", "protobuf", "apply", "update"];
  if (writesStatus) unchanged.push("status", "status table");
  return [
    ...unchanged.map((operation) => ({ operation })),
    ...mutations.flatMap((mutation) => {
      const isStatus = mutation.path[0] === "status";
      if (isStatus && !writesStatus) return [];
      const operations: Case["operation"][] = isStatus ? ["status"] : ["create", "update"];
      if (mutation.value === undefined && mutation.path.length <= 4) {
        operations.push(isStatus ? "status table" : "create table");
      }
      return operations.map((operation) => ({ operation, mutation }));
    }),
  ];
}

function withFixtures(start: () => Promise<Server>): () => Promise<Server> {
  let prepared: Promise<Server> | undefined;
  return () =>
    prepared ??= start().then(async (server) => {
      for (const fixture of loadFixtures()) await store(server, fixture);
      return server;
    });
}

/** Asks only for the cases that no earlier run has recorded. */
async function cached(
  target: Target,
  sample: Sample,
  cases: readonly Case[],
  ask: (cases: readonly Case[]) => Promise<ApiResponse[]>,
): Promise<(ApiResponse | undefined)[]> {
  const hash = (value: unknown) => createHash("sha1").update(stringifyWithBigints(value)).digest("hex");
  const file = new URL(`${hash([sample.object, target])}.json`, cacheDirectory);
  const known = parseWithBigints(await Deno.readTextFile(file).catch(() => "{}")) as Record<
    string,
    ApiResponse | undefined
  >;
  const missing = cases.filter((each) => known[hash(each)] === undefined);
  if (missing.length > 0) {
    for (const [i, response] of (await ask(missing)).entries()) known[hash(missing[i])] = response;
    await Deno.mkdir(cacheDirectory, { recursive: true });
    await Deno.writeTextFile(file, stringifyWithBigints(known));
  }
  return cases.map((each) => known[hash(each)]);
}
