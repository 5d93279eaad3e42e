/** Helpers for tests that start real containers. They need only root, Linux and Debian's busybox-static package. */
import { match, rejects, strictEqual as equal } from "node:assert/strict";
import { programPath, skipIf, testWith } from "../../platform/deno/test_tools.ts";
import { defaultCapabilities } from "../confinement/capabilities.ts";
import { createDisk } from "../../platform/deno/disk.ts";
import { createProcesses } from "../../platform/deno/processes.ts";
import { createTimers } from "../../platform/deno/clock.ts";
import type { Disk } from "../../platform/mod.ts";
import { readableCopy } from "../testing/readable_copy.ts";
import type { HostMounter } from "./host_mounts.ts";
import { createLauncher } from "./launcher.ts";
import type { RelayStarter } from "./relay.ts";
import type { ContainerSpec, Launcher, MountSpec, SandboxSpec } from "./types.ts";

function obstacle(): string | null {
  if (Deno.build.os !== "linux") return "containers need Linux";
  return Deno.uid() === 0 ? null : "this test runs as root";
}

export interface RunResult {
  readonly exitCode: number | null;
  readonly stdout: string;
  readonly stderr: string;
}

/** A test fixture with a running sandbox and a rootfs that contains only busybox. */
export class TestWorld {
  readonly launcher: Launcher & HostMounter & RelayStarter;
  readonly directory: string;
  readonly sandboxPid: number;
  #containers = 0;

  constructor(launcher: Launcher & HostMounter & RelayStarter, directory: string, sandboxPid: number) {
    this.launcher = launcher;
    this.directory = directory;
    this.sandboxPid = sandboxPid;
  }

