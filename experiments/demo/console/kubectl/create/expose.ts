import { asRecord, getPath, isRecord, items, type Json, text } from "../../../../../api/json_value.ts";
import { services } from "../../../../../api/resources.ts";
import { groupKindText } from "../discovery.ts";
import { kubectlError } from "../errors.ts";
import { filenameFlag } from "../files.ts";
import { podTemplateOf } from "../pod_template.ts";
import { type Found, selectObjects, targetOf } from "../selection.ts";
import type { KubectlCommand, KubectlSession } from "../session.ts";
import { numberOrName, parseLabels, portNumber, unlessEmpty } from "../values.ts";
import { writeFlags, Writer } from "../writer.ts";
import { generated } from "./generator.ts";

export const expose: KubectlCommand = {
  summary: "create a Service for the pods of a workload",
  examples: ["expose deployment shop --port=80", "expose deployment shop --type=NodePort --port=8080 --target-port=80"],
  flags: {
    ...filenameFlag,
    ...writeFlags,
    name: { value: "<name>" },
    port: { value: "<port>" },
    targetPort: { value: "<port>" },
    protocol: { value: "TCP|UDP" },
    type: { value: "ClusterIP|NodePort|LoadBalancer" },
    selector: { value: "<key=value,...>" },
    labels: { short: "-l", value: "<key=value,...>" },
    clusterIp: { value: "<address>|None" },
  },
  async run(session) {
    const { given } = session;
    const writer = new Writer(session);
    for (const found of await selectObjects(session, given.operands, { labelSelector: "" })) {
      if (!["Pod", "Service", "ReplicationController", "Deployment", "ReplicaSet"].includes(found.info.kind)) {
        throw kubectlError(`cannot expose a ${groupKindText(found.info)}`);
      }
      const spec = {
        selector: parseLabels(given.text("selector")) ?? selectorOf(found),
        ports: unlessEmpty(portsOf(session, found)),
        type: given.text("type") || undefined,
        clusterIP: given.text("clusterIp") || undefined,
      };
      const metadata = { labels: parseLabels(given.text("labels")) ?? found.object.metadata?.labels };
      const name = given.text("name") || targetOf(found.object).name.slice(0, 63);
      writer.report(
        await writer.create(generated(session, services, name, { metadata, spec, status: { loadBalancer: {} } })),
        "exposed",
      );
    }
  },
};

function selectorOf({ info, object }: Found): Json {
  const selector = info.kind === "Pod" ? object.metadata?.labels : getPath(object, "spec", "selector");
  const failure = "couldn't retrieve selectors via --selector flag or introspection";
  if (!isRecord(selector)) {
    throw kubectlError(
      `${failure}: ${
        info.kind === "Pod" ? "the pod has no labels and cannot be exposed" : "the service has no pod selector set"
      }`,
    );
  }
  if (info.group === "") return selector;
  if (selector.matchExpressions) {
    throw kubectlError(`${failure}: couldn't convert expressions to map-based selector format`);
  }
  return asRecord(selector.matchLabels);
}

function portsOf({ given }: KubectlSession, { object }: Found): Json[] {
  const declared = podTemplateOf(object)?.spec?.containers.flatMap(({ ports = [] }) => ports) ??
    items(getPath(object, "spec", "ports"));
  const known = declared.map(asRecord).map((each) => ({
    port: each.containerPort ?? each.port,
    protocol: text(each.protocol),
  }));
  const numbers = given.text("port")
    ? given.list("port").map((each) => portNumber(each))
    : [...new Set(known.map(({ port }) => port))];
  if (numbers.length === 0 && given.text("clusterIp") !== "None") {
    throw kubectlError("couldn't find port via --port flag or introspection");
  }
  const target = given.text("targetPort");
  const wanted = given.text("protocol");
  return numbers.flatMap((port, at) => {
    const protocols = wanted
      ? [wanted]
      : unlessEmpty(known.filter((each) => each.port === port).map(({ protocol }) => protocol)) ??
        ["TCP"];
    return protocols.map((protocol) => ({
      name: protocols.length > 1
        ? `port-${at + 1}-${protocol.toLowerCase()}`
        : numbers.length > 1
        ? `port-${at + 1}`
        : undefined,
      port,
      protocol,
      targetPort: target ? numberOrName(target) : port,
    }));
  });
}
