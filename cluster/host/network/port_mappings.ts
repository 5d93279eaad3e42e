/** Checks the port mappings that a user asks for. `port_server.ts` serves them. */
import { errorMessage } from "../../../base/errors.ts";
import { type Network, NetworkError } from "../../../platform/mod.ts";
import { failedError, usageError } from "../../system/mod.ts";
import { type ClusterSpec, hostEndOf, PortConflictDetector, type PortMapping } from "../../model/mod.ts";

type Sockets = Pick<Network, "streams" | "datagrams">;

interface MappingRequest extends Pick<ClusterSpec, "workers" | "workerNumbers"> {
  readonly listen?: string | undefined;
  readonly virtualIp?: string | undefined;
  readonly ports?: readonly PortMapping[];
  readonly port?: number | undefined;
  readonly registry?: number | undefined;
}

/** Checks all that does not depend on this machine. @throws CliError */
export function checkMappings(
  { ports = [], workers, workerNumbers, port, registry, listen, virtualIp }: MappingRequest,
): void {
  const mapped = new PortConflictDetector();
  for (const mapping of ports) {
    const { listenAddress, hostPort, nodePort, node, protocol } = mapping;
    const coversLoopback = ["127.0.0.1", "0.0.0.0"].includes(listenAddress);
    const isApi = hostPort === port && (coversLoopback || [listen, virtualIp].includes(listenAddress));
    if (protocol === undefined && (isApi || (hostPort === registry && coversLoopback))) {
      const portOwner = isApi ? "API" : "registry";
      throw usageError(`Port ${hostPort} cannot be forwarded to a node: it is the ${portOwner}'s`);
    }
    const number = Number(/^worker-(\d+)$/.exec(node ?? "")?.[1] ?? 0);
    const exists = node === undefined
      ? workers > 0
      : workerNumbers?.includes(number) ?? (number >= 1 && number <= workers);
    if (!exists) {
      throw usageError(
        `Port ${hostPort || nodePort} cannot be forwarded to ${node ?? "a node"}: there are ${workers} workers`,
      );
    }
    const problem = mapped.add(mapping);
    if (problem !== null) throw usageError(`Cannot map another port: ${problem}`);
  }
}

/**
 * Checks that the host's ports are free, and picks one for each mapping whose `hostPort` is 0.
 * @throws CliError
 */
export async function assignHostPorts(ports: readonly PortMapping[], network: Sockets): Promise<PortMapping[]> {
  const found = [...ports];
  // All ports stay bound until the end, so that none is picked twice. The lowest requested port is bound first, so that
  // the suggested fix for a privileged port also covers the higher ones.
  await using bound = new AsyncDisposableStack();
  for (
    const [i, mapping] of [...ports.entries()].sort(([, a], [, b]) =>
      (a.hostPort || Infinity) - (b.hostPort || Infinity) || 0
    )
  ) {
    const { port, close } = await bind(mapping, network).catch((cause) => {
      throw bindError(mapping, cause);
    });
    bound.defer(close);
    found[i] = { ...mapping, hostPort: port };
  }
  return found;
}

async function bind({ listenAddress: host, hostPort: port, protocol }: PortMapping, { streams, datagrams }: Sockets) {
  if (protocol === "UDP") {
    const socket = await datagrams.bind({ host, port }, () => {});
    return { port: socket.address.port, close: () => socket.close() };
  }
  const listener = await streams.listen(`tcp:${host}:${port}`, {}, (connection) => connection.close());
  return { port: Number(listener.address.split(":").at(-1)), close: () => listener.close() };
}

function bindError(mapping: PortMapping, cause: unknown): Error {
  const failure = (reason: string, hint: string) =>
    failedError(`Cannot listen on ${hostEndOf(mapping)}: ${reason}`, { hint, cause });
  const another = "map another port of this machine in its place";
  if (cause instanceof NetworkError && cause.addressInUse) return failure("it is in use", another);
  if (!/permission denied|EACCES/i.test(errorMessage(cause))) return failure(errorMessage(cause), another);
  const setting = `net.ipv4.ip_unprivileged_port_start=${mapping.hostPort}`;
  const lasting = mapping.hostPort >= 80 ? "deno task cluster doctor --fix --low-ports" : "a file in /etc/sysctl.d";
  return failure(
    "this machine keeps such low ports for root",
    `${lasting} opens them to all users for good, and sudo sysctl -w ${setting} until the next reboot; or ${another}`,
  );
}

/** Returns a sentence for each mapping whose port has become unavailable while the cluster was stopped. */
export async function unavailableMappings({ ports = [] }: ClusterSpec, network: Sockets): Promise<string[]> {
  const lines: string[] = [];
  for (const mapping of ports) {
    await bind(mapping, network).then(({ close }) => close(), (cause) => {
      const isTaken = cause instanceof NetworkError && cause.addressInUse;
      const why = isTaken ? `Another program listens at ${hostEndOf(mapping)}` : bindError(mapping, cause).message;
      lines.push(`${why}: that port is not forwarded to the cluster`);
    });
  }
  return lines;
}
