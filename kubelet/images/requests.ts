/**
 * `sauropod.dev/requests`: sends the requests of an experiment's traffic with `from`, as `requests.json` in its working
 * directory describes them, and prints a line of JSON for each. It imports nothing of the project, so it needs no bundle.
 */
import * as http from "node:http";
import * as https from "node:https";
import { connect, type LookupFunction } from "node:net";

export interface RequestPlan {
  /** The name that is looked up for every connection. */
  readonly name: string;
  readonly port: number;
  readonly protocol: "http" | "https" | "tcp";
  readonly method: string;
  readonly path: string;
  readonly headers: Readonly<Record<string, string>>;
  readonly body?: string | undefined;
  /** Without certificates to trust, the server's is not verified. */
  readonly ca?: string | undefined;
  readonly rate: number;
  readonly timeoutMs: number;
  readonly retries: number;
  /** With 0, each request has a connection of its own. */
  readonly keptConnections: number;
  readonly maxInFlight: number;
}

interface Result {
  readonly pod: string;
  readonly error: string;
}

const tickMs = 5;
const plan: RequestPlan = JSON.parse(Deno.readTextFileSync("requests.json"));
const { Agent, request } = plan.protocol === "https" ? https : http;
const agents = Array.from(
  { length: Math.max(1, plan.keptConnections) },
  () => new Agent({ keepAlive: plan.keptConnections > 0 }),
);

function attempt(turn: number): Promise<Result> {
  const { promise, resolve } = Promise.withResolvers<Result>();
  const abandoned = new AbortController();
  let isLookingUp = false;
  // The C library's resolver blocks a thread, so the lookups of an outage would queue up and prolong it.
  const lookup: LookupFunction = (name, { all }, done) => {
    isLookingUp = true;
    Deno.resolveDns(name, "A", { signal: abandoned.signal }).then((addresses) => {
      isLookingUp = false;
      const address = addresses[turn % addresses.length] ?? "";
      done(null, all ? [{ address, family: 4 }] : address, 4);
    }, () => done(new Error("DNS lookup failed"), ""));
  };
  const fail = (error: Error) => resolve({ pod: "", error: error.message });
  const to = { host: plan.name, port: plan.port, lookup };
  const call = plan.protocol === "tcp"
    ? connect(to, () => {
      resolve({ pod: "", error: "" });
      call.destroy();
    })
    : request({
      ...to,
      method: plan.method,
      path: plan.path,
      headers: plan.headers,
      agent: agents[turn % agents.length],
      rejectUnauthorized: plan.ca !== undefined,
      ...plan.ca !== undefined && { ca: plan.ca },
    }, (response) => {
      const { statusCode = 0, headers: { "x-pod": pod = "" } } = response;
      const error = statusCode < 400 ? "" : `status ${statusCode}`;
      response.on("error", fail).on("end", () => resolve({ pod: `${pod}`, error })).resume();
    }).end(plan.body);
  call.on("error", fail);
  const timer = setTimeout(() => {
    resolve({ pod: "", error: isLookingUp ? "DNS timeout" : "timeout" });
    abandoned.abort();
    call.destroy();
  }, plan.timeoutMs);
  return promise.finally(() => clearTimeout(timer));
}

const inFlight = new Set<Promise<void>>();

async function send(turn: number, dueMs: number): Promise<void> {
  let result = inFlight.size < plan.maxInFlight
    ? await attempt(turn)
    : { pod: "", error: "not sent: too many in flight" };
  for (let left = plan.retries; left > 0 && result.error !== "" && !/^(status 4|not sent)/.test(result.error); left--) {
    result = await attempt(turn + left);
  }
  const nowMs = performance.now();
  const rounded = (ms: number) => Math.round(ms * 10) / 10;
  console.log(
    JSON.stringify({ dueMs: rounded(Date.now() - nowMs + dueMs), latencyMs: rounded(nowMs - dueMs), ...result }),
  );
}

const startedAtMs = performance.now();
let sent = 0;
const ticker = setInterval(() => {
  const dueCount = Math.floor((performance.now() - startedAtMs) * plan.rate / 1_000);
  while (sent < dueCount) {
    const done = send(++sent, startedAtMs + sent * 1_000 / plan.rate).finally(() => inFlight.delete(done));
    inFlight.add(done);
  }
}, tickMs);

Deno.addSignalListener("SIGTERM", async () => {
  clearInterval(ticker);
  await Promise.all(inFlight);
  Deno.exit(0);
});
