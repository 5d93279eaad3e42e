/** Creates Services and Ingresses from flags alone. */
import { portNameProblems, portNumberProblems } from "../../../../../api/names.ts";
import { ingresses, services } from "../../../../../api/resources.ts";
import { kubectlError } from "../errors.ts";
import type { KubectlCommand } from "../session.ts";
import { numberOrName, portNumber, splitPair, unlessEmpty } from "../values.ts";
import { generatorCommand } from "./generator.ts";

const serviceFlags = {
  ClusterIP: { clusterip: { value: "<address>|None" } },
  NodePort: { nodePort: { value: "<number>" } },
  LoadBalancer: {},
  ExternalName: { externalName: { value: "<host>" } },
};

export function createService(type: keyof typeof serviceFlags): KubectlCommand {
  const isAlias = type === "ExternalName";
  return generatorCommand({
    summary: `create a Service of the type ${type}`,
    examples: [
      `create service ${type.toLowerCase()} shop ${isAlias ? "--external-name=example.com" : "--tcp=80:8080"}`,
    ],
    flags: { tcp: { value: "<port>:<targetPort>" }, ...serviceFlags[type] },
    required: isAlias ? ["externalName"] : [],
    info: services,
    failure: `failed to create ${type} service: `,
    generate(session, name) {
      const { given } = session;
      const clusterIP = given.text("clusterip") || undefined;
      const ports = given.list("tcp").map((text) => {
        const [first = "", second = first] = text.split(":");
        const port = portNumber(first, "ParseUint");
        if (port > 0xffff) throw kubectlError(`strconv.ParseUint: parsing "${first}": value out of range`);
        const targetPort = numberOrName(second);
        for (const each of [port, targetPort]) {
          const problems = typeof each === "number" ? portNumberProblems(each) : portNameProblems(each);
          if (problems.length > 0) throw kubectlError(problems.join(","));
        }
        return {
          name: text.replaceAll(":", "-"),
          port,
          targetPort,
          protocol: "TCP",
          nodePort: session.integer("nodePort") || undefined,
        };
      });
      if (ports.length === 0 && clusterIP !== "None" && !isAlias) {
        throw kubectlError("at least one tcp port specifier must be provided");
      }
      const labels = { app: name };
      const spec = {
        type,
        selector: labels,
        ports: unlessEmpty(ports),
        clusterIP,
        externalName: given.text("externalName"),
      };
      return { metadata: { labels }, spec, status: { loadBalancer: {} } };
    },
  });
}

export const createIngress = generatorCommand({
  summary: "route HTTP requests to Services by host and path",
  examples: ["create ingress front --rule='shop.example/*=shop:80'"],
  flags: {
    rule: { value: "<host/path=service:port[,tls[=secret]]>" },
    class: { value: "<name>" },
    annotation: { value: "<key=value>" },
    defaultBackend: { value: "<service:port>" },
  },
  info: ingresses,
  failure: "failed to create ingress: ",
  generate({ given }) {
    const fallback = given.text("defaultBackend");
    const rules = given.all("rule").map(parseRule);
    if (!fallback && rules.length === 0) {
      throw kubectlError(
        "not enough information provided: every ingress has to either specify a default-backend (which catches all traffic) or a list of rules (which catch specific paths)",
      );
    }
    const annotations = given.all("annotation").map(splitPair);
    const wrong = annotations.find(([, value]) => value === undefined);
    if (wrong) throw kubectlError(`annotation ${wrong[0]} is invalid and should be in format key=[value]`);
    const tls = [...Map.groupBy(rules.filter(({ hasTls }) => hasTls), ({ secretName }) => secretName)]
      .map(([secretName, group]) => ({
        secretName,
        hosts: unlessEmpty([...new Set(group.flatMap(({ host }) => host ?? []))]),
      }));
    const spec = {
      ingressClassName: given.text("class") || undefined,
      defaultBackend: fallback ? backendOf(fallback) : undefined,
      rules: unlessEmpty(
        [...Map.groupBy(rules, ({ host }) => host)].map(([host, group]) => ({
          host,
          http: { paths: group.map(({ route }) => route) },
        })),
      ),
      tls: unlessEmpty(tls.filter(({ secretName, hosts }) => secretName || hosts)),
    };
    return {
      metadata: { annotations: unlessEmpty(Object.fromEntries(annotations)) },
      spec,
      status: { loadBalancer: {} },
    };
  },
});

interface Rule {
  readonly host: string | undefined;
  readonly route: object;
  readonly hasTls: boolean;
  readonly secretName: string | undefined;
}

function parseRule(text: string): Rule {
  const [, host, path, star, backend, tls, secretName] =
    /^([\w*.-]+)?(\/[^=]*?)(\*)?=([\w-]+:[\w-]+)(,tls(?:=([\w.-]+))?)?$/.exec(text) ?? [];
  if (backend === undefined) {
    throw kubectlError(`rule ${text} is invalid and should be in format host/path=svcname:svcport[,tls[=secret]]`);
  }
  return {
    host,
    route: { path, pathType: star ? "Prefix" : "Exact", backend: backendOf(backend) },
    hasTls: tls !== undefined,
    secretName,
  };
}

function backendOf(text: string): object {
  const [name, given, ...surplus] = text.split(":");
  if (given === undefined || surplus.length > 0) {
    throw kubectlError("default-backend should be in format servicename:serviceport");
  }
  const port = numberOrName(given);
  return { service: { name, port: typeof port === "number" ? { number: port } : { name: port } } };
}
