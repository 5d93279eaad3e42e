import { parse } from "yaml";

export interface Connection extends Disposable {
  /** The URL in the kubeconfig. */
  readonly server: string;
  send(url: string, init?: RequestInit): Promise<Response>;
}

/** Returns an HTTP client with the credentials of a kubeconfig's first cluster and user. */
export function connect(kubeconfig: string): Connection {
  const { clusters: [{ cluster }], users: [{ user }] } = parse(kubeconfig);
  const client = Deno.createHttpClient({
    caCerts: [atob(cluster["certificate-authority-data"])],
    cert: atob(user["client-certificate-data"]),
    key: atob(user["client-key-data"]),
  });
  return {
    server: cluster.server,
    // The DOM's types do not know Deno's `client` option.
    send: (url, init = {}) => fetch(url, Object.assign({}, init, { client })),
    [Symbol.dispose]: () => client.close(),
  };
}
