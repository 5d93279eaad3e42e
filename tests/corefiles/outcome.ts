/** Compares what a Corefile did under CoreDNS and under our server. */
import { kinds } from "./documented.ts";
import type { Scenario } from "./generate.ts";
import type { Exchange } from "./network.ts";

export const environment = { UPSTREAM: "127.0.0.11" };

export interface Outcome {
  /** A pod that starts with the file becomes Ready beside an old one, so a rollout proceeds. */
  readonly becomesReady: boolean;
  /** The last line of a CoreDNS that did not become Ready. */
  readonly refusal?: string;
  /** If the pod does not become Ready, these come from a server that was told to reload the file. */
  readonly exchanges: readonly Exchange[];
}

/** CoreDNS's outcomes by seed. */
export type Answers = Record<number, Outcome>;

export const recordedPath = new URL("testdata/recorded.json", import.meta.url).pathname;

export async function readAnswers(path: string): Promise<Answers> {
  return JSON.parse(await Deno.readTextFile(path)) as Answers;
}

/** Sorts each run of records that have one owner and type. A CNAME must stay before the records of its target. */
function sortedWithinSets(records: readonly string[]): string[] {
  const sets = records.map((record) => record.split(" ", 3).toSpliced(1, 1).join());
  const starts = sets.flatMap((set, i) => set === sets[i - 1] ? [] : [i]);
  return starts.flatMap((start, i) => records.slice(start, starts[i + 1]).sort());
}

/** Describes an exchange, without what depends on chance: the order within a record set, and the number of retries. */
function describe(exchange: Exchange): string {
  const { rcode, flags, answers, authorities, additionals, asked, question = "", faults = [] } = exchange;
  const sections = Object.entries({
    answers: sortedWithinSets(answers),
    authorities: authorities.toSorted(),
    additionals: additionals.toSorted(),
    asked: [...new Set(asked)].sort(),
    faults,
  }).filter(([, lines]) => lines.length > 0).map(([name, lines]) => `${name}: ${lines.join(", ")}`);
  return [`${rcode} ${flags.toSorted().join(" ")} ${question}`.trim(), ...sections].join("; ");
}

/** Counts what was compared, and each difference that is not a fault, by its kind. */
export type Tally = Map<string, number>;

export function count(tally: Tally, what: string): void {
  tally.set(what, (tally.get(what) ?? 0) + 1);
}

/** Returns the undocumented differences. */
export function differencesOf(scenario: Scenario, theirs: Outcome, ours: Outcome, tally: Tally): string[] {
  const { flaw, queries } = scenario;
  const ready = `a pod becomes Ready: ${theirs.becomesReady} with CoreDNS, ${ours.becomesReady} with Sauropod`;
  if (theirs.becomesReady !== (flaw === null || flaw === "unsupported")) {
    return [`the generator meant "${flaw}"; ${ready}. ${theirs.refusal}`];
  }
  if (ours.becomesReady !== (flaw === null || flaw === "tolerated")) return [ready];
  if (theirs.becomesReady !== ours.becomesReady) {
    count(tally, `documented: a Corefile is ${flaw} here, so its responses are not compared`);
    return [];
  }
  count(tally, theirs.becomesReady ? "Corefiles that both accept" : "Corefiles that both refuse");
  return queries.flatMap((query, i) => {
    let expected = theirs.exchanges[i];
    const actual = ours.exchanges[i];
    if (expected === undefined || actual === undefined) return [`query ${i} has no answer`];
    count(tally, "queries");
    const original = describe(expected);
    for (const [kind, adjust] of kinds) {
      const adjusted: Exchange = adjust(query, expected, actual, scenario.blocks) ?? expected;
      if (describe(adjusted) !== describe(expected)) count(tally, kind);
      expected = adjusted;
    }
    if (describe(expected) === describe(actual) && actual.faults === undefined) return [];
    const lines = [`CoreDNS:  ${original}`, `Expected: ${describe(expected)}`, `Sauropod: ${describe(actual)}`];
    return [[JSON.stringify(query), ...lines].join("\n    ")];
  });
}
