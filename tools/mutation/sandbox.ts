/**
 * Runs Deno on changed sources under bubblewrap. A changed condition may delete the wrong directory or kill the wrong
 * process, so the code gets a read-only file system, no privileges, no network, and a PID namespace of its own.
 */
import { dirname } from "node:path";
import { run, succeeded } from "../../tests/e2e/harness.ts";
import { repositoryRoot } from "../files.ts";
import type { Sources } from "./mutants.ts";

/** Inside the sandbox, this is the writable directory of one run. */
export const runDirectory = "/run/mutation";
const nobody = "65534";
const pollMs = 250;
/** Each mount costs more than the one before it, so beyond this number whole folders are copied and mounted. */
const fileMountsMax = 100;

export interface SandboxRun {
  readonly args: readonly string[];
  readonly sources: Sources;
  /** The text of `entry.js` in {@linkcode runDirectory}. */
  readonly entry?: string;
  /** Returns how long the process may stay silent after this output, before it is killed. */
  readonly silenceMsMax: (output: string) => number;
}

export interface SandboxResult {
  readonly success: boolean;
  readonly output: string;
  /** The text of `journal` in {@linkcode runDirectory}. */
  readonly journal: string;
}

export type Sandbox = (run: SandboxRun) => Promise<SandboxResult>;

export async function createSandbox(root: string, scratch: string, signal: AbortSignal): Promise<Sandbox> {
  const { denoDir }: { denoDir: string } = JSON.parse((await run(Deno.execPath(), ["info", "--json"])).stdout);
  // Compiled modules are kept between runs, but apart from the user's own cache.
  const cache = `${root}/.cache/mutation`;
  await Deno.mkdir(cache, { recursive: true });
  const isolation = [
    ...["--unshare-all", "--unshare-user", "--uid", nobody, "--gid", nobody, "--cap-drop", "ALL"],
    ...["--die-with-parent", "--new-session", "--ro-bind", "/", "/", "--dev", "/dev", "--proc", "/proc"],
    ...["--ro-bind", "/proc/sys", "/proc/sys", "--tmpfs", "/run", "--tmpfs", "/tmp", "--dir", "/run/home"],
    // A read-only mount does not stop connections to the Unix sockets of services.
    ...["--tmpfs", "/var/lib", "--tmpfs", "/var/tmp"],
    // These three may be in a directory that is now hidden.
    ...[repositoryRoot(), root, Deno.execPath()].flatMap((path) => ["--ro-bind", path, path]),
    ...["--tmpfs", `${root}/.cache`, "--bind", cache, denoDir, "--chdir", root],
    ...["npm", "dl"].flatMap((name) => ["--ro-bind-try", `${denoDir}/${name}`, `${denoDir}/${name}`]),
  ];
  const env = { PATH: Deno.env.get("PATH") ?? "", HOME: "/run/home", DENO_DIR: denoDir, NO_COLOR: "1" };

  return async ({ args, sources, entry = "", silenceMsMax }) => {
    signal.throwIfAborted();
    const directory = await Deno.makeTempDir({ dir: scratch });
    const writable = `${directory}/run`;
    await Deno.mkdir(writable);
    for (const [name, text] of Object.entries({ "entry.js": entry, journal: "", output: "" })) {
      await Deno.writeTextFile(`${writable}/${name}`, text);
    }
    const timeout = new AbortController();
    const child = new Deno.Command("bwrap", {
      args: [
        ...[...isolation, "--bind", writable, runDirectory],
        ...await mountsOf(sources, root, `${directory}/sources`),
        ...["sh", "-c", `exec "$@" >>${runDirectory}/output 2>&1`, "sh", Deno.execPath(), ...args],
      ],
      env,
      clearEnv: true,
      // The end of bwrap kills all processes of its namespace.
      signal: timeout.signal,
      stdin: "null",
      stderr: "piped",
    }).spawn();
    let output = "";
    let changedAt = performance.now();
    const timer = setInterval(() => {
      const text = Deno.readTextFileSync(`${writable}/output`);
      if (text !== output) changedAt = performance.now();
      output = text;
      if (signal.aborted || performance.now() - changedAt > silenceMsMax(output)) timeout.abort();
    }, pollMs);
    const { success } = await child.status;
    clearInterval(timer);
    const refusal = await new Response(child.stderr).text();
    signal.throwIfAborted();
    if (refusal !== "") throw new Error(`Cannot start the sandbox: ${refusal.trim()}`);
    output = await Deno.readTextFile(`${writable}/output`);
    const journal = await Deno.readTextFile(`${writable}/journal`);
    await Deno.remove(directory, { recursive: true });
    return { success, output, journal };
  };
}

/** Writes `sources` to `directory`. @returns the arguments that mount them over the originals */
async function mountsOf(sources: Sources, root: string, directory: string): Promise<string[]> {
  await Deno.mkdir(directory);
  let paths = [...sources.keys()];
  if (paths.length > fileMountsMax) {
    paths = [...new Set(paths.map((path) => path.replace(/\/.*/, "")))];
    succeeded(await run("cp", ["-R", ...paths, directory], { cwd: root }));
  }
  for (const [path, text] of sources) {
    await Deno.mkdir(dirname(`${directory}/${path}`), { recursive: true });
    await Deno.writeTextFile(`${directory}/${path}`, text);
  }
  return paths.flatMap((path) => ["--ro-bind", `${directory}/${path}`, `${root}/${path}`]);
}