  /** Kills any containers that a failed test left running. */
  async end(): Promise<void> {
    const directories = Array.from(
      { length: this.#containers },
      (_, index) => `${this.directory}/container-${index + 1}`,
    );
    const states = await Promise.all(directories.map((directory) => this.launcher.state(directory)));
    const running = states.filter(({ pid, exitCode }) => pid !== 0 && exitCode === null).map(({ pid }) => pid);
    if (running.length > 0) await this.launcher.signal(running, "SIGKILL");
  }

  spec(command: string | readonly string[], change: Partial<ContainerSpec> = {}): ContainerSpec {
    return {
      directory: `${this.directory}/container-${++this.#containers}`,
      argv: typeof command === "string" ? ["sh", "-c", command] : command,
      env: { PATH: "/nothing/here:/bin" },
      cwd: "/",
      uid: 0,
      gid: 0,
      groups: [],
      capabilities: defaultCapabilities,
      noNewPrivileges: false,
      seccomp: null,
      root: { kind: "layers", lower: [`${this.directory}/busybox`] },
      readOnlyRoot: false,
      mounts: [],
      sandboxPid: this.sandboxPid,
      pidNamespace: "own",
      hasOwnUsers: false,
      cgroups: [],
      cgroupVersion: 2,
      oomScoreAdj: 0,
      privileged: false,
      unmasked: false,
      devices: [],
      terminal: false,
      stdin: false,
      marks: {},
      ...change,
    };
  }

  /** Runs `use` with a tmpfs mounted on a host directory. */
  async withMemoryAt(directory: string, use: () => Promise<void>): Promise<void> {
    await this.launcher.mountMemory(directory, { mode: 0o755 });
    try {
      await use();
    } finally {
      await this.launcher.unmount(directory);
    }
  }

  async run(command: string | readonly string[], change: Partial<ContainerSpec> = {}): Promise<RunResult> {
    const spec = this.spec(command, change);
    const { ended } = await this.launcher.start(spec);
    await ended;
    const { exitCode } = await this.launcher.state(spec.directory);
    const [stdout = "", stderr = ""] = ["stdout", "stderr"].map((name) => {
      return Deno.readTextFileSync(`${spec.directory}/${name}`);
    });
    return { exitCode, stdout, stderr };
  }
}

export function sandboxSpec(directory: string, change: Partial<SandboxSpec> = {}): SandboxSpec {
  return {
    directory,
    hostname: "web-0",
    hostNetwork: false,
    hostIpc: false,
    sharePid: false,
    sysctls: {},
    network: [],
    users: null,
    cgroups: [],
    marks: {},
    ...change,
  };
}

/** Registers a test that needs containers. Where they cannot run, it is skipped with the reason in its name. */
export function containerTest(
  name: string,
  test: (world: TestWorld) => Promise<void>,
  change: Partial<SandboxSpec> = {},
  tools: readonly string[] = [],
): void {
  testWith(["busybox", ...tools], skipIf(obstacle(), name), () => withWorld(test, change));
}

export function openLauncher(
  directory: string,
  changed: (disk: Disk) => Disk = (disk) => disk,
): Launcher & HostMounter & RelayStarter {
  const platform = { disk: changed(createDisk()), processes: createProcesses(), timers: createTimers() };
  return createLauncher(platform, { directory: `${directory}/launcher`, processor: Deno.build.arch });
}

export async function withWorld(
  use: (world: TestWorld) => Promise<void>,
  change: Partial<SandboxSpec> = {},
): Promise<void> {
  const directory = await Deno.makeTempDir({ prefix: "containers-" });
  const launcher = openLauncher(directory);
  try {
    await makeBusyboxRoot(`${directory}/busybox`);
    const { pid, ended } = await launcher.runSandbox(sandboxSpec(`${directory}/sandbox`, change));
    const world = new TestWorld(launcher, directory, pid);
    try {
      await use(world);
    } finally {
      await world.end();
      await launcher.signal([pid], "SIGKILL");
      await ended;
    }
  } finally {
    await Deno.remove(directory, { recursive: true });
  }
}

/** Checks the contents of image volumes as seen from a container. */
export async function showLayers(world: TestWorld, change: Partial<ContainerSpec>): Promise<void> {
  const [upper = "", lower = ""] = ["upper", "lower"].map((name) => `${world.directory}/layers/${name}`);
  for (const [directory, name] of [[lower, "below"], [upper, "above"]]) {
    await Deno.mkdir(`${directory}/data/deep`, { recursive: true });
    for (const file of ["both", `deep/${name}`]) await Deno.writeTextFile(`${directory}/data/${file}`, `${name}\n`);
    await Deno.symlink("deep", `${directory}/data/in`);
    await Deno.symlink("/etc", `${directory}/data/out`);
  }
  const volume = (source: string, layers: readonly string[] = [upper, lower]): MountSpec => ({
    source,
    layers,
    target: "/v",
    isFile: false,
    readOnly: true,
    recursiveReadOnly: false,
    propagation: "private",
  });
  const seen = async (
    mount: MountSpec,
  ) => (await world.run("ls /v; cat /v/both; touch /v/x", { ...change, mounts: [mount] }));
  equal((await seen(volume("data"))).stdout, "both\ndeep\nin\nout\nabove\n");
  match((await seen(volume("data"))).stderr, /Read-only file system/);
  equal((await seen(volume("data/in"))).stdout, "above\nbelow\n");
  equal((await seen(volume("data/in", [lower]))).stdout, "below\n");
  for (const layers of [[lower], [upper, lower]]) {
    await rejects(seen(volume("data/out", layers)), {
      name: "LaunchError",
      code: "EXDEV",
      message: /leads out of the image/,
    });
    await rejects(seen(volume("data/both", layers)), { name: "LaunchError", code: "ENOTDIR" });
  }
}

/** Runs a module as a subprocess in a new network namespace, so that it cannot affect the host's network. */
export function onOwnNetwork(module: string): Promise<string> {
  return runModule(module, ["unshare", "--net", Deno.execPath()]);
}

/** Runs a module as an unprivileged user who owns only a temporary home directory. */
export async function asOrdinaryUser(module: string): Promise<string> {
  const id = "54321";
  const home = await Deno.makeTempDir({ prefix: "containers-" });
  try {
    await Deno.chown(home, Number(id), Number(id));
    const env = { HOME: home, TMPDIR: home, DENO_DIR: `${home}/deno`, PATH: "/usr/bin:/bin" };
    const { deno, pathOf } = await readableCopy(home);
    return await runModule(pathOf(module), ["setpriv", `--reuid=${id}`, `--regid=${id}`, "--clear-groups", deno], env);
  } finally {
    await Deno.remove(home, { recursive: true });
  }
}

async function runModule(
  module: string,
  [program = "", ...before]: string[],
  env?: Record<string, string>,
): Promise<string> {
  const deno = ["run", "--allow-all", "--no-check", "--no-lock", "--quiet", "--unstable-net", module];
  const options = { args: [...before, ...deno], ...(env === undefined ? {} : { env, clearEnv: true, cwd: "/" }) };
  const { code, stdout, stderr } = await new Deno.Command(program, options).output();
  const [out, err] = [stdout, stderr].map((bytes) => new TextDecoder().decode(bytes));
  if (code !== 0) throw new Error(`${module} ended with ${code}: ${err}`);
  return out ?? "";
}

/** Writes a rootfs with nothing but busybox, which the calling test must declare. */
export async function makeBusyboxRoot(root: string): Promise<void> {
  const busybox = programPath("busybox");
  await Deno.mkdir(`${root}/bin`, { recursive: true, mode: 0o755 });
  await Deno.mkdir(`${root}/etc`);
  await Deno.copyFile(busybox, `${root}/bin/busybox`);
  const { stdout } = await new Deno.Command(busybox, { args: ["--list"] }).output();
  const names = new TextDecoder().decode(stdout).trim().split("\n").filter((name) => name !== "busybox");
  await Promise.all(names.map((name) => Deno.symlink("busybox", `${root}/bin/${name}`)));
  await Deno.writeTextFile(`${root}/etc/passwd`, "root:x:0:0:root:/root:/bin/sh\n");
}
