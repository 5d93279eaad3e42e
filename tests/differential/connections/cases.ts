import type { Json } from "../../../api/json_value.ts";
import { request } from "../requests/case.ts";
import type { ApiRequest } from "../servers.ts";
import { ports } from "./backend.ts";
import type { Call } from "./client.ts";
import { backendAddress as ip } from "./mod.ts";

const core = "/api/v1/namespaces/default";

function pod(name: string, spec: Json, status?: Json): ApiRequest[] {
  const containers = [{ name: "c", image: "i", ports: [{ name: "web", containerPort: ports.http }] }];
  return [
    request("POST", `${core}/pods`, { metadata: { name }, spec: { containers, ...spec } }),
    ...status === undefined ? [] : [request("PATCH", `${core}/pods/${name}/status`, { status })],
  ];
}

/** Returns a Service with the Endpoints and the EndpointSlice that controllers would write for it. */
function service(name: string, named: Record<string, number>, { ready = true, isPod = true } = {}): ApiRequest[] {
  const list = Object.entries(named).map(([name, port]) => ({ name, port }));
  const target = isPod ? { targetRef: { kind: "Pod", namespace: "default", name: "web" } } : {};
  const metadata = { name, labels: { "kubernetes.io/service-name": name } };
  const subsets = [{ [ready ? "addresses" : "notReadyAddresses"]: [{ ip, ...target }], ports: list }];
  return [
    request("POST", `${core}/services`, {
      metadata,
      spec: { ports: list.map(({ name, port }, i) => ({ name, port: 80 + i, targetPort: port })) },
    }),
    request("POST", `${core}/endpoints`, { metadata, subsets }),
    request("POST", "/apis/discovery.k8s.io/v1/namespaces/default/endpointslices", {
      metadata,
      addressType: "IPv4",
      ports: list,
      endpoints: [{ addresses: [ip], conditions: { ready }, ...target }],
    }),
  ];
}

export const fixtures: readonly ApiRequest[] = [
  request("POST", `${core}/serviceaccounts`, { metadata: { name: "default" } }),
  request("POST", `${core}/configmaps`, { metadata: { name: "watched" } }),
  request("POST", "/api/v1/nodes", {
    metadata: { name: "node" },
    status: {
      addresses: [{ type: "InternalIP", address: ip }],
      daemonEndpoints: { kubeletEndpoint: { Port: ports.kubelet } },
    },
  }),
  ...pod("web", { nodeName: "node" }, { phase: "Running", podIP: ip, podIPs: [{ ip }] }),
  ...pod("unscheduled", {}),
  ...service("single", { "": ports.http }),
  ...service("named", { web: ports.http }),
  ...service("double", { web: ports.http, tls: ports.https }),
  ...service("unready", { "": ports.http }, { ready: false }),
  ...service("manual", { "": ports.http }, { isPod: false }),
];

const targets = [
  ...["web", "web:", "web:8080", "http:web:8080", ":web:8080", "https:web:8443", "web:8081"]
    .concat("ftp:web:8080", "a:b:c:d", "unscheduled", "absent").map((each) => `${core}/pods/${each}`),
  ...["single", "single:", "single:80", "single:81", "single:web", "named", "named:web", "named:80", "double"]
    .concat("double:web", "https:double:tls", "https:double:81", "unready", "manual", "absent")
    .map((each) => `${core}/services/${each}`),
  ...["node", "node:10250", "https:node:10250", "https:node:8443", "node:8080", "http:node:8080", "absent"]
    .map((each) => `/api/v1/nodes/${each}`),
];
const proxies = [`${core}/pods/web`, `${core}/pods/https:web:8443`, `${core}/services/single`, "/api/v1/nodes/node"]
  .map((each) => `${each}/proxy`);

