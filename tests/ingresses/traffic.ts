/** The backends and the client on both sides of a live proxy. They use Node's modules, and none of the add-on's. */
import http from "node:http";
import http2 from "node:http2";
import https from "node:https";
import type { TLSSocket } from "node:tls";
import type { KeyPair } from "../../platform/mod.ts";
import { type Answer, noAnswer } from "./answers.ts";
import { protocols, type Question, servicePortOf, servicePorts } from "./generate.ts";

/** The API server refuses loopback endpoints, so the task's network namespace has this address too. */
export const backendAddress = "192.0.2.1";
const requestTimeoutMs = 60_000;

export type ProxyPorts = Readonly<Record<Question["scheme"], number>>;

/** Starts a server for each port of each Service. It reports what it saw in a header, and lasts as long as the process. */
export function startBackends(pair: KeyPair): void {
  for (const protocol of protocols) {
    for (const { name, targetPort } of servicePorts.map((index) => servicePortOf(protocol, index))) {
      const handler = (
        request: http.IncomingMessage | http2.Http2ServerRequest,
        response: http.ServerResponse | http2.Http2ServerResponse,
      ) => {
        const host = request.headers[":authority"] ?? request.headers.host;
        response.setHeader("x-seen", `${protocol}:${name} ${host} ${request.url}`);
        request.on("error", () => {});
        request.on("end", () => response.end("ok"));
        request.resume();
      };
      const create = {
        http: () => http.createServer({ keepAliveTimeout: 0 }, handler),
        https: () => https.createServer({ ...pair, keepAliveTimeout: 0 }, handler),
        grpc: () => http2.createServer(handler),
        grpcs: () => http2.createSecureServer(pair, handler),
      };
      create[protocol]().listen(targetPort, backendAddress);
    }
  }
}

/** Asks the questions in order. A request that fails has the error as its status. */
export async function ask(ports: ProxyPorts, questions: readonly Question[]): Promise<Answer[]> {
  const agents = { http: new http.Agent({ keepAlive: true }), https: new https.Agent({ keepAlive: true }) };
  const answers: Answer[] = [];
  for (const question of questions) answers.push(await askOne(ports, agents[question.scheme], question));
  for (const agent of Object.values(agents)) agent.destroy();
  return answers;
}

function askOne(ports: ProxyPorts, agent: http.Agent, question: Question): Promise<Answer> {
  const { scheme, authority, target: path, bodyBytes } = question;
  const options = {
    agent,
    host: "127.0.0.1",
    port: ports[scheme],
    method: bodyBytes > 0 ? "POST" : "GET",
    path,
    headers: { "host": authority, ...bodyBytes > 0 ? { "content-length": bodyBytes, "connection": "close" } : {} },
    servername: authority.replace(/:\d+$/, "").toLowerCase(),
    rejectUnauthorized: false,
    timeout: requestTimeoutMs,
  };
  return new Promise((resolve) => {
    const request = (scheme === "http" ? http : https).request(options, (response) => {
      const { statusCode, headers, socket } = response;
      const [backend = "", host = "", target = ""] = String(headers["x-seen"] ?? "").split(" ");
      const [ingress = "", path = ""] = String(headers["x-rule"] ?? "").split(",");
      const certificate = scheme === "http" ? "" : certificateOf(socket as TLSSocket);
      const location = headers.location ?? "";
      const answer = { status: String(statusCode), backend, host, target, location, certificate, ingress, path };
      response.on("close", () => resolve(answer)).resume();
    });
    request.on("timeout", () => request.destroy(new Error("timeout")));
    request.on("error", (error) => resolve({ ...noAnswer, status: error.message.replaceAll(" ", "-") }));
    request.end(new Uint8Array(bodyBytes));
  });
}

function certificateOf(socket: TLSSocket): string {
  const names = socket.getPeerCertificate().subjectaltname;
  return names === undefined ? "unknown" : /DNS:([^,]+\.test)/.exec(names)?.[1] ?? "default";
}
