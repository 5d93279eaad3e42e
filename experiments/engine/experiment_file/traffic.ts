import { omitUndefined } from "../../../base/objects.ts";
import type { ConfigBuilder, DocumentNode } from "../../../cluster/compat/config/mod.ts";
import { objectText } from "../../objects/objects.ts";
import { probesFor } from "../clients/probes.ts";
import * as limits from "../limits.ts";
import { readClientPod, readExactTexts } from "./commands.ts";
import { type FieldValues, readFields, trafficFields } from "./fields.ts";
import { parseObjectReference, placedResources, workloadResources } from "./references.ts";
import type { ApplicationTraffic, ClientPod, ControllerFile, Traffic } from "./types.ts";

const kinds = Object.keys(trafficFields) as (keyof typeof trafficFields)[];

/** Reads the list of traffic. Items that would have the same name are numbered. */
export function readTraffic(reader: ConfigBuilder, tree: DocumentNode): Traffic[] {
  const items = reader.items(tree);
  if (items.length > limits.maxTraffic) reader.refuse(tree, `too many: the limit is ${limits.maxTraffic}`);
  const given = items.slice(0, limits.maxTraffic).flatMap((item) => readItem(reader, item) ?? []);
  const [controller, ...surplus] = given.flatMap((each) => each.kind === "api" && each.controllerPath ? [each] : []);
  const others = given.filter((each) => each !== controller);
  if (surplus.length > 0) reader.refuse(tree, "takes only one item with controller");
  else if (others.filter(probesControlPlane).length > 1) reader.refuse(tree, "takes only one item with controlPlane");
  // The controller's probe runs beside the others, so its item joins theirs if the file has both.
  const joined = controller?.controllerPath && { controllerPath: controller.controllerPath, line: controller.line };
  const all = joined && others.some(probesControlPlane)
    ? others.map((each) => probesControlPlane(each) ? { ...each, ...joined } : each)
    : given;
  return all.map((each, i) =>
    all.findIndex(({ name }) => name === each.name) === i ? each : { ...each, name: `${each.name}#${i + 1}` }
  );
}

function readItem(reader: ConfigBuilder, tree: DocumentNode): Traffic | undefined {
  const kind = reader.kindOf(tree, kinds);
  const common = (given: { name: string | undefined; rate: number; timeout: number }, name: string) => ({
    name: given.name || name,
    line: tree.line,
    rate: given.rate,
    timeoutMs: given.timeout,
  });
  let headers: Record<string, string> = {};
  const headerField = { headers: (each: DocumentNode) => void (headers = readHeaders(reader, each)) };
  switch (kind) {
    case undefined:
      return undefined;
    case "service": {
      const given = readFields(reader, tree, trafficFields.service, headerField);
      if (given?.protocol === "tcp" && (given.keepAlive || (given.path ?? given.host) !== undefined)) {
        return void reader.refuse(tree, "protocol tcp sends no request: leave out path, host and keepAlive");
      }
      const request = given && requestOf(reader, tree, given, headers);
      return request &&
        { ...given, ...common(given, `service/${given.service}`), ...request, kind, target: given.service };
    }
    case "ingress": {
      const given = readFields(reader, tree, trafficFields.ingress, headerField);
      const request = given && requestOf(reader, tree, given, headers);
      return request &&
        {
          ...given,
          ...common(given, `ingress/${given.ingress}`),
          ...request,
          kind,
          port: undefined,
          target: given.ingress,
        };
    }
    case "pod": {
      let pod: ClientPod | undefined;
      const given = readFields(reader, tree, trafficFields.pod, { pod: (each) => pod = readClientPod(reader, each) });
      const pace = { rate: 50, timeout: 1_000 };
      const value = tree.kind === "mapping" ? tree.entries.get("database") : undefined;
      const database = given && value &&
        reader.value(value, () => parseObjectReference(given.database ?? "", given.namespace, placedResources));
      return given && pod && { ...given, ...common({ ...given, ...pace }, "client"), kind, pod, database };
    }
    case "lease": {
      const given = readFields(reader, tree, trafficFields.lease);
      return given && { ...given, ...common(given, `lease/${given.lease}`), kind, target: given.lease };
    }
    case "workload": {
      const given = readFields(reader, tree, trafficFields.workload);
      const value = tree.kind === "mapping" ? tree.entries.get(kind) : undefined;
      if (given === undefined || value === undefined) return undefined;
      const object = reader.value(
        value,
        () => parseObjectReference(given.workload, given.namespace, [...workloadResources, "replicasets"]),
      );
      const name = object && objectText(object.resource.slice(0, -1), object);
      return object && { ...common(given, name ?? ""), kind, object, ready: given.ready };
    }
    case "api": {
      // `api: {rate: 100}` is as natural as `api: 100rps`.
      const given = readFields(reader, flattened(tree, kind), trafficFields.api);
      return given &&
        {
          ...common({ ...given, rate: given.api ?? given.rate }, kind),
          kind,
          ...omitUndefined({ probe: given.probe }),
        };
    }
    case "controlPlane": {
      const given = readFields(reader, flattened(tree, kind), trafficFields.controlPlane);
      return given && {
        ...common({ ...given, rate: given.controlPlane ?? given.rate }, "control-plane"),
        kind: "api",
        probesControlPlane: true,
      };
    }
    case "controller": {
      const given = readFields(reader, tree, trafficFields.controller);
      const { rate, timeout } = trafficFields.controlPlane;
      return given && {
        ...common({ name: undefined, rate: rate.default, timeout: timeout.default }, "control-plane"),
        kind: "api",
        probesControlPlane: true,
        controllerPath: reader.pathOf(given.controller),
      };
    }
    case "store": {
      const given = readFields(reader, flattened(tree, kind), trafficFields.store);
      return given &&
        {
          ...common({ ...given, rate: given.store ?? given.rate }, kind),
          kind,
          ...omitUndefined({ windowMs: given.window }),
        };
    }
  }
}

