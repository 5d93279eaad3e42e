import { pathToFileURL } from "node:url";
import { ownNetworkVariable, ranToItsEnd, unshareArgs } from "../../containers/testing/own_network.ts";
import { hidePrograms } from "../../platform/deno/test_tools.ts";
import { cliFlags, processesUnder, run } from "../../tests/e2e/harness.ts";
import { repositoryRoot } from "../files.ts";
import type { Job } from "./plan.ts";
import { announcementOf, fileStartedBy } from "./report.ts";

export interface JobOptions {
  /** The directory that the job's files are relative to. */
  readonly root: string;
  readonly fileTimeoutMs: number;
  readonly signal: AbortSignal;
}

export interface JobResult {
  readonly succeeded: boolean;
  readonly output: string;
  readonly secondsByFile: ReadonlyMap<string, number>;
}

/** Runs a job in its own temporary directory, then kills leftover processes and removes the directory. */
export async function runJob(job: Job, { root, fileTimeoutMs, signal }: JobOptions): Promise<JobResult> {
  // The name is short because Unix socket paths are limited. The mode lets tests run programs as another user.
  const directory = await Deno.makeTempDir({ prefix: "t" }).then(Deno.realPath);
  await Deno.chmod(directory, 0o1777);
  // The output goes to a file: a pipe would stay open for as long as any process that a test left behind.
  const logPath = `${directory}/output.log`;
  await Deno.writeTextFile(logPath, "");
  const modules = job.sharesIsolate ? [await writeEntry(directory, root, job.files)] : job.files;
  const child = new Deno.Command("sh", {
    args: [
      ...["-c", 'exec "$@" >>"$0" 2>&1', logPath],
      ...["nice", "-n", job.kind === "cpuBound" ? "10" : "0"],
      ...job.hasOwnNetwork ? ["unshare", ...unshareArgs()] : [],
      ...[Deno.execPath(), "test", "--allow-all", "--no-check", "--quiet", "--unstable-net"],
      ...[`--config=${repositoryRoot()}/deno.json`, ...modules],
    ],
    cwd: root,
    env: {
      NO_COLOR: "1",
      // kubectl and the other Go programs then collect garbage less often, which saves a fifth of their CPU time.
      GOGC: "400",
      TMPDIR: directory,
      PATH: await hidePrograms(directory),
      ...job.hasOwnNetwork ? { [ownNetworkVariable]: "own" } : {},
    },
    stdin: "null",
  }).spawn();

  const secondsByFile = new Map<string, number>();
  let [file = ""] = job.files;
  let fileStartedAt = performance.now();
  let output = "";
  let timedOut = false;
  const recordTime = () => secondsByFile.set(file, (performance.now() - fileStartedAt) / 1000);
  function follow(): void {
    const seenLines = output.split("\n").length - 1;
    output = Deno.readTextFileSync(logPath);
    for (const line of output.split("\n").slice(seenLines, -1)) {
      const next = fileStartedBy(line);
      if (next === undefined || next === file || !job.files.includes(next)) continue;
      recordTime();
      file = next;
      fileStartedAt = performance.now();
    }
    recordTime();
  }
  const timer = setInterval(() => {
    follow();
    timedOut = performance.now() - fileStartedAt > fileTimeoutMs;
    if (timedOut || signal.aborted) kill(child.pid);
  }, 250);
  const { success } = await child.status;
  clearInterval(timer);
  follow();
  if (timedOut) output += `\n${file} was killed after ${fileTimeoutMs / 1000} s, in the last test named above\n`;
  const problem = await cleanUp(directory).then(() => "", (error) => `\nCannot remove ${directory}: ${error}\n`);
  return { succeeded: success && ranToItsEnd(output) && problem === "", output: output + problem, secondsByFile };
}

/** Writes a module that loads the files one after another. @returns its path */
async function writeEntry(directory: string, root: string, files: readonly string[]): Promise<string> {
  const lines = files.flatMap((file) => [
    `Deno.test(${JSON.stringify(announcementOf(file))}, () => {});`,
    `await import(${JSON.stringify(pathToFileURL(`${root}/${file}`))});`,
  ]);
  await Deno.writeTextFile(`${directory}/entry.js`, lines.join("\n"));
  return `${directory}/entry.js`;
}

function kill(pid: number): void {
  try {
    Deno.kill(pid, "SIGKILL");
  } catch {
    // The process has already exited.
  }
}

/** Removes the clusters, processes, mounts and files that a killed test left behind. */
async function cleanUp(directory: string): Promise<void> {
  const found = await run("find", [directory, "-maxdepth", "4", "-name", "slices.json"]);
  for (const path of found.stdout.split("\n").filter((line) => line !== "")) await takeDown(path, directory);
  if (Deno.build.os === "linux") {
    // Twice, for the children that were started during the first pass.
    for (let pass = 0; pass < 2; pass++) for (const line of await processesUnder(directory)) kill(parseInt(line));
    const mountPoints = (await Deno.readTextFile("/proc/self/mounts")).split("\n").map((line) => line.split(" ")[1]);
    for (const path of mountPoints.reverse()) {
      if (path?.startsWith(`${directory}/`) !== true) continue;
      const { code, stderr } = await run("umount", ["--lazy", path]);
      if (code !== 0) throw new Error(stderr); // Removing the directory would delete the mounted files.
    }
  }
  await run("chmod", ["-R", "u+rwX", directory]);
  await Deno.remove(directory, { recursive: true });
}

/** Runs `down --all`, because only it can find a cluster's containers, cgroups and network devices. */
async function takeDown(slicesPath: string, directory: string): Promise<void> {
  const env = { SAUROPOD_HOME: slicesPath.replace(/\/[^/]+$/, ""), KUBECONFIG: `${directory}/kubeconfig` };
  await run(Deno.execPath(), [...cliFlags, "down", "--all"], { env });
}
