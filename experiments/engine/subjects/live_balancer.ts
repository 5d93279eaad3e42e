/** The balancer of a live cluster, whose log says when it has stopped using an apiserver. */
import { isRecord } from "../../../base/json.ts";
import { dataDirectory } from "../../../cluster/directory/mod.ts";
import { adminTls } from "../../../cluster/host/access/mod.ts";
import { backendChanges } from "../../../cluster/host/balancer/mod.ts";
import { balancerUrl, type ClusterSpec, instancesOf, tcpEndpoint } from "../../../cluster/model/mod.ts";
import { logRepeatLimits } from "../../../platform/limits.ts";
import type { Platform } from "../../../platform/mod.ts";
import type { Doubt } from "../../report/doubts.ts";
import { passiveTransport } from "../clients/connections.ts";
import { readLogTail } from "./member_log.ts";
import type { Balancer, BalancerChange } from "./subject.ts";

const repeatsCaveat: Doubt = {
  code: "record-incomplete",
  text: `The balancer logs only ${logRepeatLimits.lines} equal changes of an apiserver in a row, and has ` +
    "had that many. Later outages may lack their reason, or name an earlier event.",
};

export function liveBalancer(spec: ClusterSpec, platform: Platform): Balancer {
  const sinceWallMs = platform.clock.now();
  const tls = adminTls(spec);
  const apiServers = instancesOf(spec).filter(({ kind }) => kind === "apiserver");
  const names = new Map(apiServers.map((each) => [tcpEndpoint(each).address, each.name]));
  return {
    connect: () => passiveTransport(balancerUrl(spec), tls, platform),
    async history() {
      const lines = await readLogTail(dataDirectory(spec.name), "balancer");
      const all = lines.flatMap((line) => parseBalancerChange(line, names) ?? []);
      const series = Map.groupBy(all, ({ apiServer, change }) => `${apiServer} ${change}`);
      const mayLack = series.values().some(({ length }) => length >= logRepeatLimits.lines);
      return { changes: all.filter(({ wallMs }) => wallMs >= sinceWallMs), caveats: mayLack ? [repeatsCaveat] : [] };
    },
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
