import { decodeProtobuf } from "../../../apiserver/protobuf/decode.ts";
import { encodeProtobuf } from "../../../apiserver/protobuf/encode.ts";
import { asRecord, getPath, items, type Json, text } from "../../../api/json_value.ts";
import { isReview, pathOf } from "../../../api/resources.ts";
import { mask } from "../compare.ts";
import type { ApiRequest, ApiResponse, Server } from "../servers.ts";
import { mutate, type Mutation } from "./mutations.ts";
import type { Sample } from "./samples.ts";

/** All are dry runs. `update` and `status` write over the stored sample; the `table` ones ask for a Table in return. */
export type Operation = "create" | "create table" | "protobuf" | "apply" | "update" | "status" | "status table";

export interface Case {
  readonly operation: Operation;
  readonly mutation?: Mutation;
}

const tableHeaders = { accept: "application/json;as=Table;v=v1;g=meta.k8s.io" };
const protobufType = "application/vnd.kubernetes.protobuf";
/** The apiserver writes the status of these by itself, right after the create. */
const selfReporting = ["APIService", "CustomResourceDefinition", "FlowSchema"];
const attemptsMax = 500;
const concurrency = 4;

/** Runs one sample's cases on one server, and deletes the sample afterwards. */
export async function runCases(server: Server, sample: Sample, cases: readonly Case[]): Promise<ApiResponse[]> {
  const { info, namespace, name, object } = sample;
  const responses: ApiResponse[] = [];
  async function run(operations: readonly Operation[], send: (each: Case) => Promise<ApiResponse>): Promise<void> {
    const queue = cases.entries().filter(([, { operation }]) => operations.includes(operation));
    await Promise.all(Array.from({ length: concurrency }, async () => {
      for (const [i, each] of queue) responses[i] = await send(each).catch(dropped);
    }));
  }
  await run(["create", "create table", "protobuf", "apply"], (each) => create(server, sample, each));
  if (isReview(info) || !cases.some(({ operation }) => /update|status/.test(operation))) return responses;

  // A version may refuse the sample or not serve its kind. The creates have compared that.
  const stored = await store(server, sample).catch((error) =>
    error instanceof SampleRefused ? null : Promise.reject(error)
  );
  if (stored === null) return responses;
  await run(["update", "status", "status table"], async ({ operation, mutation }) => {
    const path = `${pathOf(info, namespace, name, operation === "update" ? undefined : "status")}?dryRun=All`;
    const headers = operation === "status table" ? tableHeaders : {};
    const base = operation === "update" ? stored : { ...stored, status: object.status };
    const body = mutation === undefined ? base : mutate(base, mutation);
    return withoutProse(await server.send({ method: "PUT", path, body, headers }));
  });
  await server.send({ method: "DELETE", path: `${pathOf(info, namespace, name)}?gracePeriodSeconds=0` });
  return responses;
}

/** kube-apiserver closes the connection when a handler panics. */
function dropped(error: unknown): ApiResponse {
  return { code: 0, contentType: "", body: String(error), warnings: [] };
}

async function create(server: Server, sample: Sample, { operation, mutation }: Case): Promise<ApiResponse> {
  const { info, namespace, name, object } = sample;
  const body = asRecord(mutation === undefined ? object : mutate(object, mutation));
  const request: ApiRequest = { method: "POST", path: `${pathOf(info, namespace)}?dryRun=All`, body };
  if (operation === "apply") {
    const path = `${pathOf(info, namespace, name)}?dryRun=All&fieldManager=applier`;
    return server.send({ method: "PATCH", path, body, headers: { "content-type": "application/apply-patch+yaml" } });
  }
  if (operation === "protobuf") {
    const headers = { "content-type": protobufType, accept: protobufType };
    const response = await server.send({ ...request, headers, body: encodeProtobuf(body, info.type) });
    const type = response.code < 400 ? info.type : "io.k8s.apimachinery.pkg.apis.meta.v1.Status";
    return response.body instanceof Uint8Array ? { ...response, body: decodeProtobuf(response.body, type) } : response;
  }
  return withoutProse(await server.send({ ...request, headers: operation === "create table" ? tableHeaders : {} }));
}

/** Leaves out a Table's column descriptions, which are upstream's documentation, and ages, which are the clock's. */
export function withoutProse(response: ApiResponse): ApiResponse {
  const table = asRecord(response.body);
  if (table.kind !== "Table") return response;
  const columnDefinitions = items(table.columnDefinitions).map((column) => ({ ...asRecord(column), description: "" }));
  const withoutAge = (cell: unknown) =>
    typeof cell === "string" ? mask(cell).replace(/\b(\d+[smhdy])+\b/g, "AGE") : cell;
  const rows = items(table.rows).map(asRecord).map(({ cells, conditions }) => (
    { cells: items(cells).map(withoutAge), conditions }
  ));
  return { ...response, body: { columnDefinitions, rows } };
}

class SampleRefused extends Error {}

/** Creates the sample, unless it exists, and returns it once it has stopped changing. */
export async function store(server: Server, { info, namespace, name, object }: Sample): Promise<Json> {
  const created = await server.send({ method: "POST", path: pathOf(info, namespace), body: object });
  if (created.code !== 201 && created.code !== 409) {
    throw new SampleRefused(`${info.kind} ${name} is refused: ${text(getPath(created.body, "message"))}`);
  }
  if (info.kind === "ValidatingAdmissionPolicy") {
    // Kubernetes's controller manager reports this, and our apiserver; whichever is first, the outcome is the same.
    await server.send({
      method: "PATCH",
      path: `${pathOf(info, namespace, name, "status")}?fieldManager=validatingadmissionpolicy-status&force=true`,
      body: {
        apiVersion: object.apiVersion,
        kind: object.kind,
        metadata: { name },
        status: { observedGeneration: 1, typeChecking: {} },
      },
      headers: { "content-type": "application/apply-patch+yaml" },
    });
  }
  for (let attempt = 0; attempt < attemptsMax; attempt++) {
    const stored = asRecord((await server.send({ method: "GET", path: pathOf(info, namespace, name) })).body);
    const reported = items(getPath(stored, "status", "conditions")).some((condition) =>
      info.kind !== "CustomResourceDefinition" ||
      (getPath(condition, "type") === "Established" && getPath(condition, "status") === "True")
    );
    if (reported || !selfReporting.includes(info.kind)) return stored;
    await new Promise((resolve) => setTimeout(resolve, 50));
  }
  throw new Error(`${info.kind} ${name} got no status`);
}
