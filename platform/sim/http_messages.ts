/** A message of a simulated HTTP exchange. Each connection carries one exchange, in order in both directions. */
export type HttpMessage =
  | {
    readonly kind: "request";
    readonly method: string;
    readonly url: string;
    readonly headers: [string, string][];
    readonly hasBody: boolean;
    readonly upgrade: boolean;
  }
  | {
    readonly kind: "response";
    readonly status: number;
    readonly statusText: string;
    readonly headers: [string, string][];
    readonly hasBody: boolean;
  }
  | { readonly kind: "upgraded"; readonly protocol: string }
  | { readonly kind: "chunk"; readonly bytes: Uint8Array<ArrayBuffer> }
  | { readonly kind: "end" }
  | { readonly kind: "message"; readonly data: Uint8Array | string }
  | { readonly kind: "goodbye"; readonly code: number; readonly reason: string };

/** The flow control window of a body: the most bytes in flight, and the most that a receiver buffers. */
export const windowBytes = 64 * 1024;

export function messageBytes(message: HttpMessage): number {
  switch (message.kind) {
    case "chunk":
      return message.bytes.length;
    case "message":
      return message.data.length;
    case "request":
    case "response":
      return 100 + message.headers.length * 40;
    default:
      return 0;
  }
}