const tails = [
  ...["", "/", "?a=b", "/a/b/", "/a%2Fb%20c", "/a//b", "/echo?b=1&a=%20&a=+", "/echo?watch=true&dryRun=x"],
  ...["page", "text", "redirect", "redirect-relative", "redirect-away", "empty", "missing", "refused", "broken"]
    .concat("headers", "compressed").map((each) => `/${each}`),
];
const requestHeaders: readonly Record<string, string>[] = [
  { "x-own": "a", cookie: "a=b", accept: "text/html", range: "bytes=0-1" },
  { authorization: "Bearer secret" },
  { "x-forwarded-for": "192.0.2.1" },
  { connection: "x-own", "x-own": "a" },
  { "accept-encoding": "identity" },
];

const webSocket = {
  connection: "Upgrade",
  upgrade: "websocket",
  origin: "http://localhost",
  "sec-websocket-version": "13",
  "sec-websocket-key": "dGhlIHNhbXBsZSBub25jZQ==",
};
const offering = (protocols: string) => ({ ...webSocket, "sec-websocket-protocol": protocols });
const { "sec-websocket-key": _, ...withoutKey } = webSocket;
const { origin: __, ...withoutOrigin } = webSocket;
const handshakes: readonly Record<string, string>[] = [
  webSocket,
  withoutOrigin,
  { ...webSocket, connection: "keep-alive, upgrade", upgrade: "WebSocket" },
  { ...webSocket, "sec-websocket-extensions": "permessage-deflate" },
  { ...webSocket, "sec-websocket-version": "12" },
  withoutKey,
  ...["binary.k8s.io", "base64.binary.k8s.io", "other, chat", "other"].map(offering),
];
const channels = ["v5.channel.k8s.io", "v5.channel.k8s.io, v4.channel.k8s.io", "v4.channel.k8s.io"]
  .concat("v4.base64.channel.k8s.io", "channel.k8s.io", "other");
const streams = ["exec?command=a&stdout=true", "attach?stdout=true", "portforward?ports=80"];
const watch = `${core}/configmaps?watch=true&resourceVersion=0&fieldSelector=metadata.name=watched`;

export const groups: Readonly<Record<string, readonly Call[]>> = {
  "proxy targets": targets.map((each) => ({ path: `${each}/proxy/echo` })),
  "proxy requests": proxies.flatMap((proxy) => [
    ...tails.map((tail) => ({ path: proxy + tail })),
    ...["HEAD", "OPTIONS", "DELETE"].map((method) => ({ method, path: `${proxy}/echo` })),
    ...["POST", "PUT", "PATCH"].flatMap((method) =>
      ["", "/echo"].map((tail) => ({ method, path: proxy + tail, body: "a", headers: { "content-type": "a/b" } }))
    ),
    ...requestHeaders.map((headers) => ({ path: `${proxy}/echo`, headers })),
  ]),
  "proxy upgrades": proxies.flatMap((proxy) =>
    [
      ...handshakes.map((headers) => ({
        path: `${proxy}/echo`,
        headers,
        ...headers !== withoutKey && { reads: true },
      })),
      ...["", "/refused", "/missing"].map((tail) => ({ path: proxy + tail, headers: webSocket, reads: true })),
    ] as Call[]
  ),
  "WebSocket handshakes": [
    ...[watch, `${core}/pods/web/log`].flatMap((path) =>
      handshakes.map((headers): Call => ({ path, headers, reads: true }))
    ),
    ...[`${core}/configmaps/watched`, `${core}/pods/absent/log`, `${watch}&labelSelector=(`]
      .map((path) => ({ path, headers: webSocket })),
    ...streams.flatMap((stream) => [
      ...channels.map((each) => ({ path: `${core}/pods/web/${stream}`, headers: offering(each) })),
      ...["web", "unscheduled", "absent"].map((name) => ({
        path: `${core}/pods/${name}/${stream}`,
        headers: webSocket,
      })),
      { path: `${core}/pods/web/${stream}` },
    ]),
  ],
};
