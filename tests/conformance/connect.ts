import { parse } from "yaml";

export interface Connection extends Disposable {
  /** The URL in the kubeconfig. */
  readonly server: string;
  send(url: string, init?: RequestInit): Promise<Response>;
  /** Returns a WebSocket's messages once it has closed. */
  readWebSocket(path: string, protocol: string): Promise<Uint8Array[]>;
}

/** Returns an HTTP client with the credentials of a kubeconfig's first cluster and user. */
export function connect(kubeconfig: string): Connection {
  const { clusters: [{ cluster }], users: [{ user }] } = parse(kubeconfig);
  const credentials = {
    caCerts: [atob(cluster["certificate-authority-data"])],
    cert: atob(user["client-certificate-data"]),
    key: atob(user["client-key-data"]),
  };
  const client = Deno.createHttpClient(credentials);
  return {
    server: cluster.server,
    // The DOM's types do not know Deno's `client` option.
    send: (url, init = {}) => fetch(url, Object.assign({}, init, { client })),
    async readWebSocket(path, protocol) {
      using client = Deno.createHttpClient({ ...credentials, http2: false });
      // Upstream's tests always send this Origin.
      const options = { protocols: [protocol], headers: { origin: "http://localhost" }, client };
      const socket: WebSocket = Reflect.construct(WebSocket, [cluster.server.replace(/^http/, "ws") + path, options]);
      socket.binaryType = "arraybuffer";
      const messages: Uint8Array[] = [];
      socket.onmessage = ({ data }) => messages.push(new Uint8Array(data));
      await new Promise((resolve, reject) => {
        socket.onclose = resolve;
        socket.onerror = (event) => reject(new Error(`WebSocket ${path}: ${Reflect.get(event, "message")}`));
      });
      return messages;
    },
    [Symbol.dispose]: () => client.close(),
  };
}
