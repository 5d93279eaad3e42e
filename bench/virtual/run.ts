import { resolve } from "node:path";
import { fileURLToPath } from "node:url";
import { errorMessage } from "../../base/errors.ts";
import { describeMachine, type Machine } from "../machine.ts";
import { measureIn } from "./command.ts";
import { type Row, type RowName, type RowResult, rows } from "./rows.ts";

/** A checkout may be unable to run a row, and then has the reason in place of figures. */
export type Outcome = RowResult | { readonly failure: string };

export interface VirtualResult {
  readonly benchmark: "virtual";
  readonly machine: Machine;
  readonly against: string | null;
  readonly rows: readonly { name: RowName; what: string; own: Outcome; other: Outcome | null }[];
}

export interface VirtualOptions {
  readonly only: readonly RowName[];
  readonly against: string | undefined;
  readonly manifests: string | undefined;
}

export async function benchVirtual(
  { only, against, manifests = "" }: VirtualOptions,
  log: (line: string) => void,
  signal: AbortSignal,
): Promise<VirtualResult> {
  const machine = await describeMachine();
  const directory = await Deno.makeTempDir({ prefix: "sauropod-bench-" });
  async function writeLines(name: string, lines: readonly string[]): Promise<string> {
    await Deno.writeTextFile(`${directory}/${name}`, lines.join("\n"));
    return name;
  }
  function write(name: string, ...documents: object[]): Promise<string> {
    return writeLines(name, documents.flatMap((each) => ["---", JSON.stringify(each)]));
  }
  async function outcomeOf(row: Row, checkout: string): Promise<Outcome> {
    log(`${row.what}: ${checkout}`);
    const measure = measureIn(checkout, directory, signal);
    try {
      return await row.run({ measure, write, writeLines, manifests: resolve(manifests) });
    } catch (error) {
      signal.throwIfAborted();
      return { failure: errorMessage(error) };
    }
  }
  try {
    const own = resolve(fileURLToPath(new URL("../..", import.meta.url)));
    const other = against === undefined ? null : resolve(against);
    // The first command after a change of the code also compiles it.
    for (const checkout of other === null ? [own] : [own, other]) await outcomeOf(rows.start, checkout);
    const results = [];
    for (const name of only) {
      const row = rows[name];
      results.push({
        name,
        what: row.what,
        own: await outcomeOf(row, own),
        other: other === null ? null : await outcomeOf(row, other),
      });
    }
    return { benchmark: "virtual", machine, against: other, rows: results };
  } finally {
    await Deno.remove(directory, { recursive: true });
  }
}
