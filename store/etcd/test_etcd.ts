/** A real etcd cluster on loopback, for tests, experiments and benchmarks. It needs `etcd` on the PATH. */
import { freePorts } from "../../platform/deno/peer_ports.ts";
import { findTool } from "../../platform/deno/test_tools.ts";

export interface RealEtcd {
  /** Each member's client address, as `tcp:127.0.0.1:port`. */
  readonly endpoints: readonly string[];
  readonly pids: readonly number[];
  stop(): Promise<void>;
}

export async function etcdVersion(): Promise<string | null> {
  if (findTool("etcd") === null) return null;
  const { stdout } = await new Deno.Command("etcd", { args: ["--version"], stderr: "null" }).output();
  return /etcd Version: (\S+)/.exec(new TextDecoder().decode(stdout))?.[1] ?? "unknown";
}

export interface EtcdMember {
  readonly name: string;
  /** The member's client URL, `http://127.0.0.1:port`. */
  readonly url: string;
  readonly args: readonly string[];
  /** Starts the member's process. After it exits, calling this again restarts it with the same data. */
  spawn(): Deno.ChildProcess;
}

/** Configures a loopback cluster with its data under `directory`, and returns the members without starting them. */
export function etcdMembers(count: number, directory: string, flags: readonly string[] = []): readonly EtcdMember[] {
  const urls = freePorts(count * 2).map((port) => `http://127.0.0.1:${port}`);
  const peers = urls.slice(count);
  const cluster = peers.map((peer, i) => `etcd-${i}=${peer}`).join(",");
  return urls.slice(0, count).map((url, i) => {
    const args = [
      `--name=etcd-${i}`,
      `--data-dir=${directory}/etcd-${i}`,
      `--listen-client-urls=${url}`,
      `--advertise-client-urls=${url}`,
      `--listen-peer-urls=${peers[i]}`,
      `--initial-advertise-peer-urls=${peers[i]}`,
      `--initial-cluster=${cluster}`,
      "--initial-cluster-state=new",
      ...flags,
    ];
    return { name: `etcd-${i}`, url, args, spawn: () => spawnEtcd(args) };
  });
}

function spawnEtcd(args: readonly string[]): Deno.ChildProcess {
  const silent = { stdin: "null", stdout: "null", stderr: "null" } as const;
  return new Deno.Command("etcd", { args: ["--log-level=fatal", ...args], ...silent }).spawn();
}

export async function startEtcd(count: number): Promise<RealEtcd> {
  const directory = await Deno.makeTempDir({ prefix: "etcd-test-" });
  const members = etcdMembers(count, directory);
  const processes = members.map((member) => member.spawn());
  return {
    endpoints: members.map(({ url }) => url.replace("http://", "tcp:")),
    pids: processes.map(({ pid }) => pid),
    async stop() {
      for (const process of processes) process.kill("SIGKILL");
      await Promise.all(processes.map((process) => process.status));
      await Deno.remove(directory, { recursive: true });
    },
  };
}

/** Starts a single member on a restored data directory. The peer URL stored by the restore is never dialed. */
export function serveEtcd(dataDirectory: string): { readonly endpoint: string; stop(): Promise<void> } {
  const [client, peer] = freePorts(2).map((port) => `http://127.0.0.1:${port}`);
  const process = spawnEtcd([
    ...["--name=m0", `--data-dir=${dataDirectory}`, `--listen-peer-urls=${peer}`],
    ...[`--listen-client-urls=${client}`, `--advertise-client-urls=${client}`],
  ]);
  return {
    endpoint: `${client}`.replace("http://", "tcp:"),
    async stop() {
      process.kill("SIGKILL");
      await process.status;
    },
  };
}

export interface CommandResult {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
}

/** Runs etcdctl against `tcp:host:port` endpoints, which may be empty. Throws on failure unless `mayFail` is set. */
export async function etcdctl(
  endpoints: readonly string[],
  args: readonly string[],
  options: { readonly stdin?: string; readonly mayFail?: boolean } = {},
): Promise<CommandResult> {
  const flags = endpoints.length === 0
    ? []
    : [`--endpoints=${endpoints.map((each) => each.replace("tcp:", "http://")).join(",")}`];
  const child = new Deno.Command("etcdctl", {
    args: [...flags, ...args],
    env: { ETCDCTL_API: "3" },
    stdin: "piped",
    stdout: "piped",
    stderr: "piped",
  }).spawn();
  const writer = child.stdin.getWriter();
  if (options.stdin !== undefined) await writer.write(new TextEncoder().encode(options.stdin));
  await writer.close();
  const { code, stdout, stderr } = await child.output();
  const result = { code, stdout: new TextDecoder().decode(stdout), stderr: new TextDecoder().decode(stderr) };
  if (code !== 0 && options.mayFail !== true) throw new Error(`etcdctl ${args.join(" ")}: ${result.stderr}`);
  return result;
}

/** Starts an etcdctl command that runs until it is interrupted. */
export function spawnEtcdctl(endpoints: readonly string[], args: readonly string[]): {
  /** Resolves with the first `count` lines that it prints. */
  lines(count: number): Promise<string[]>;
  /** Sends SIGINT and waits for the process to exit. */
  interrupt(): Promise<void>;
} {
  const child = new Deno.Command("etcdctl", {
    args: [`--endpoints=${endpoints.map((each) => each.replace("tcp:", "http://")).join(",")}`, ...args],
    env: { ETCDCTL_API: "3" },
    stdin: "null",
    stdout: "piped",
    stderr: "null",
  }).spawn();
  const reader = child.stdout.pipeThrough(new TextDecoderStream()).getReader();
  return {
    async lines(count) {
      let text = "";
      while (text.split("\n").length <= count) {
        const { value, done } = await reader.read();
        if (done) throw new Error(`etcdctl ${args.join(" ")} ended after: ${text}`);
        text += value;
      }
      return text.split("\n").slice(0, count);
    },
    async interrupt() {
      child.kill("SIGINT");
      while (!(await reader.read()).done);
      await child.status;
    },
  };
}
