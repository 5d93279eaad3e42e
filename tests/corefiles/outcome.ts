/** Compares what a Corefile did under CoreDNS and under our server. */
import { externalNames } from "./cluster.ts";
import type { Scenario } from "./generate.ts";
import type { Exchange, Query } from "./network.ts";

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

/** Describes an exchange, without what depends on chance: the order of records, and the number of retries. */
function describe({ rcode, flags, answers, authorities, additionals, asked, question = "" }: Exchange): string {
  const sections = Object.entries({ answers, authorities, additionals, asked: [...new Set(asked)] })
    .filter(([, lines]) => lines.length > 0).map(([name, lines]) => `${name}: ${lines.toSorted().join(", ")}`);
  return [`${rcode} ${flags.toSorted().join(" ")} ${question}`.trim(), ...sections].join("; ");
}

const ownerOf = (record = "") => record.split(" ")[0] ?? "";
const isAlias = (record = "") => record.includes(" CNAME ");
const withoutTransports = ({ asked }: Exchange) => asked.map((each) => each.replace(/ \w+$/, ""));

/** Each kind returns CoreDNS's exchange as our server should have it, or null if the kind does not apply. */
type Kind = (query: Query, theirs: Exchange, ours: Exchange, corefile: string) => Exchange | null;

/** The differences that docs/dns.md lists. */
const documented: Readonly<Record<string, Kind>> = {
  "every response offers recursion": (_, theirs) =>
    theirs.flags.includes("ra") ? null : { ...theirs, flags: [...theirs.flags, "ra"] },
  "upstream resolvers are asked over UDP first, and for large responses": ({ isTcp, name }, theirs, ours) => {
    const alike = [theirs, ours].map((each) => [...new Set(withoutTransports(each))].join());
    return (isTcp || /^big\./i.test(name)) && alike[0] === alike[1] ? { ...theirs, asked: ours.asked } : null;
  },
  "a truncated response has as many records as fit": (_, theirs, ours) =>
    theirs.flags.includes("tc") && ours.answers.length >= Math.max(1, theirs.answers.length)
      ? { ...theirs, answers: ours.answers }
      : null,
  "a rewritten answer always has the name that was asked": ({ name }, theirs) => {
    const rewritten = ownerOf(theirs.answers[0]);
    const restore = (record: string) =>
      ownerOf(record) === rewritten ? record.replace(rewritten, name.toLowerCase()) : record;
    return { ...theirs, answers: theirs.answers.map(restore) };
  },
  "an ExternalName is a CNAME for every type, with its target's response code": ({ name, type }, theirs, ours) => {
    const hasNoAddress = ours.answers.length === 1 && isAlias(ours.answers[0]) ||
      type === "SRV" && isAlias(ours.answers[0]);
    const isEmpty = theirs.rcode === "NOERROR" && theirs.answers.every(isAlias);
    const target = externalNames[name.toLowerCase().split(".")[0] ?? ""];
    const hasTarget = target !== undefined && ours.answers[0]?.endsWith(` CNAME ${target}.`);
    return hasTarget && type !== "CNAME" && hasNoAddress && isEmpty ? ours : null;
  },
  "a name that has names below it exists": ({ name }, theirs, ours, corefile) => {
    // With `fallthrough`, the response to a name that CoreDNS does not have is that of a later plugin.
    const isAbsent = theirs.rcode === "NXDOMAIN" || corefile.includes("fallthrough") && theirs.answers.length === 0;
    return /^_tcp\./i.test(name) && isAbsent && ours.rcode === "NOERROR" && ours.answers.length === 0 ? ours : null;
  },
};

/** The faults of CoreDNS 1.8.4, which conda-forge has, that the source of 1.14 no longer has. */
const outdated: Readonly<Record<string, Kind>> = {
  "a rewritten question is not restored, and so its answer is not cached": (_, { question, ...theirs }, ours) => {
    if (question === undefined) return null;
    const isHit = ours.asked.length === 0 && theirs.asked.length > 0 && ours.flags.includes("aa");
    return isHit ? { ...theirs, asked: [], flags: [...new Set([...theirs.flags, "aa" as const])] } : theirs;
  },
  "the cache cuts a TTL to an hour, whatever its limit": (_, theirs, ours, corefile) => {
    const ttl = Number([...ours.answers, ...ours.authorities][0]?.split(" ")[1]);
    const raise = (records: readonly string[]) => records.map((record) => record.replace(" 3600 ", ` ${ttl} `));
    if (!corefile.includes("100000") || !(ttl > 3600)) return null;
    return { ...theirs, answers: raise(theirs.answers), authorities: raise(theirs.authorities) };
  },
};

const kinds = [
  ...Object.entries(outdated).map(([kind, adjust]) => [`in CoreDNS 1.8.4 only: ${kind}`, adjust] as const),
  ...Object.entries(documented).map(([kind, adjust]) => [`documented: ${kind}`, adjust] as const),
];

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
      const adjusted: Exchange = adjust(query, expected, actual, scenario.corefile) ?? expected;
      if (describe(adjusted) !== describe(expected)) count(tally, kind);
      expected = adjusted;
    }
    if (describe(expected) === describe(actual)) return [];
    return [`${JSON.stringify(query)}\n    CoreDNS:  ${original}\n    Sauropod: ${describe(actual)}`];
  });
}
