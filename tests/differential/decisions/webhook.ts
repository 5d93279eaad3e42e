/** An admission webhook on loopback that records its reviews. The URL says whose they are, and how it responds. */
import { encodeYaml } from "../../../api/codec/mod.ts";
import { asRecord, equalJson, getPath, items, type Json } from "../../../api/json_value.ts";
import { createAuthority } from "../../../cluster/host/authority/mod.ts";

function patch(...operations: readonly Json[]): Json {
  return { patchType: "JSONPatch", patch: btoa(JSON.stringify(operations)) };
}

function add(path: string, value: unknown): Json {
  return patch({ op: "add", path, value });
}

/** Returns the fields of the response, `httpStatus` for another code than 200, and `isYaml`. */
type Behaviour = (object: Json, hook: string) => Json;

/** Sends no patch if the fields have their values, since Kubernetes may take such a patch for a change. */
function setting(kind: RegExp, fields: Json): Behaviour {
  return (object) => {
    const changed = Object.entries(fields).filter(([path, value]) =>
      !equalJson(getPath(object, ...path.split("/").slice(1)) ?? [], value)
    );
    if (!kind.test(String(object["kind"])) || changed.length === 0) return {};
    return patch(...changed.map(([path, value]) => ({ op: "add", path, value })));
  };
}

export const patching: Readonly<Record<string, Behaviour>> = {
  label: (object, hook) => {
    const labels = { ...asRecord(getPath(object, "metadata", "labels")), [hook]: "yes" };
    return object["metadata"] === undefined ? {} : setting(/^/, { "/metadata/labels": labels })(object, hook);
  },
  sidecar: (object) =>
    object["kind"] === "Pod" && !items(getPath(object, "spec", "containers")).some((it) => asRecord(it).name === "side")
      ? add("/spec/containers/-", { name: "side", image: "side:1" })
      : {},
  hostPid: setting(/^Pod$/, { "/spec/hostPID": true }),
  account: setting(/^Pod$/, { "/spec/serviceAccount": "strict", "/spec/serviceAccountName": "strict" }),
  overhead: setting(/^Pod$/, { "/spec/overhead": { cpu: "7m" } }),
  replicas: setting(/^(Scale|Deployment|Widget)$/, { "/spec/replicas": 7 }),
  widen: setting(/^Role$/, { "/rules": [{ apiGroups: [""], resources: ["secrets"], verbs: ["delete"] }] }),
  narrow: setting(/^Role$/, { "/rules": [] }),
  undated: (object) =>
    getPath(object, "metadata", "creationTimestamp") && object["kind"] === "Pod"
      ? patch({ op: "remove", path: "/metadata/creationTimestamp" })
      : {},
  nothing: () => patch(),
  wrapped: () => ({ patchType: "JSONPatch", patch: "W1\r\n0=\n" }),
};

export const harmless: Readonly<Record<string, Behaviour>> = {
  allow: () => ({}),
  accepted: () => ({ httpStatus: 202 }),
  yaml: () => ({ isYaml: true }),
  unicode: () => ({ warnings: ["déjà vu ☃", "two\nlines"] }),
  warn: (_, hook) => ({ warnings: [`a warning of ${hook}`] }),
};

export const failing: Readonly<Record<string, Behaviour>> = {
  deny: () => ({ allowed: false, status: { code: 403, message: "not here" }, warnings: ["denied"] }),
  silent: () => ({ allowed: false }),
  stranger: () => ({ uid: "other" }),
  blind: setting(/^/, { "/metadata/annotations": { blind: "yes" } }),
  untyped: () => ({ patch: btoa("[]") }),
  typeOnly: () => ({ patchType: "JSONPatch" }),
  garbled: () => ({ patchType: "JSONPatch", patch: btoa("{") }),
  quotedVerdict: () => ({ allowed: "true" }),
  quotedCode: () => ({ status: { code: "200" } }),
  hugeCode: () => ({ status: { code: 2 ** 40 } }),
  textCauses: () => ({ status: { details: { causes: "a" } } }),
  textStatus: () => ({ status: "ok" }),
  textWarnings: () => ({ warnings: "a" }),
  numericAnnotation: () => ({ auditAnnotations: { a: 1 } }),
  unencoded: () => ({ patch: [{ op: "remove", path: "/spec" }] }),
};

export interface Review {
  readonly hook: string;
  readonly request: Json;
}

export interface RecordingWebhook extends AsyncDisposable {
  /** @param log names the reviews of one story on one side */
  clientConfig(log: string, hook: string, behaviour: string): Json;
  /** Returns the reviews since the last call. */
  take(log: string): Review[];
}

export async function startRecordingWebhook(): Promise<RecordingWebhook> {
  const authority = await createAuthority("admission");
  const { cert, key } = await authority.issue({ commonName: "webhook", names: ["127.0.0.1"], usage: "server" });
  const behaviours = { ...patching, ...harmless, ...failing };
  const logs = new Map<string, Review[]>();
  const stopping = new AbortController();
  const options = { hostname: "127.0.0.1", port: 0, cert, key, signal: stopping.signal, onListen() {} };
  const server = Deno.serve(options, async (call) => {
    const [, log = "", hook = "", behaviour = ""] = new URL(call.url).pathname.split("/");
    const { request, ...head } = await call.json();
    logs.set(log, [...logs.get(log) ?? [], { hook, request }]);
    const { httpStatus = 200, isYaml, ...fields } = behaviours[behaviour]?.(asRecord(request.object), hook) ?? {};
    const response = { uid: request.uid, allowed: true, ...fields };
    if (isYaml) return new Response(encodeYaml({ ...head, response }));
    return Response.json({ ...head, response }, { status: Number(httpStatus) });
  });
  return {
    clientConfig: (...parts) => (
      { url: `https://127.0.0.1:${server.addr.port}/${parts.join("/")}`, caBundle: btoa(authority.cert) }
    ),
    take(log) {
      const reviews = logs.get(log) ?? [];
      logs.delete(log);
      return reviews;
    },
    [Symbol.asyncDispose]() {
      stopping.abort();
      return server.finished;
    },
  };
}
