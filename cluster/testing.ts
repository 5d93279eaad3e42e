import { tmpdir } from "node:os";
import type { MachineRoster, RosterMachine } from "./model/roster.ts";
import type { ClusterSpec } from "./model/spec.ts";
import { hostSystem } from "./system/mod.ts";

/** For tests: the `cluster.json` of a cluster that has never run. */
export function specText(name: string, fields: Partial<ClusterSpec> = {}): string {
  const counts = { controlPlanes: 1, workers: 1, hollowNodes: 0, slice: 64, port: 1 };
  return JSON.stringify({ version: 1, name, clusterId: "c", runtime: "hollow", timers: "fast", ...counts, ...fields });
}

export function specOf(fields: Partial<ClusterSpec> = {}): ClusterSpec {
  return JSON.parse(specText("a", fields));
}

/** For tests: a ready machine with the store members of these numbers. Its name is also its ID and its address. */
export function machine(name: string, numbers: number[], fields: Partial<RosterMachine> = {}): RosterMachine {
  const members = numbers.map((number, i) => ({ number, port: 2390 + 2 * i }));
  return {
    id: name,
    name,
    address: name,
    apiPort: 6443,
    controlPlanes: [],
    members,
    state: "ready",
    version: "1",
    ...fields,
  };
}

export function rosterOf(...machines: RosterMachine[]): MachineRoster {
  return { format: 1, epoch: 1, serial: 1, nextMember: 9, machines };
}

/** Defines a test that Deno denies sockets, programs, signals, FFI, and writes outside the temporary directory. */
export function confinedTest(name: string, body: () => Promise<void>): void {
  // Under `deno task mutate`, a test records what it reaches in this journal.
  const write = [tmpdir(), "/run/mutation/journal"];
  const permissions = { read: true, env: true, sys: true, write, net: false, run: false, ffi: false };
  // The first answer is kept for the whole process, and a confined test may not read /proc.
  void hostSystem.hasProcfs;
  Deno.test(name, { permissions }, body);
}

/** For tests: replaces existing properties of an object until disposal. */
export function stubProperties<T extends object>(
  target: T,
  stubs: { readonly [Key in keyof T]?: unknown },
): Disposable {
  const stack = new DisposableStack();
  for (const [key, value] of Object.entries(stubs)) {
    const original = { ...Object.getOwnPropertyDescriptor(target, key) };
    Object.defineProperty(target, key, { value });
    stack.defer(() => Object.defineProperty(target, key, original));
  }
  return stack;
}

/** For confined tests: a machine without /proc, on which the PIDs below 100 have run for a minute. Signals are recorded. */
export class FakeProcesses implements Disposable {
  readonly #signals: string[] = [];
  readonly #stubs = new DisposableStack();

  constructor() {
    const identify = (pid: number) => pid < 100 ? { pid, startTime: "1" } : null;
    this.#stubs.use(
      stubProperties(hostSystem, { hasProcfs: false, processes: { identify, pids: () => [], ageMs: () => 60_000 } }),
    );
    this.#stubs.use(
      stubProperties(Deno, { kill: (pid: number, signal: string) => this.#signals.push(`${signal} ${pid}`) }),
    );
  }

  /** Returns the signals that were sent since the last call. */
  takeSignals(): string[] {
    return this.#signals.splice(0);
  }

  [Symbol.dispose](): void {
    this.#stubs.dispose();
  }
}

/** For tests: a temporary `SAUROPOD_HOME` with the given files, and `KUBECONFIG` inside it. */
export class ScratchHome implements Disposable {
  readonly path = Deno.makeTempDirSync({ prefix: "sauropod-home-" });
  readonly #before = ["SAUROPOD_HOME", "KUBECONFIG"].map((name) => [name, Deno.env.get(name)] as const);

  /** @param files the file contents, keyed by relative path */
  constructor(files: Readonly<Record<string, string>>) {
    Deno.env.set("SAUROPOD_HOME", this.path);
    Deno.env.set("KUBECONFIG", `${this.path}/kubeconfig`);
    for (const [name, text] of Object.entries(files)) {
      Deno.mkdirSync(`${this.path}/${name}`.replace(/\/[^/]*$/, ""), { recursive: true });
      Deno.writeTextFileSync(`${this.path}/${name}`, text);
    }
  }

  files(): Record<string, string> {
    return readTree(this.path);
  }

  [Symbol.dispose](): void {
    for (const [name, value] of this.#before) value === undefined ? Deno.env.delete(name) : Deno.env.set(name, value);
    Deno.removeSync(this.path, { recursive: true });
  }
}

/** Returns the text of every regular file under a directory, by relative path. @param skip matches subtrees to omit */
export function readTree(directory: string, skip: RegExp | null = null, prefix = ""): Record<string, string> {
  const files: Record<string, string> = {};
  for (const { name, isDirectory, isFile } of Deno.readDirSync(directory)) {
    if (skip?.test(prefix + name)) continue;
    if (isDirectory) Object.assign(files, readTree(`${directory}/${name}`, skip, `${prefix}${name}/`));
    else if (isFile) files[prefix + name] = Deno.readTextFileSync(`${directory}/${name}`);
  }
  return files;
}
