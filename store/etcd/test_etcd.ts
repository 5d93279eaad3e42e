/** A real etcd cluster on loopback, for tests. It needs `etcd` on the PATH. */
import { etcdMembers, etcdVersion, spawnEtcd } from "../../platform/deno/peer_etcd.ts";
import { freePorts } from "../../platform/deno/peer_ports.ts";

export { etcdVersion };

export interface RealEtcd {
  /** Each member's client address, as `tcp:127.0.0.1:port`. */
  readonly endpoints: readonly string[];
  readonly pids: readonly number[];
  stop(): Promise<void>;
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
