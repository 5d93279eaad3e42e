/** Requests evictions once each. Our client and kubectl would obey the Retry-After of a refusal, for over a minute. */
import type { Pod } from "../../../api/gen/types.ts";

export class RealEvictions implements Disposable {
  readonly #server: string;
  readonly #client: Deno.HttpClient;

  /** @param kubeconfig the path of the file that `startUpstream` has written */
  constructor(kubeconfig: string) {
    const { clusters: [{ cluster }], users: [{ user }] } = JSON.parse(Deno.readTextFileSync(kubeconfig));
    this.#server = cluster.server;
    this.#client = Deno.createHttpClient({
      caCerts: [atob(cluster["certificate-authority-data"])],
      cert: atob(user["client-certificate-data"]),
      key: atob(user["client-key-data"]),
    });
  }

  /** Returns false if a budget refuses the eviction. */
  async evict({ metadata: { name = "", namespace = "" } = {} }: Pod): Promise<boolean> {
    const request = {
      client: this.#client,
      method: "POST",
      headers: { "content-type": "application/json" },
      body: JSON.stringify({ apiVersion: "policy/v1", kind: "Eviction", metadata: { name, namespace } }),
    };
    const response = await fetch(`${this.#server}/api/v1/namespaces/${namespace}/pods/${name}/eviction`, request);
    const text = await response.text();
    if (response.ok || response.status === 404) return true;
    if (/disruption budget|more than one PodDisruptionBudget/.test(text)) return false;
    throw new Error(`Cannot evict ${namespace}/${name}: ${text}`);
  }

  [Symbol.dispose](): void {
    this.#client.close();
  }
}
