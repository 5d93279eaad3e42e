import type { Pod } from "../../api/gen/types.ts";
import { pods } from "../../api/resources.ts";
import { createInformer, type Informer, type RestClient } from "../../client/mod.ts";
import { CliError, exitCode } from "../../cluster/system/errors.ts";
import { toolPlatform } from "../../cluster/mod.ts";

const patienceMs = 60_000;

/** Creates pods and waits until each appears in a watch with a field selector. */
export class Arrivals implements Disposable {
  readonly #client: RestClient;
  readonly #informer: Informer<Pod>;
  readonly #waiting = new Map<string, () => void>();

  private constructor(client: RestClient, selection: { fieldSelector: string; namespace?: string }) {
    this.#client = client;
    const transform = ({ metadata = {} }: Pod): Pod => ({ metadata: { ...metadata, managedFields: [] } });
    this.#informer = createInformer<Pod>(client, pods, { ...selection, transform }, toolPlatform());
    this.#informer.subscribe({ added: ({ metadata }) => this.#waiting.get(metadata?.name ?? "")?.() });
    this.#informer.start();
  }

  static async of(client: RestClient, fieldSelector: string, namespace = "default"): Promise<Arrivals> {
    const arrivals = new Arrivals(client, { fieldSelector, namespace });
    await arrivals.#informer.synced;
    return arrivals;
  }

  async create(pod: Pod): Promise<void> {
    const name = pod.metadata?.name ?? "";
    const { promise, resolve, reject } = Promise.withResolvers<void>();
    const giveUp = () => reject(new CliError(exitCode.violated, `${name} was not seen within ${patienceMs / 1000} s`));
    const timer = setTimeout(giveUp, patienceMs);
    this.#waiting.set(name, resolve);
    try {
      await Promise.all([this.#client.create(pods, pod), promise]);
    } finally {
      clearTimeout(timer);
      this.#waiting.delete(name);
    }
  }

  [Symbol.dispose](): void {
    this.#informer.stop();
  }
}
