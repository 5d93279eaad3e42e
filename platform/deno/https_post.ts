import type { HttpsCall, HttpsPost } from "../mod.ts";
import { callHttps } from "./https_call.ts";

/** Sends a JSON POST request with {@linkcode callHttps}. */
export async function postHttps({ body, authorization, traceparent, ...post }: HttpsPost): Promise<Response> {
  const headers: HttpsCall["headers"] = [
    ["accept", "application/json"],
    ["content-type", "application/json"],
    ...(authorization === undefined ? [] : [["authorization", authorization] as const]),
    ...(traceparent === undefined ? [] : [["traceparent", traceparent] as const]),
  ];
  const { checkServerIdentity } = await import("node:tls");
  return await callHttps({ ...post, method: "POST", headers, body: new TextEncoder().encode(body) }, {
    // Node falls back to the common name of a certificate without DNS names, and Go does not.
    checkServerIdentity: (host, peer) => checkServerIdentity(host, { ...peer, subject: { ...peer.subject, CN: "" } }),
  });
}
