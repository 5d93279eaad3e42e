/** Runs the etcd on the PATH, for the experiments, benchmarks and tests that compare with it. */
import { fromUtf8 } from "../../base/bytes.ts";
import { freePorts } from "./peer_ports.ts";

/** Returns null if there is no such program. */
export async function etcdVersion(): Promise<string | null> {
  try {
    const { stdout } = await new Deno.Command("etcd", { args: ["--version"], stderr: "null" }).output();
    return /etcd Version: (\S+)/.exec(fromUtf8(stdout))?.[1] ?? "unknown";
  } catch (error) {
    if (error instanceof Deno.errors.NotFound) return null;
    throw error;
  }
}

export interface EtcdUrls {
  readonly client: string;
  readonly peer: string;
}

/** Returns the flags of one member, whose data are in `etcd-N` below the directory. */
export function etcdMemberFlags(members: readonly EtcdUrls[], index: number, directory = "."): string[] {
  const { client, peer } = members[index] ?? {};
  return [
    ...[`--name=etcd-${index}`, `--data-dir=${directory}/etcd-${index}`],
    ...[`--listen-client-urls=${client}`, `--advertise-client-urls=${client}`],
    ...[`--listen-peer-urls=${peer}`, `--initial-advertise-peer-urls=${peer}`],
    `--initial-cluster=${members.map(({ peer }, i) => `etcd-${i}=${peer}`).join(",")}`,
    "--initial-cluster-state=new",
  ];
}

export interface EtcdMember {
  /** The member's client URL, `http://127.0.0.1:port`. */
  readonly url: string;
  /** Starts the member's process. After it exits, calling this again restarts it with the same data. */
  spawn(): Deno.ChildProcess;
}

/** Configures etcd alone on the loopback, and returns the members without starting them. */
export function etcdMembers(count: number, directory: string, flags: readonly string[] = []): readonly EtcdMember[] {
  const urls = Array.from({ length: count }, () => {
    const [client = "", peer = ""] = freePorts(2).map((port) => `http://127.0.0.1:${port}`);
    return { client, peer };
  });
  return urls.map(({ client }, i) => ({
    url: client,
    spawn: () => spawnEtcd([...etcdMemberFlags(urls, i, directory), ...flags]),
  }));
}

export function spawnEtcd(args: readonly string[]): Deno.ChildProcess {
  const silent = { stdin: "null", stdout: "null", stderr: "null" } as const;
  return new Deno.Command("etcd", { args: ["--log-level=fatal", ...args], ...silent }).spawn();
}
