/** Judges the one history that all clients with `check: registers` have printed. */
import { checkLinearizable, type RegisterOperation } from "../checkers/linearizability/check.ts";
import { drawHistory, reduceHistory } from "../checkers/linearizability/reduce.ts";
import type { RegisterLine, RegisterRecording, TrafficRecording } from "../recording/rows.ts";
import { plainText } from "./log_excerpts.ts";

export interface RegistersResult {
  /** It is null if that is undecided. */
  readonly linearizable: boolean | null;
  readonly registers: {
    readonly reads: number;
    readonly writes: number;
    readonly whyUndecided?: string;
    /** A drawing of the operations that prove a violation, and those operations. */
    readonly counterexample?: string;
    readonly failing?: readonly RegisterOperation[];
  };
}

type Client = RegisterRecording & { readonly name: string };

const drawnMax = 100;

export function checkRegisters(
  traffic: readonly Pick<TrafficRecording, "name" | "registers" | "lacksCheck">[],
): RegistersResult | undefined {
  const clients = traffic.flatMap(({ name, registers }) => registers ? { name, ...registers } : []);
  if (clients.length === 0) return undefined;
  const all = clients.flatMap(({ lines }) => lines);
  const reads = all.filter((line) => line.word === "read");
  const writes = all.filter((line) => line.word === "write");
  const counts = { reads: reads.length, writes: writes.length };
  const undecided = (why: string) => ({ linearizable: null, registers: { ...counts, whyUndecided: plainText(why) } });

  const unchecked = traffic.find(({ lacksCheck }) => lacksCheck);
  if (unchecked !== undefined) {
    return undecided(`${unchecked.name} printed reads or writes, but has no "check: registers"`);
  }
  const written = new Set(writes.map(versionOf));
  const seen = new Set(reads.map(versionOf));
  const completeUntil = Math.min(...clients.map(completeUntilSeconds));
  const mayLackWrite = (line: RegisterLine) =>
    line.value !== null && !written.has(versionOf(line)) && line.endSeconds > completeUntil;
  // A write of unknown outcome that nobody has read can be taken not to have happened.
  const constrains = (line: RegisterLine) =>
    line.word === "read"
      ? !mayLackWrite(line)
      : line.outcome === "ok" || line.outcome === "unknown" && seen.has(versionOf(line));
  const repeated = Map.groupBy(writes.filter(({ outcome }) => outcome !== "fail"), versionOf).values().find((
    { length },
  ) => length > 1)?.[0];
  if (repeated !== undefined) {
    return undecided(`"${repeated.value}" was written to "${repeated.key}" twice, and values must be unique`);
  }

  const result = checkLinearizable(
    clients.flatMap(({ lines }, i) => lines.filter(constrains).map((line) => operationOf(line, i + 1))),
  );
  if (result.verdict === "violated") {
    const failing = reduceHistory(result.history);
    return {
      linearizable: false,
      registers: { ...counts, counterexample: drawingOf(failing, clients), failing: failing.slice(-drawnMax) },
    };
  }
  if (result.verdict === "undecided") return undecided(`the search gave up at the key "${result.key}". Use more keys`);
  const incomplete = clients.find(({ mayLack }) => mayLack === "any");
  if (incomplete !== undefined) return undecided(`operations of ${incomplete.name} may be missing`);
  if (reads.some(mayLackWrite)) {
    return undecided("SIGTERM ended a client at once, perhaps in a write that another one read");
  }
  if (seen.isDisjointFrom(written)) return undecided("no client read a value that was written");
  return { linearizable: true, registers: counts };
}

function versionOf({ key, value }: RegisterLine): string {
  return `${key} ${value ?? ""}`;
}

/** Returns the time after which the client may have sent a write that it did not print. */
function completeUntilSeconds({ lines, mayLack }: Client): number {
  if (mayLack === "none") return Infinity;
  return mayLack === "last" ? lines.at(-1)?.endSeconds ?? -Infinity : -Infinity;
}

function operationOf(line: RegisterLine, client: number): RegisterOperation {
  const common = { client, key: line.key, calledAt: line.startSeconds, returnedAt: line.endSeconds };
  return line.word === "read" ? { ...common, action: { kind: "get" }, outcome: { kind: "read", value: line.value } } : {
    ...common,
    action: { kind: "write", value: line.value },
    outcome: { kind: line.outcome === "ok" ? "done" : "unknown" },
  };
}

function drawingOf(failing: readonly RegisterOperation[], clients: readonly Client[]): string {
  const drawn = failing.slice(-drawnMax);
  const names = clients.flatMap(({ name }, i) =>
    drawn.some(({ client }) => client === i + 1) ? `client ${i + 1} is ${name}` : []
  );
  return [
    `key ${drawn[0]?.key}, from the clients' time ${drawn[0]?.calledAt}; ${names.join(", ")}`,
    ...failing.length > drawnMax ? [`${failing.length - drawnMax} earlier operations are left out.`] : [],
    ...drawHistory(drawn).split("\n"),
    ...originsOf(drawn, clients),
  ].map(plainText).join("\n");
}

/** Returns a line for each value that the drawn operations read but did not write. */
function originsOf(drawn: readonly RegisterOperation[], clients: readonly Client[]): string[] {
  const read = new Set(drawn.flatMap(({ outcome }) => outcome.kind === "read" ? outcome.value ?? [] : []));
  const written = new Set(drawn.map(({ action }) => action.kind === "write" && action.value));
  const origins = new Map(
    clients.flatMap(({ name, lines }) =>
      lines.filter((line) => line.word === "write").filter(({ key, value }) => key === drawn[0]?.key && read.has(value))
        .map((line) => [line.value, `${name}, from ${line.startSeconds} to ${line.endSeconds} (${line.outcome})`])
    ),
  );
  return [...read.difference(written)].map((value) =>
    `${value}: written by ${origins.get(value) ?? "no client of this run. Was the key absent at first?"}`
  );
}
