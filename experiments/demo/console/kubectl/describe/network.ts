import type {
  EndpointAddress,
  Endpoints,
  EndpointSlice,
  Ingress,
  IngressBackend,
  Service,
} from "../../../../../api/gen/types.ts";
import { endpointSlices, services } from "../../../../../api/resources.ts";
import { nullIfNotFound } from "../../../../../client/errors.ts";
import { targetOf } from "../selection.ts";
import type { KubectlSession } from "../session.ts";
import {
  annotationsText,
  fields,
  header,
  indented,
  labelsAndAnnotations,
  type Lines,
  listed,
  names,
  pairs,
  section,
} from "./layout.ts";

const maxShownEndpoints = 3;

export async function slicesOf({ client }: KubectlSession, service: Service): Promise<EndpointSlice[]> {
  const { name, namespace } = targetOf(service);
  return (await client.list<EndpointSlice>(endpointSlices, {
    namespace,
    labelSelector: `kubernetes.io/service-name=${name}`,
  })).items;
}

function endpointsText(slices: readonly EndpointSlice[], portName = ""): string {
  if (slices.length === 0) return "<none>";
  const all = slices.flatMap(({ ports, endpoints }) => {
    const suffixes = ports?.length
      ? ports.filter(({ name = "" }) => name === portName).map(({ port }) => `:${port}`)
      : [""];
    return suffixes.flatMap((suffix) =>
      (endpoints ?? []).filter(({ conditions }) => conditions?.ready !== false).map(({ addresses }) =>
        addresses[0] + suffix
      )
    );
  });
  const more = all.length - maxShownEndpoints;
  return all.slice(0, maxShownEndpoints).join(",") + (more > 0 ? ` + ${more} more...` : "");
}

export async function describeService(service: Service, session: KubectlSession): Promise<Lines> {
  const { spec = {}, status } = service;
  const slices = await slicesOf(session, service);
  return [
    names(service),
    labelsAndAnnotations(service),
    fields({
      Selector: pairs(spec.selector).join(",") || "<none>",
      Type: spec.type,
      "IP Family Policy": spec.ipFamilyPolicy,
      "IP Families": spec.ipFamilies?.join(",") ?? "<none>",
      IP: spec.clusterIP ?? "",
      IPs: spec.clusterIPs?.join(",") ?? "<none>",
      "External IPs": spec.externalIPs?.join(","),
      "Desired LoadBalancer IP": spec.loadBalancerIP,
      "External Name": spec.externalName,
      "LoadBalancer Ingress": status?.loadBalancer?.ingress?.map(({ ip, ipMode, hostname }) =>
        ipMode ? `${ip} (${ipMode})` : ip ?? hostname
      ).join(", "),
    }),
    spec.ports?.map(({ name, port, targetPort, nodePort, protocol }) =>
      fields({
        Port: `${name ?? "<unset>"}\t${port}/${protocol}`,
        TargetPort: `${targetPort}/${protocol}`,
        NodePort: nodePort && `${name ?? "<unset>"}\t${nodePort}/${protocol}`,
        Endpoints: endpointsText(slices, name),
      })
    ),
    fields({
      "Session Affinity": spec.sessionAffinity,
      "External Traffic Policy": spec.externalTrafficPolicy,
      "Internal Traffic Policy": spec.internalTrafficPolicy,
      "HealthCheck NodePort": spec.healthCheckNodePort,
      "LoadBalancer Source Ranges": spec.loadBalancerSourceRanges?.join(","),
      "Traffic Distribution": spec.trafficDistribution,
    }),
  ];
}

export function describeEndpoints(endpoints: Endpoints): Lines {
  const ips = (list?: readonly EndpointAddress[]) => list?.map(({ ip }) => ip).join(",") ?? "<none>";
  const subsets = endpoints.subsets?.map(({ addresses, notReadyAddresses, ports }) =>
    indented(
      fields({ Addresses: ips(addresses), NotReadyAddresses: ips(notReadyAddresses) }),
      section(
        "Ports",
        ports &&
          [
            header("Name", "Port", "Protocol"),
            ports.map(({ name = "<unset>", port, protocol }) => `${name}\t${port}\t${protocol}`),
          ],
      ),
    ).join("\n") + "\n"
  );
  return [names(endpoints), labelsAndAnnotations(endpoints), "Subsets:", subsets];
}

export async function describeIngress(ingress: Ingress, session: KubectlSession): Promise<Lines> {
  const { metadata, spec = {}, status } = ingress;
  async function backendText({ service: wanted }: IngressBackend): Promise<string> {
    if (wanted === undefined) return "(The description of this backend is not modelled.)";
    const port = wanted.port?.number ?? wanted.port?.name;
    const service = await session.client.get<Service>(services, wanted.name, metadata?.namespace).catch(nullIfNotFound);
    const portName = service?.spec?.ports?.find((each) => each.port === port || each.name === port)?.name;
    return `${wanted.name}:${port} (${
      service
        ? endpointsText(await slicesOf(session, service), portName)
        : `<error: services "${wanted.name}" not found>`
    })`;
  }
  const fallback = spec.defaultBackend ? await backendText(spec.defaultBackend) : "<default>";
  const rules: string[] = [];
  for (const { host = "*", http } of spec.rules ?? []) {
    if (http) rules.push(`${host}\t`);
    for (const { path = "", backend } of http?.paths ?? []) rules.push(`  \t${path} \t${await backendText(backend)}`);
  }
  return [
    fields({
      Name: metadata?.name,
      Labels: listed(pairs(metadata?.labels)),
      Namespace: metadata?.namespace,
      Address: status?.loadBalancer?.ingress?.map(({ ip, hostname }) => ip ?? hostname).join(",") ?? "",
      "Ingress Class": spec.ingressClassName ?? "<none>",
      "Default backend": fallback,
    }),
    section(
      "TLS",
      spec.tls?.map(({ secretName, hosts = [] }) =>
        `${secretName ? `${secretName} terminates` : "SNI routes"} ${hosts.join(",")}`
      ),
    ),
    section("Rules", [header("Host", "Path", "Backends"), rules.length > 0 ? rules : `*\t*\t${fallback}`]),
    `Annotations:\t${annotationsText(metadata?.annotations)}`,
  ];
}
