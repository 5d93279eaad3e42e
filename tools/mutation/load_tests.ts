/** Runs inside `deno test`. It loads test files, registers the chosen tests, and writes their starts to a journal. */
import { pathToFileURL } from "node:url";

export interface LoadPlan {
  readonly files: readonly string[];
  /** The keys of the tests to run, or null for all. A key is FILE#N for the Nth test of a file. */
  readonly keys: readonly string[] | null;
  readonly journalPath: string;
  /** The probes of these mutants report once in each test. Other probes report once in each process. */
  readonly drawnIds: readonly number[];
}

/** A number is the ID of a mutant whose expression has been evaluated. */
export type JournalEntry = number | { readonly key: string; readonly name: string } | { readonly tookMs: number };

/** The probes set `globalThis[reachedFlags][id]`. */
export const reachedFlags = "mutantsReached";

type TestArgument = string | Partial<Deno.TestDefinition> | Deno.TestDefinition["fn"];

function fieldsOf(argument: TestArgument): Partial<Deno.TestDefinition> {
  if (typeof argument === "string") return { name: argument };
  return typeof argument === "function" ? { fn: argument } : argument;
}

export async function loadTests({ files, keys, journalPath, drawnIds }: LoadPlan): Promise<void> {
  const register = Deno.test;
  // A simulation replaces the global clock.
  const now = performance.now.bind(performance);
  function record(entry: JournalEntry): void {
    Deno.writeTextFileSync(journalPath, `${JSON.stringify(entry)}\n`, { append: true });
  }
  function define(key: string, { name, fn, ...options }: Deno.TestDefinition): void {
    if (keys?.includes(key) === false) return;
    register(`${key} ${name}`, options, async (context) => {
      const reached: Uint8Array | undefined = Reflect.get(globalThis, reachedFlags);
      for (const id of drawnIds) reached?.set([0], id);
      record({ key, name });
      const startedAt = now();
      await fn(Object.assign(context, { name }));
      record({ tookMs: now() - startedAt });
    });
  }
  for (const file of files) {
    let count = 0;
    const value = (...args: TestArgument[]) => define(`${file}#${++count}`, Object.assign({}, ...args.map(fieldsOf)));
    Object.defineProperty(Deno, "test", { value, configurable: true });
    await import(pathToFileURL(file).href);
  }
}
