/** The balancer of a live cluster, whose log says when it has stopped using an apiserver. */
import { isRecord } from "../../../base/json.ts";
import { dataDirectory } from "../../../cluster/directory/mod.ts";
import { adminTls } from "../../../cluster/host/access/mod.ts";
import { backendChanges } from "../../../cluster/host/balancer/mod.ts";
import { balancerUrl, type ClusterSpec, instancesOf, tcpEndpoint } from "../../../cluster/model/mod.ts";
import type { Platform } from "../../../platform/mod.ts";
import { passiveTransport } from "../clients/connections.ts";
import { readLogTail } from "./member_log.ts";
import type { Balancer, BalancerChange } from "./subject.ts";

export function liveBalancer(spec: ClusterSpec, platform: Platform): Balancer {
  const sinceWallMs = platform.clock.now();
  const tls = adminTls(spec);
  const apiServers = instancesOf(spec).filter(({ kind }) => kind === "apiserver");
  const names = new Map(apiServers.map((each) => [tcpEndpoint(each).address, each.name]));
  return {
    connect: () => passiveTransport(balancerUrl(spec), tls, platform),
    changes: async () =>
      (await readLogTail(dataDirectory(spec.name), "balancer"))
        .flatMap((line) => parseBalancerChange(line, names) ?? [])
        .filter(({ wallMs }) => wallMs >= sinceWallMs),
    [Symbol.dispose]() {},
  };
}

/** Returns null for a line that is not about a change, or that only counts earlier ones. @param names by address */
export function parseBalancerChange(line: string, names: ReadonlyMap<string, string>): BalancerChange | null {
  let fields: unknown;
  try {
    fields = JSON.parse(line);
  } catch {
    return null;
  }
  if (!isRecord(fields) || fields.repeats !== undefined) return null;
  const change = backendChanges.find((each) => each === fields.change);
  const address = String(fields.address);
  const wallMs = Date.parse(String(fields.time));
  if (change === undefined || Number.isNaN(wallMs)) return null;
  return { wallMs, apiServer: names.get(address) ?? address, change };
}
