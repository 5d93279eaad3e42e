import { failedError } from "../../system/mod.ts";
import { changeSpec, dataDirectory } from "../../directory/mod.ts";
import { type ClusterSpec, processesOf } from "../../model/mod.ts";

const portMax = 65_535;

/**
 * Returns the spec to start a stopped cluster with. If another program has taken the API port, the next free port is
 * saved in the spec, and clients get it through the kubeconfig.
 * @throws CliError if an address that cannot change is in use
 */
export async function withFreePort(spec: ClusterSpec): Promise<ClusterSpec> {
  for (const { name, address } of processesOf(spec)) {
    const [, hostname, port] = /^https?:\/\/([\d.]+):(\d+)$/.exec(address) ?? [];
    if (hostname === undefined || port === undefined || Number(port) === spec.port || isFree(hostname, Number(port))) {
      continue;
    }
    throw failedError(`Cannot start ${name}: another program listens at ${hostname}:${port}`, {
      hint: `ss -ltnp 'sport = :${port}' shows which; Kubernetes's own programs do on all addresses`,
    });
  }
  if (spec.listen !== undefined && !isFree(spec.listen, spec.port)) {
    // This port cannot change, because joined machines depend on it.
    throw failedError(`Another program listens at ${spec.listen}:${spec.port}, the API's address`, {
      hint: `ss -ltnp 'sport = :${spec.port}' shows which; end it first`,
    });
  }
  if (isFree("127.0.0.1", spec.port)) return spec;
  let port = spec.port + 1;
  while (port <= portMax && !isFree("127.0.0.1", port)) port++;
  if (port > portMax) throw failedError(`Every port of 127.0.0.1 from ${spec.port} on is in use`);
  return await changeSpec(dataDirectory(spec.name), (current) => ({ ...current, port }));
}

/** Returns null if the port is in use. */
export function tryListen(hostname: string, port: number): Deno.Listener | null {
  try {
    return Deno.listen({ hostname, port });
  } catch (error) {
    if (error instanceof Deno.errors.AddrInUse) return null;
    throw error;
  }
}

/** Returns false only if the port is in use. An address that this machine lacks counts as free. */
export function isFree(hostname: string, port: number): boolean {
  try {
    Deno.listen({ hostname, port }).close();
    return true;
  } catch (error) {
    return !(error instanceof Deno.errors.AddrInUse);
  }
}

/** Returns the addresses at which other machines may reach this one, excluding pod bridges. */
export function addressesForOthers(): string[] {
  return Deno.networkInterfaces()
    .filter(({ family, address, name }) => family === "IPv4" && !address.startsWith("127.") && !name.startsWith("sp-"))
    .map((each) => each.address);
}
