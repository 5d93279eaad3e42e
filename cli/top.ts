import { getPath, items, text } from "../api/json_value.ts";
import { parseInteger, parseMilli } from "../api/quantity.ts";
import type { RestClient } from "../client/types.ts";
import { notReadyError } from "../cluster/system/mod.ts";
import { cliPlatform } from "../cluster/host/access/mod.ts";
import type { ClusterSpec } from "../cluster/model/mod.ts";
import { sparkline, usageBar } from "./charts.ts";
import { adminApiClient } from "./addons.ts";
import { print, redraw, table } from "./output.ts";

export interface TopOptions {
  readonly namespace: string | undefined;
  readonly sort: "cpu" | "memory";
  readonly limit: number;
  readonly watch: boolean;
  readonly output: "text" | "json";
}

interface Amounts {
  readonly cpuMillis: number;
  readonly memoryBytes: number;
}

const api = "/apis/metrics.k8s.io/v1beta1";
const periodMs = 2_000;

/** Implements `cluster top`: shows the busiest nodes and pods with their recent usage history. */
export async function top(spec: ClusterSpec, options: TopOptions): Promise<void> {
  const client = await adminApiClient(spec);
  const { timers } = cliPlatform();
  const isJson = options.output === "json";
  async function render(): Promise<string> {
    const busiest = await readBusiest(client, options);
    return isJson ? JSON.stringify(busiest, null, options.watch ? 0 : 2) : draw(busiest, options);
  }
  let rendered = await render();
  if (!options.watch) return print(rendered);
  for (;;) {
    if (isJson) print(rendered);
    else redraw(rendered.split("\n"));
    await timers.sleep(periodMs);
    // Show errors instead of exiting, because users watch this during outages.
    rendered = await render().catch(({ message }: Error) => isJson ? JSON.stringify({ error: message }) : message);
  }
}

async function readBusiest(client: RestClient, { namespace, sort, limit }: TopOptions) {
  const key = sort === "cpu" ? "cpuMillis" : "memoryBytes";
  const pathOf = (resource: string, namespace = "") => `${api}${namespace && `/namespaces/${namespace}`}/${resource}`;

  async function read(path: string): Promise<unknown> {
    const response = await client.raw(path);
    const body = await response.text();
    if (response.ok) return JSON.parse(body);
    if (response.status === 404) return undefined;
    throw notReadyError(`Metrics are not available: status ${response.status}`, {
      hint: "deno task cluster addons list",
    });
  }

  async function busiestOf(resource: string, within?: string) {
    const list = await read(pathOf(resource, within));
    if (list === undefined) {
      throw notReadyError("This cluster does not collect usage metrics", {
        hint: "deno task cluster addons enable metrics",
      });
    }
    const all = items(getPath(list, "items")).map((item) => ({
      name: text(getPath(item, "metadata", "name")),
      namespace: text(getPath(item, "metadata", "namespace")) || undefined,
      ...sumOf([item, ...items(getPath(item, "containers"))].map((each) => getPath(each, "usage"))),
    }));
    const busiest = [];
    for (const each of all.sort((a, b) => b[key] - a[key]).slice(0, limit)) {
      const points = items(getPath(await read(`${pathOf(resource, each.namespace)}/${each.name}/history`), "points"));
      busiest.push({ ...each, history: points.map((point) => sumOf([getPath(point, "usage")])[key]) });
    }
    return { count: all.length, busiest };
  }

  const [nodes, pods] = await Promise.all([busiestOf("nodes"), busiestOf("pods", namespace)]);
  const withAllocatable = [];
  for (const each of nodes.busiest) {
    withAllocatable.push({
      ...each,
      allocatable: sumOf([getPath(await read(`/api/v1/nodes/${each.name}`), "status", "allocatable")]),
    });
  }
  return { nodes: { ...nodes, busiest: withAllocatable }, pods };
}

function sumOf(quantities: readonly unknown[]): Amounts {
  const sum = (name: string, parse: (text: string) => number) =>
    quantities.reduce<number>((all, each) => all + parse(text(getPath(each, name)) || "0"), 0);
  return { cpuMillis: sum("cpu", parseMilli), memoryBytes: sum("memory", parseInteger) };
}

function draw({ nodes, pods }: Awaited<ReturnType<typeof readBusiest>>, { sort }: TopOptions): string {
  const cpu = ({ cpuMillis }: Amounts) => `${cpuMillis}m`;
  const memory = ({ memoryBytes }: Amounts) => `${Math.round(memoryBytes / 1024 ** 2)}Mi`;
  const history = `${sort.toUpperCase()}, 5 MINUTES`;
  const nodeRows = nodes.busiest.map((node) => [
    node.name,
    `${usageBar(node.cpuMillis, node.allocatable.cpuMillis)} ${cpu(node)}`,
    `${usageBar(node.memoryBytes, node.allocatable.memoryBytes)} ${memory(node)}`,
    sparkline(node.history),
  ]);
  const podRows = pods.busiest.map((
    pod,
  ) => [pod.namespace ?? "", pod.name, cpu(pod), memory(pod), sparkline(pod.history)]);
  return [
    table(["NODE", "CPU", "MEMORY", history], nodeRows),
    table(["NAMESPACE", "POD", "CPU", "MEMORY", history], podRows),
    `${nodeRows.length} of ${nodes.count} nodes and ${podRows.length} of ${pods.count} pods, by ${sort}`,
  ].join("\n\n");
}
