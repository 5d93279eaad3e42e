import { emptyBytes, utf8 } from "../../../base/bytes.ts";
import { type HeaderField, headerValue, type RequestHead } from "../core/message.ts";
import type { DirectResponse } from "../core/site.ts";
import type { ProxyResponse } from "./call.ts";

/** Maps to INTERNAL, UNIMPLEMENTED, RESOURCE_EXHAUSTED and DEADLINE_EXCEEDED. Other statuses become UNAVAILABLE. */
const grpcCodes: Readonly<Record<number, string>> = { 400: "13", 404: "12", 413: "8", 504: "4" };

/** Builds the proxy's own response, as text or a gRPC status. @param to the request, if it could be parsed */
export function buildDirectResponse(
  { status, message, fields = [] }: DirectResponse,
  to?: RequestHead,
): ProxyResponse & { body: Uint8Array } {
  const type = headerValue(to?.fields ?? [], "content-type");
  if (status >= 400 && type?.startsWith("application/grpc")) {
    const fields: HeaderField[] = [["content-type", type], ["grpc-status", grpcCodes[status] ?? "14"], [
      "grpc-message",
      message,
    ]];
    return { head: { status: 200, fields, length: 0, upgrade: "" }, body: emptyBytes };
  }
  const body = utf8(`${status} ${message}\n`);
  return {
    head: {
      status,
      fields: [["content-type", "text/plain; charset=utf-8"], ...fields],
      length: body.length,
      upgrade: "",
    },
    body: to?.method === "HEAD" ? emptyBytes : body,
  };
}
