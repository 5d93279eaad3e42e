/** Stores BuildKit's answers, and compares ours with them. */
import { createHash } from "node:crypto";
import { crashOf, type Outcome } from "./builder.ts";
import { kindOfRefusal, rewritten } from "./documented.ts";
import type { Case } from "./generate.ts";
import { builtLines } from "./stages.ts";

export const recordedPath = new URL("testdata/recorded.json", import.meta.url).pathname;

/** The outcomes of each case's builds, by {@linkcode keyOf}. */
export type Answers = Record<string, readonly Outcome[]>;

export async function readAnswers(path: string): Promise<Answers> {
  return JSON.parse(await Deno.readTextFile(path)) as Answers;
}

/** The key changes with the case, so that a changed generator never meets a stale answer. */
export function keyOf(seed: number, generated: Case): string {
  return `${seed} ${createHash("sha256").update(JSON.stringify(generated)).digest("hex").slice(0, 8)}`;
}

export interface Comparison {
  /** How the builds agree, or the documented kinds of difference between them. */
  readonly kinds: readonly string[];
  /** Empty unless they differ in another way. */
  readonly differences: readonly string[];
}

function loneRefusal(builder: "BuildKit" | "Sauropod", message: string, built: readonly string[]): Comparison {
  const kind = kindOfRefusal(builder, message, built);
  if (kind === undefined) return { kinds: [], differences: [`only ${builder} refuses: ${message}`] };
  return { kinds: [`not compared, because ${kind}`], differences: [] };
}

function compareBuild(theirs: Outcome, ours: Outcome, built: readonly string[]): Comparison {
  const crash = crashOf(ours);
  if (crash !== undefined) return { kinds: [], differences: [crash] };
  if (typeof theirs === "string" && typeof ours === "string") return { kinds: ["both refuse"], differences: [] };
  if (typeof theirs === "string") return loneRefusal("BuildKit", theirs, built);
  if (typeof ours === "string") return loneRefusal("Sauropod", ours, built);
  const differences = [
    ...theirs.filter((fact) => !ours.includes(fact)).map((fact) => `BuildKit: ${fact}`),
    ...ours.filter((fact) => !theirs.includes(fact)).map((fact) => `Sauropod: ${fact}`),
  ];
  return { kinds: differences.length === 0 ? ["the same image"] : [], differences };
}

function compare({ dockerfile, builds }: Case, theirs: readonly Outcome[], ours: readonly Outcome[]): Comparison {
  const comparisons = ours.map((outcome, i) =>
    compareBuild(theirs[i] ?? [], outcome, builtLines(dockerfile, builds[i]?.target ?? ""))
  );
  return {
    kinds: comparisons.flatMap(({ kinds }) => kinds),
    differences: comparisons.flatMap(({ differences }, i) => differences.map((line) => `build ${i + 1}: ${line}`)),
  };
}

/** @param ask returns BuildKit's answer for a case */
export async function judge(
  generated: Case,
  ours: readonly Outcome[],
  ask: (asked: Case) => Promise<readonly Outcome[]>,
): Promise<Comparison> {
  const direct = compare(generated, await ask(generated), ours);
  const { text, kinds } = rewritten(generated.dockerfile);
  if (direct.differences.length === 0 || kinds.length === 0) return direct;
  // An image holds the text of its triggers, which BuildKit has then been given rewritten.
  const withTriggers = (fact: string) => fact.startsWith("OnBuild ") ? rewritten(fact).text : fact;
  const { differences, kinds: builds } = compare(
    generated,
    await ask({ ...generated, dockerfile: text }),
    ours.map((outcome) => typeof outcome === "string" ? outcome : outcome.map(withTriggers)),
  );
  return { kinds: builds.map((kind) => `${kind}, given that ${kinds.join(" and ")}`), differences };
}
