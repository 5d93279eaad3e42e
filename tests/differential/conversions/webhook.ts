/** A conversion webhook on loopback, which both apiservers call. It renames `spec.size` of v1 to `spec.replicas` in v2. */
import { asRecord, getPath, items, type Json, text } from "../../../api/json_value.ts";
import { createAuthority } from "../../../cluster/host/authority/mod.ts";

/** How the webhook changes a converted object that names one of these in `spec.fault`. */
const objectFaults: Readonly<Record<string, (object: Json, metadata: Json) => Json>> = {
  "keeps the version": (object) => ({ ...object, apiVersion: text(object.apiVersion).replace(/v1$/, "v2") }),
  "changes the kind": (object) => ({ ...object, kind: "Other" }),
  "changes the name": (object, metadata) => ({ ...object, metadata: { ...metadata, name: "other" } }),
  "changes the namespace": (object, metadata) => ({ ...object, metadata: { ...metadata, namespace: "other" } }),
  "adds a label": (object, metadata) => ({ ...object, metadata: { ...metadata, labels: { a: "b" } } }),
  "adds an invalid label": (object, metadata) => ({ ...object, metadata: { ...metadata, labels: { a: "b c" } } }),
  "adds an annotation": (object, metadata) => ({ ...object, metadata: { ...metadata, annotations: { a: "b" } } }),
  "adds a finalizer": (object, metadata) => ({ ...object, metadata: { ...metadata, finalizers: ["a.b/c"] } }),
  "adds an unknown field": (object) => ({ ...object, unknown: 1 }),
};

/** How the webhook changes its whole response. */
const responseFaults: Readonly<Record<string, Json>> = {
  "fails": { result: { status: "Failure", message: "cannot convert" } },
  "fails silently": { result: { status: "Failure" } },
  "returns nothing": { convertedObjects: [] },
  "answers another request": { uid: "other" },
};

export const faults: readonly string[] = [...Object.keys(objectFaults), ...Object.keys(responseFaults)];

function faultOf(object: unknown): string {
  return text(getPath(object, "spec", "fault"));
}

function convert(object: Json, apiVersion: string): Json {
  const converted: Json = { ...object, apiVersion };
  if (object.spec !== undefined) {
    const { size, replicas = size, ...rest } = asRecord(object.spec);
    converted.spec = { ...rest, [apiVersion.endsWith("/v2") ? "replicas" : "size"]: replicas };
  }
  return objectFaults[faultOf(object)]?.(converted, asRecord(object.metadata)) ?? converted;
}

function review({ apiVersion, kind, request }: Json): Json {
  const { uid, desiredAPIVersion, objects } = asRecord(request);
  const convertedObjects = items(objects).map((object) => convert(asRecord(object), text(desiredAPIVersion)));
  const fault = responseFaults[faultOf(items(objects)[0])];
  return { apiVersion, kind, response: { uid, convertedObjects, result: { status: "Success" }, ...fault } };
}

export async function startWebhook(): Promise<AsyncDisposable & { readonly clientConfig: Json }> {
  const authority = await createAuthority("conversion");
  const { cert, key } = await authority.issue({ commonName: "webhook", names: ["127.0.0.1"], usage: "server" });
  const stopping = new AbortController();
  const server = Deno.serve(
    { hostname: "127.0.0.1", port: 0, cert, key, signal: stopping.signal, onListen() {} },
    async (request) => Response.json(review(await request.json())),
  );
  return {
    clientConfig: { url: `https://127.0.0.1:${server.addr.port}/convert`, caBundle: btoa(authority.cert) },
    [Symbol.asyncDispose]() {
      stopping.abort();
      return server.finished;
    },
  };
}
