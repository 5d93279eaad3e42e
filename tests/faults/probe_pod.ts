/**
 * The program of the probe test's pods. It answers on TCP and UDP with its pod's UID, and makes connections on request.
 * Requests come through a Unix socket in a shared directory, which no fault of the network reaches.
 */
import { createSocket } from "node:dgram";
import { connect } from "node:net";

export interface Target {
  /** `tcp` and `udp` expect `answer`; `connect` only connects; `https` expects any response, or 200 if `answer` is set. */
  readonly protocol: "tcp" | "udp" | "connect" | "https";
  readonly host: string;
  readonly port: number;
  readonly answer?: string;
  readonly path?: string;
  readonly timeoutMs: number;
}

function reaches(target: Target): Promise<boolean> {
  const { protocol, host, port, answer, timeoutMs } = target;
  if (protocol === "https") return respondsToHttps(target);
  const { promise, resolve } = Promise.withResolvers<boolean>();
  const timer = setTimeout(() => resolve(false), timeoutMs);
  if (protocol === "udp") {
    const socket = createSocket("udp4");
    socket.on("message", (data) => resolve(String(data) === answer)).on("error", () => resolve(false));
    socket.send("?", port, host);
    return promise.finally(() => (clearTimeout(timer), socket.close()));
  }
  const socket = connect(port, host, () => protocol === "connect" && resolve(true));
  socket.on("data", (data) => resolve(String(data) === answer)).on("error", () => resolve(false));
  socket.on("close", () => resolve(false));
  return promise.finally(() => (clearTimeout(timer), socket.destroy()));
}

async function respondsToHttps({ host, port, path = "/livez", answer, timeoutMs }: Target): Promise<boolean> {
  const read = (name: string) => Deno.readTextFileSync(`/var/run/secrets/kubernetes.io/serviceaccount/${name}`);
  using client = Deno.createHttpClient({ caCerts: [read("ca.crt")] });
  const headers = answer === undefined ? {} : { authorization: `Bearer ${read("token")}` };
  const init = { client, headers, signal: AbortSignal.timeout(timeoutMs) };
  const response = await fetch(`https://${host}:${port}${path}`, init).catch(() => null);
  await response?.body?.cancel().catch(() => {});
  return response !== null && (answer === undefined || response.ok);
}

async function main(directory: string, port: number): Promise<void> {
  const uid = Deno.env.get("POD_UID") ?? "";
  // These probes are the pod's first packets, which its faults have to reach already.
  const first: Target[] = JSON.parse(await Deno.readTextFile(`${directory}/first-${Deno.hostname()}.json`));
  const firstResults = Promise.all(first.map(reaches));
  const udp = createSocket("udp4").bind(port);
  udp.on("message", (_, from) => udp.send(uid, from.port, from.address));
  const listener = Deno.listen({ port });
  const path = `${directory}/${uid}.sock`;
  await Deno.remove(path).catch(() => {});
  Deno.addSignalListener("SIGTERM", () => Deno.exit(0));
  Deno.serve({ path, onListen() {} }, async (request) => {
    const { pathname } = new URL(request.url);
    if (pathname === "/address") return Response.json(Deno.env.get("POD_IP"));
    if (pathname === "/first") return Response.json(await firstResults);
    const targets: Target[] = await request.json();
    return Response.json(await Promise.all(targets.map(reaches)));
  });
  for await (const connection of listener) {
    connection.write(new TextEncoder().encode(uid)).catch(() => {}).finally(() => connection.close());
  }
}

if (import.meta.main) await main(Deno.args[0] ?? "", Number(Deno.args[1]));
