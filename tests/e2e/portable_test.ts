/**
 * Plays macOS as far as Linux can: an ordinary user, 127.0.0.1 as the only address, no /proc or /sys, and no program
 * but sh. /proc/self/exe stays, because Deno for Linux does not start without it.
 */
import assert from "node:assert/strict";
import type { ClusterStatus } from "../../cli/status.ts";
import { findTool, requires, skipIf } from "../../platform/deno/test_tools.ts";
import { until } from "../../platform/deno/test_wait.ts";
import { cliFlags, findKubectl, processesUnder, type Ran, root, run, succeeded } from "./harness.ts";

const setUp = `ip link set lo up && ip address del 127.0.0.1/8 dev lo && ip address add 127.0.0.1/32 dev lo &&
  mount -t tmpfs none /sys && mount -t tmpfs none /proc && mkdir /proc/self && ln -s "$1" /proc/self/exe`;
const namespaces = ["--map-user=1000", "--map-group=1000", "--keep-caps", "--mount", "--net"];
const unshareArgs = (script: string) => [...namespaces, "sh", "-c", script, "sh", Deno.execPath()];
const reasonToSkip = requires("unshare", "nsenter", "ip") ??
  ((await run("unshare", unshareArgs(setUp))).code === 0 ? null : "needs user, mount and network namespaces");

interface Machine extends AsyncDisposable {
  readonly home: string;
  run(program: string, ...args: string[]): Promise<Ran>;
  cluster(...args: string[]): Promise<Ran>;
}

async function startMachine(): Promise<Machine> {
  const home = await Deno.makeTempDir({ prefix: "sauropod-e2e-" });
  await Deno.mkdir(`${home}/bin`);
  await Deno.symlink("/bin/sh", `${home}/bin/sh`);
  const args = unshareArgs(`${setUp} && echo ready && exec cat`);
  const holder = new Deno.Command("unshare", { args, stdin: "piped", stdout: "piped" }).spawn();
  for await (const _ready of holder.stdout) break;
  const env = {
    HOME: home,
    TMPDIR: home,
    PATH: `${home}/bin`,
    DENO_DIR: Deno.env.get("DENO_DIR") ?? `${Deno.env.get("HOME")}/.cache/deno`,
    SAUROPOD_HOME: `${home}/clusters`,
    SAUROPOD_RUNTIME: "auto",
    KUBECONFIG: `${home}/kubeconfig`,
  };
  const enter = [`--target=${holder.pid}`, "--user", "--mount", "--net", "--preserve-credentials", `--wd=${home}`];
  const inside = (...command: string[]) =>
    run(findTool("nsenter") ?? "", [...enter, ...command], { env, timeoutMs: 180_000 });
  const cluster = (...args: string[]) => inside(Deno.execPath(), ...cliFlags, ...args);
  return {
    home,
    run: inside,
    cluster,
    async [Symbol.asyncDispose]() {
      const ran = await cluster("down", "--all");
      await holder.stdin.close();
      await holder.status;
      const left = await processesUnder(home);
      await Deno.remove(home, { recursive: true });
      succeeded(ran);
      assert.deepEqual(left, []);
    },
  };
}

Deno.test(skipIf(reasonToSkip, "a cluster runs where 127.0.0.1 is the only loopback address (macOS)"), async (t) => {
  await using machine = await startMachine();
  const directory = `${machine.home}/clusters/default`;
  const cluster = async (...args: string[]) => succeeded(await machine.cluster(...args));
  const kubectlPath = await findKubectl();
  const kubectl = async (...args: string[]) => succeeded(await machine.run(kubectlPath, ...args));
  const status = async (): Promise<ClusterStatus> => JSON.parse(await cluster("status", "-o", "json"));

  await t.step("up refuses the process runtime, and otherwise reports that nodes are simulated", async () => {
    const refused = await machine.cluster("up", "--runtime", "process");
    assert.equal(refused.code, 1);
    assert.match(
      refused.stderr,
      /--runtime process cannot work, because this machine has no \/proc.*--runtime hollow/s,
    );
    assert.match(await cluster("up", "--workers", "1", "--wait", "150s"), /so the nodes are simulated/);
    await kubectl("run", "web", "--image=nginx");
    await kubectl("wait", "--for=condition=Ready", "pod/web", "--timeout=60s");
    assert.match(await kubectl("get", "--raw", "/api/v1/nodes/worker-1/proxy/pods"), /"name":"web"/);
  });

  await t.step("a backup is refused", async () => {
    const refused = await machine.cluster("backup", "save", "file");
    assert.equal(refused.code, 1);
    assert.match(refused.stderr, /A backup needs Linux/);
  });

  await t.step("chaos run leader-kill finds a new leader and no violation", async () => {
    assert.match(
      await cluster("chaos", "run", "leader-kill", "--repeat", "1", "--load", "20"),
      /leader elected +store-\d[^]*Verdict: green/,
    );
  });

  await t.step("bench scheduling runs its cluster, of another home, beside this one", async () => {
    const bench = [...cliFlags.slice(0, -1), "--unstable-net", `${root}bench/main.ts`, "scheduling"];
    const ran = await machine.run(Deno.execPath(), ...bench, "--control-planes=1", "--nodes=5", "--pods=20");
    assert.match(succeeded(ran), /20 pods on 5 nodes.*CPU is not measured/s);
  });

  await t.step("stop ends a killed supervisor's components, but no process that reuses a pid", async () => {
    const { components } = await status();
    const supervisor = JSON.parse(await Deno.readTextFile(`${directory}/run/supervisor.pid`));
    Deno.kill(supervisor.pid, "SIGKILL");
    await until(async () =>
      !(await processesUnder(machine.home)).some((each) => each.startsWith(`${supervisor.pid}:`))
    );
    assert.ok((await processesUnder(machine.home)).length >= components.length);
    // These files are as a reboot leaves them, if the supervisor's pid then goes to another program.
    await using stranger = new Deno.Command("sleep", { args: ["600"], detached: true }).spawn();
    await Deno.writeTextFile(`${directory}/run/supervisor.pid`, JSON.stringify({ ...supervisor, pid: stranger.pid }));
    await Deno.writeTextFile(`${machine.home}/clusters/.processes/${stranger.pid}-${supervisor.startTime}`, "{}");
    await cluster("stop");
    assert.deepEqual(await processesUnder(machine.home), []);
    stranger.kill("SIGUSR1");
    assert.equal((await stranger.status).signal, "SIGUSR1");
  });

  await t.step("start moves to other ports if another cluster has taken them", async () => {
    await cluster("up", "--name", "other", "--control-planes", "1", "--workers", "0", "--all-in-one", "--wait", "150s");
    assert.match(await cluster("start", "--name", "default", "--wait", "150s"), /ports start at 11000 now/);
    const pods = ["--context", "sauropod-default", "get", "--raw", "/api/v1/nodes/worker-1/proxy/pods"];
    await until(async () => /"name":"web"/.test((await machine.run(kubectlPath, ...pods)).stdout), { intervalMs: 250 });
  });

  await t.step("down finds the processes of a cluster whose directory was deleted", async () => {
    await Deno.remove(`${machine.home}/clusters/other`, { recursive: true });
    await cluster("down", "--name", "other");
    assert.deepEqual(await processesUnder(`${machine.home}/clusters/other`), []);
  });
});
