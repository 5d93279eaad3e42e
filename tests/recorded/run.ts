/** Runs a case with the CLI in this process, which saves loading and warming up the simulator for each. */
import { existsSync, readdirSync } from "node:fs";
import { relative } from "node:path";
import { commandEnvVar } from "../../cluster/system/own_name.ts";
import type { Case } from "./cases.ts";

export interface Output {
  readonly exitCode: number;
  /** The texts of `stdout`, `stderr` and each file that the command wrote into `out`, by name. */
  readonly texts: ReadonlyMap<string, string>;
}

/** These alone differ between two runs, besides the temporary directory. */
const masks: readonly (readonly [RegExp, string])[] = [
  // The version ends in a checksum of all sources.
  [/\b\d+\.\d+\.\d+\+[0-9a-f]{8}\b/g, "VERSION"],
  [/(?<=at\sload\s|"loadAverage": ?)[\d.]+/g, "0"],
  // The checkers of a history measure their own wall time.
  [/(?<="checkMs": ?)[\d.e-]+/g, "0"],
  // A survey prints its progress every ten seconds of wall time.
  [/^ {3}(\d+ of \d+ [a-z ]+|reading and preparing the input)\n/gm, ""],
];

/** This stands in for `helm template RELEASE CHART`, because the stored charts are rendered already. */
const helmScript = '#!/bin/sh\nexec cat "$3"/*/*.yaml\n';

export async function outputOf({ args, writeInput }: Case): Promise<Output> {
  await using stack = new AsyncDisposableStack();
  const temporary = stack.adopt(await Deno.makeTempDir(), (path) => Deno.remove(path, { recursive: true }));
  const directory = await Deno.realPath(temporary);
  await writeInput(directory);
  await Deno.mkdir(`${directory}/bin`);
  await Deno.writeTextFile(`${directory}/bin/helm`, helmScript, { mode: 0o755 });
  const { exitCode, stdout, stderr } = await runCli(args, directory);
  const texts = [["stdout", stdout], ["stderr", stderr], ...filesIn(`${directory}/out`)] as const;
  const masked = (text: string) =>
    masks.reduce((rest, [pattern, mask]) => rest.replace(pattern, mask), text.replaceAll(directory, "DIRECTORY"));
  return { exitCode, texts: new Map(texts.map(([name, text]) => [name, masked(text)])) };
}

export async function runCli(args: readonly string[], directory: string) {
  using stack = new DisposableStack();
  stack.adopt(Deno.cwd(), Deno.chdir);
  Deno.chdir(directory);
  const settings = Object.keys(Deno.env.toObject()).filter((name) => /^(SAUROPOD_|FORCE_COLOR$|COLUMNS$)/.test(name));
  for (const name of settings) stack.use(setVariable(name, undefined));
  stack.use(setVariable(commandEnvVar, "sauropod"));
  stack.use(setVariable("PATH", `${directory}/bin:${Deno.env.get("PATH")}`));
  // With one core, every simulation runs in this thread, and they end in the same order on every machine.
  stack.use(override(navigator, "hardwareConcurrency", 1));
  const stdout = stack.use(capture(Deno.stdout));
  const stderr = stack.use(capture(Deno.stderr));
  const { runVerb } = await import("../../cli/frame.ts");
  const { verbs } = await import("../../cli/verbs/mod.ts");
  return { exitCode: await runVerb(verbs, args), stdout: stdout.text(), stderr: stderr.text() };
}

function setVariable(name: string, value: string | undefined): Disposable {
  const set = (text: string | undefined) => text === undefined ? Deno.env.delete(name) : Deno.env.set(name, text);
  const before = Deno.env.get(name);
  set(value);
  return { [Symbol.dispose]: () => set(before) };
}

/** Hides a property that an object has from its prototype. */
function override(object: object, name: string, value: unknown): Disposable {
  Object.defineProperty(object, name, { value, configurable: true });
  return { [Symbol.dispose]: () => void Reflect.deleteProperty(object, name) };
}

function capture(stream: typeof Deno.stdout): Disposable & { text(): string } {
  const decoder = new TextDecoder();
  let text = "";
  const stack = new DisposableStack();
  stack.use(override(stream, "isTerminal", () => false));
  stack.use(override(stream, "writeSync", (bytes: Uint8Array) => {
    text += decoder.decode(bytes, { stream: true });
    return bytes.length;
  }));
  return { text: () => text, [Symbol.dispose]: () => stack.dispose() };
}

function filesIn(directory: string): (readonly [string, string])[] {
  if (!existsSync(directory)) return [];
  return readdirSync(directory, { recursive: true, withFileTypes: true }).filter((entry) => entry.isFile())
    .map(({ parentPath, name }) => `${parentPath}/${name}`).sort()
    .map((path) => [relative(directory, path), Deno.readTextFileSync(path)]);
}
