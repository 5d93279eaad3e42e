/** Implements `cluster port`. */
import { normalizeToAscii, ValueError } from "../base/values/mod.ts";
import { cliPlatform } from "../cluster/host/access/mod.ts";
import { type ClusterSpec, hostEndOf, type PortMapping, workersOf } from "../cluster/model/mod.ts";
import { addMappings, mappingFailures, removeMappings } from "../cluster/operations/reshape/mod.ts";
import { parsePortMappings } from "../cluster/options/mod.ts";
import { usageError } from "../cluster/system/mod.ts";
import { ok, print, table } from "./output.ts";

export async function portAdd(
  spec: ClusterSpec,
  texts: readonly string[],
  nodeName: string | undefined,
): Promise<void> {
  const workers = workersOf(spec);
  const worker = workers.find(({ node }) => node === nodeName);
  if (nodeName !== undefined && worker === undefined) {
    throw usageError(
      `This machine has no worker "${nodeName}": it has ${workers.map(({ node }) => node).join(", ") || "none"}`,
    );
  }
  const wanted = texts.flatMap((text) => parsed(text, text)).map((mapping) => ({
    ...mapping,
    ...worker && { node: `worker-${worker.number}` },
  }));
  for (const mapping of await addMappings(spec.name, wanted, cliPlatform())) {
    print(`${hostEndOf(mapping)} -> ${nodeOf(spec, mapping)}:${mapping.nodePort}`);
  }
}

export async function portList(spec: ClusterSpec, output: "text" | "json"): Promise<void> {
  const { ports = [] } = spec;
  const failures = ports.length === 0 ? {} : await mappingFailures(spec, cliPlatform());
  function statusOf(mapping: PortMapping): string {
    if (failures === null) return "stopped";
    return String(
      failures[hostEndOf(mapping)] ?? (nodeOf(spec, mapping) === "" ? "its node was removed" : "listening"),
    );
  }
  if (output === "json") {
    const items = ports.map((each) => ({
      protocol: "TCP",
      ...each,
      node: each.node && nodeOf(spec, each),
      status: statusOf(each),
    }));
    return print(JSON.stringify(items, null, 2));
  }
  const rows = ports.map((each) => [hostEndOf(each), nodeOf(spec, each), String(each.nodePort), statusOf(each)]);
  print(table(["HOST", "NODE", "NODE PORT", "STATUS"], rows));
}

export async function portRemove(spec: ClusterSpec, texts: readonly string[]): Promise<void> {
  function choose(ports: readonly PortMapping[]): PortMapping[] {
    return texts.flatMap((text) => {
      const [, address, rest = ""] = /^(?:([^:]*):)?(.*)$/s.exec(normalizeToAscii(text)) ?? [];
      // Reuse the port mapping parser to read the port or port range.
      const found = parsed(`${address ?? ""}::${rest}`, text).flatMap(({ listenAddress, nodePort: port, protocol }) =>
        ports.filter((each) =>
          each.hostPort === port && each.protocol === protocol && (!address || each.listenAddress === listenAddress)
        )
      );
      if (found.length > 0) return found;
      throw usageError(`There is no mapping of ${text}`, {
        hint: `deno task cluster port list --name ${spec.name} shows them; a UDP port is written PORT/udp`,
        // An interrupted removal has dropped all of its mappings at once, or none.
        isTargetAbsent: true,
      });
    });
  }
  for (const mapping of await removeMappings(spec.name, choose, cliPlatform())) ok(`removed ${hostEndOf(mapping)}`);
}

function parsed(mapping: string, given: string): PortMapping[] {
  try {
    return parsePortMappings(mapping);
  } catch (cause) {
    if (!(cause instanceof ValueError)) throw cause;
    throw usageError(`Invalid port "${given}": ${cause.message}`, { cause });
  }
}

/** Returns the name of the mapping's node, `*` for any, or "" if the node was removed. */
function nodeOf(spec: ClusterSpec, { node }: PortMapping): string {
  return node === undefined ? "*" : workersOf(spec).find(({ number }) => node === `worker-${number}`)?.node ?? "";
}