function readHeaders(reader: ConfigBuilder, tree: DocumentNode): Record<string, string> {
  const entries = Object.entries(readExactTexts(reader, tree)).map(([name, value]) =>
    [name.toLowerCase(), value.trim()] as const
  );
  for (const [name, value] of entries) {
    if (!/^[\w!#$%&'*+.^`|~-]+$/.test(name)) reader.refuse(tree, `"${name}" is not the name of a header`);
    else if (/[^\t\x20-\x7e]/.test(value)) reader.refuse(tree, `${name} must be one line of ASCII`);
    else if (["content-length", "transfer-encoding", "connection"].includes(name)) {
      reader.refuse(tree, `${name} follows from body and keepAlive: leave it out`);
    }
  }
  return Object.fromEntries(entries);
}

function requestOf(
  reader: ConfigBuilder,
  tree: DocumentNode,
  given: Omit<FieldValues<typeof trafficFields.service>, "service" | "port" | "via">,
  { host = given.host, ...headers }: Readonly<Record<string, string>>,
): Required<Pick<ApplicationTraffic, "host" | "headers" | "ca">> | undefined {
  if (
    given.protocol === "tcp" && ((given.method ?? given.body ?? host) !== undefined || Object.keys(headers).length > 0)
  ) {
    return void reader.refuse(tree, "protocol tcp sends no request: leave out method, body and headers");
  }
  if (given.ca !== undefined && given.protocol !== "https") return void reader.refuse(tree, "ca needs protocol: https");
  const caTree = tree.kind === "mapping" ? tree.entries.get("ca") : undefined;
  const path = caTree && reader.value(caTree, (text) => reader.pathOf(text));
  return { host, headers, ca: path === undefined ? undefined : { path, pem: "" } };
}

function flattened(tree: DocumentNode, kind: string): DocumentNode {
  const inner = tree.kind === "mapping" ? tree.entries.get(kind) : undefined;
  if (tree.kind !== "mapping" || inner?.kind !== "mapping") return tree;
  return { ...tree, entries: new Map([...[...tree.entries].filter(([name]) => name !== kind), ...inner.entries]) };
}

export function checksRegisters(traffic: Traffic): boolean {
  return traffic.kind === "pod" && traffic.check === "registers";
}

export function probesControlPlane(traffic: Traffic): boolean {
  return traffic.kind === "api" && traffic.probesControlPlane === true;
}

export function controllerOf(traffic: readonly Traffic[]): ControllerFile | undefined {
  return traffic.flatMap((each) => each.kind === "api" && each.controller || [])[0];
}

/** Returns the probes that an item runs beside its requests. */
export function probesOf(traffic: Traffic): readonly string[] {
  if (traffic.kind !== "api") return [];
  return traffic.probesControlPlane
    ? probesFor(traffic).map(({ name }) => name)
    : traffic.probe === undefined
    ? []
    : [traffic.probe];
}

/** Returns the name under which a probe has its figures, such as `api/bind`. */
export function probeTrafficName({ name }: Pick<Traffic, "name">, probe: string): string {
  return `${name}/${probe}`;
}

/** Returns all that has figures and limits, in the order of a report: the items, and then their probes. */
export function withProbes(traffic: readonly Traffic[]): Traffic[] {
  const probes = traffic.flatMap((each) =>
    probesOf(each).map((probe) => ({ ...each, name: probeTrafficName(each, probe) }))
  );
  return [...traffic, ...probes];
}
