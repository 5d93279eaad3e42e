import { parseWithBigints } from "../../../../../api/codec/json.ts";
import type { Pod, Service } from "../../../../../api/gen/types.ts";
import { stringifyWithBigints } from "../../../../../api/go_text.ts";
import { portNumberProblems } from "../../../../../api/names.ts";
import { pods, services } from "../../../../../api/resources.ts";
import { ApiError, badRequest, serviceUnavailable } from "../../../../../api/status.ts";
import { utf8 } from "../../../../../base/bytes.ts";
import type { HttpRequest, HttpResult } from "../../../images/types.ts";
import { needsInstalledVersion } from "../../types.ts";
import { slicesOf } from "../describe/network.ts";
import { failureText } from "../errors.ts";
import type { KubectlCommand, KubectlSession } from "../session.ts";
import { modelOf } from "./container.ts";
import { serve } from "./listeners.ts";

export const proxy: KubectlCommand = {
  summary: "let curl reach the API at localhost:8001",
  examples: ["proxy"],
  flags: { port: { short: "-p", value: "<number>" } },
  async run(session) {
    const port = session.integer("port") ?? 8001;
    if (portNumberProblems(port).length > 0) throw needsInstalledVersion(`The port ${port}`);
    const respond = (request: HttpRequest) =>
      requestApi(session, request).catch((error): HttpResult => {
        if (session.context.signal.aborted) return { failure: "emptyReply", message: "The proxy has ended." };
        if (!(error instanceof ApiError)) return { status: 500, headers: {}, body: `${failureText(error)}\n` };
        return {
          status: error.code,
          headers: { "content-type": "application/json" },
          body: JSON.stringify(error.status, null, 2),
        };
      });
    await serve(session, [{ port, greeting: `Starting to serve on 127.0.0.1:${port}`, respond }]);
  },
};

/** Sends a request to the API. The simulated apiserver has no connection to pods, so those to them go to the model. */
async function requestApi(session: KubectlSession, request: HttpRequest): Promise<HttpResult> {
  const { method, path, headers, body } = request;
  const [, namespace = "", kind, name = "", port = "", rest = ""] =
    /^\/api\/v1\/namespaces\/([\w-]+)\/(pods|services)\/(?:http:)?(\w[\w.-]*)(?::([\w-]*))?\/proxy(\/.*)$/s.exec(
      path,
    ) ?? [];
  if (kind !== undefined) {
    const [host, number] = await (kind === "pods" ? podAddress : endpointAddress)(session, { namespace, name, port });
    const result = await modelOf(session).request(host, number, {
      ...request,
      path: rest,
      signal: session.context.signal,
    });
    if (!("failure" in result) || result.failure === "notModelled") return result;
    const problem = result.failure === "refused" ? "connect: connection refused" : "i/o timeout";
    throw serviceUnavailable(
      `error trying to reach service: ${
        result.failure === "emptyReply" ? "EOF" : `dial tcp ${host}:${number}: ${problem}`
      }`,
    );
  }
  if (
    !/^\/(?!\/)[!-~]*$/.test(path) ||
    /[?&]watch\b|\/watch\/|\/(pods|services|nodes)\/[^/]+\/(log|exec|attach|portforward|proxy)\b/.test(path)
  ) {
    return { failure: "notModelled", message: `A request for ${path} is not modelled.` };
  }
  const response = await session.transport(path, {
    method,
    headers: { ...headers },
    ...body !== "" && { body: utf8(body) },
  });
  const text = await response.text();
  const type = response.headers.get("content-type") ?? "text/plain";
  // Kubernetes indents JSON for curl and wget.
  const isJson = type.startsWith("application/json") && text !== "";
  return {
    status: response.status,
    headers: { "content-type": type },
    body: isJson ? stringifyWithBigints(parseWithBigints(text), 2) : text,
  };
}

type Target = Readonly<Record<"namespace" | "name" | "port", string>>;

async function podAddress({ client }: KubectlSession, { namespace, name, port }: Target): Promise<[string, number]> {
  const { spec, status } = await client.get<Pod>(pods, name, namespace);
  if (!status?.podIP) throw badRequest("address not allowed");
  return [
    status.podIP,
    port ? Number(port) : spec?.containers.flatMap(({ ports = [] }) => ports)[0]?.containerPort ?? 80,
  ];
}

async function endpointAddress(
  session: KubectlSession,
  { namespace, name, port }: Target,
): Promise<[string, number]> {
  const service = await session.client.get<Service>(services, name, namespace);
  const numbered = service.spec?.ports?.find((each) => String(each.port) === port);
  if (/^\d+$/.test(port) && !numbered) throw serviceUnavailable(`no service port ${port} found for service "${name}"`);
  const addresses = (await slicesOf(session, service)).flatMap(({ ports, endpoints }) => {
    const number = ports?.find(({ name = "" }) => name === (numbered ? numbered.name ?? "" : port))?.port;
    return (endpoints ?? []).flatMap(({ addresses: [host], conditions }): [string, number][] =>
      host && number && conditions?.ready !== false ? [[host, number]] : []
    );
  });
  const chosen = addresses[Math.floor(session.context.subject.platform.random.next() * addresses.length)];
  if (chosen === undefined) {
    throw serviceUnavailable(`no endpoints available for service "${name}${port && `:${port}`}"`);
  }
  return chosen;
}
