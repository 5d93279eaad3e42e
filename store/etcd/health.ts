/** Serves etcd's health checks and its version. Paths, bodies and statuses are those of etcd 3.6's `etcdhttp`. */
import { errorMessage } from "../../base/errors.ts";
import { protobufCodec } from "../../base/protobuf.ts";
import { grpcCode, GrpcError, type GrpcMethod } from "../../platform/grpc/mod.ts";
import { toEtcdError } from "./errors.ts";
import { announcedStorageVersion, announcedVersion } from "./limits.ts";
import type { GatewayContext } from "./service.ts";

/** Resolves with the reason for a failure, or null. */
type Check = (gateway: GatewayContext) => Promise<string | null>;

function readCheck(serializable: boolean): Check {
  return ({ store }) =>
    store.range({ key: new Uint8Array(1), countOnly: true, serializable })
      .then(() => null, (error) => errorMessage(toEtcdError(error)));
}

const checksByProbe: Readonly<Record<string, ReadonlyMap<string, Check>>> = {
  livez: new Map([["serializable_read", readCheck(true)]]),
  readyz: new Map<string, Check>([
    [
      "data_corruption",
      async ({ member }) =>
        (await member.alarms()).some(({ kind }) => kind === "Corrupt") ? "alarm activated: CORRUPT" : null,
    ],
    ["serializable_read", readCheck(true)],
    ["linearizable_read", readCheck(false)],
    ["non_learner", async ({ member }) => member.isLearner ? "not supported for learner" : null],
  ]),
};

/** Answers a request that is not gRPC. Never rejects. */
export async function answerHttp({ method, url }: Request, gateway: GatewayContext): Promise<Response> {
  const { pathname, searchParams: query } = new URL(url);
  const checks = checksAt(pathname, query.getAll("exclude"));
  if (checks === null && pathname !== "/version" && pathname !== "/health") {
    return textResponse(404, "404 page not found");
  }
  if (method !== "GET") return textResponse(405, "Method Not Allowed", { allow: "GET" });
  if (pathname === "/version") {
    const cluster = announcedStorageVersion;
    return Response.json({ etcdserver: announcedVersion, etcdcluster: cluster, storage: cluster });
  }
  await gateway.member.refresh();
  if (checks === null) {
    const reason = await healthProblem(query, gateway);
    const body = JSON.stringify({ health: String(reason === null), reason: reason ?? "" });
    return reason === null ? new Response(body, { headers: textHeaders }) : textResponse(503, body);
  }
  const problems = await Promise.all(checks.map(([, check]) => check(gateway)));
  const report = checks.map(([name], i) =>
    problems[i] === null ? `[+]${name} ok\n` : `[-]${name} failed: ${problems[i]}\n`
  ).join("");
  if (problems.some((problem) => problem !== null)) return textResponse(503, report);
  return textResponse(200, `${query.has("verbose") ? report : ""}ok`);
}

/** Returns the checks of `/livez`, of `/readyz` or of one below those, or null for another path. */
function checksAt(path: string, excluded: readonly string[]): [name: string, check: Check][] | null {
  const [, probe = "", only] = /^\/(livez|readyz)(?:\/(\w+))?$/.exec(path) ?? [];
  const all = checksByProbe[probe];
  if (all === undefined || only !== undefined && !all.has(only)) return null;
  return [...all].filter(([name]) => only === undefined ? !excluded.includes(name) : name === only);
}

async function healthProblem(query: URLSearchParams, gateway: GatewayContext): Promise<string | null> {
  const alarms = (await gateway.member.alarms()).map(({ kind }) => kind.toUpperCase());
  const alarm = alarms.find((name) => !query.getAll("exclude").includes(name));
  if (alarm !== undefined) return `ALARM ${alarm}`;
  const serializable = query.get("serializable") === "true";
  if (!serializable && !gateway.member.hasLeader) return "RAFT NO LEADER";
  const problem = await readCheck(serializable)(gateway);
  return problem && `RANGE ERROR:${problem}`;
}

const textHeaders = { "content-type": "text/plain; charset=utf-8" };

function textResponse(status: number, text: string, headers: Record<string, string> = {}): Response {
  return new Response(`${text}\n`, {
    status,
    headers: { ...textHeaders, "x-content-type-options": "nosniff", ...headers },
  });
}

const healthCodec = protobufCodec({ Request: { service: [1, "string"] }, Response: { status: [1, "int64"] } });
const serving = 1;

/** Implements the Check of grpc.health.v1.Health. As in etcd, it only says that the endpoint is up. */
export function healthService(): [path: string, method: GrpcMethod][] {
  async function handle(request: Uint8Array): Promise<Uint8Array> {
    if (healthCodec.decode("Request", request).service !== "") {
      throw new GrpcError(grpcCode.notFound, "unknown service");
    }
    return healthCodec.encode("Response", { status: serving });
  }
  return [["/grpc.health.v1.Health/Check", { kind: "unary", handle }]];
}
