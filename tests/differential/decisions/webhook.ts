/** An admission webhook on loopback that records its reviews. The URL says whose they are, and how it responds. */
import { asRecord, getPath, items, type Json } from "../../../api/json_value.ts";
import { createAuthority } from "../../../cluster/host/authority/mod.ts";

function patch(...operations: readonly Json[]): Json {
  return { patchType: "JSONPatch", patch: btoa(JSON.stringify(operations)) };
}

function add(path: string, value: unknown): Json {
  return patch({ op: "add", path, value });
}

function onKind(kind: string, response: Json): (object: Json) => Json {
  return (object) => object["kind"] === kind ? response : {};
}

type Behaviour = (object: Json, hook: string) => Json;

export const patching: Readonly<Record<string, Behaviour>> = {
  label: ({ metadata }, hook) =>
    metadata === undefined ? {} : add("/metadata/labels", { ...asRecord(getPath(metadata, "labels")), [hook]: "yes" }),
  sidecar: (object) =>
    object["kind"] === "Pod" && !items(getPath(object, "spec", "containers")).some((it) => asRecord(it).name === "side")
      ? add("/spec/containers/-", { name: "side", image: "side:1" })
      : {},
  hostPid: onKind("Pod", add("/spec/hostPID", true)),
  account: onKind(
    "Pod",
    patch(
      ...["serviceAccount", "serviceAccountName"].map((name) => ({
        op: "add",
        path: `/spec/${name}`,
        value: "strict",
      })),
    ),
  ),
  overhead: onKind("Pod", add("/spec/overhead", { cpu: "7m" })),
  replicas: (object) => /^(Scale|Deployment|Widget)$/.test(String(object["kind"])) ? add("/spec/replicas", 7) : {},
  widen: onKind("Role", add("/rules", [{ apiGroups: [""], resources: ["secrets"], verbs: ["delete"] }])),
  narrow: onKind("Role", add("/rules", [])),
  nothing: () => patch(),
};

export const harmless: Readonly<Record<string, Behaviour>> = {
  allow: () => ({}),
  warn: (_, hook) => ({ warnings: [`a warning of ${hook}`] }),
};

export const failing: Readonly<Record<string, Behaviour>> = {
  deny: () => ({ allowed: false, status: { code: 403, message: "not here" }, warnings: ["denied"] }),
  silent: () => ({ allowed: false }),
  stranger: () => ({ uid: "other" }),
  blind: () => add("/metadata/annotations", { blind: "yes" }),
  untyped: () => ({ patch: btoa("[]") }),
  typeOnly: () => ({ patchType: "JSONPatch" }),
  garbled: () => ({ patchType: "JSONPatch", patch: btoa("{") }),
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
    const response = { uid: request.uid, allowed: true, ...behaviours[behaviour]?.(asRecord(request.object), hook) };
    return Response.json({ ...head, response });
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
