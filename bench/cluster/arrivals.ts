import type { Pod } from "../../api/gen/types.ts";
import { pods } from "../../api/resources.ts";
import { createInformer, type Informer, type RestClient } from "../../client/mod.ts";
import { CliError, exitCode } from "../../cluster/system/errors.ts";
import { cliPlatform } from "../../cluster/mod.ts";

const timeoutMs = 60_000;

/** Creates pods and waits until each appears in a watch with a field selector. */
export class PodWaiter implements Disposable {
  readonly #client: RestClient;
  readonly #informer: Informer<Pod>;
  readonly #waiters = new Map<string, () => void>();

  private constructor(client: RestClient, selection: { fieldSelector: string; namespace?: string }) {
    this.#client = client;
    const transform = ({ metadata = {} }: Pod): Pod => ({ metadata: { ...metadata, managedFields: [] } });
    this.#informer = createInformer<Pod>(client, pods, { ...selection, transform }, cliPlatform());
    this.#informer.subscribe({ added: ({ metadata }) => this.#waiters.get(metadata?.name ?? "")?.() });
    this.#informer.start();
  }

  static async of(client: RestClient, fieldSelector: string, namespace = "default"): Promise<PodWaiter> {
    const arrivals = new PodWaiter(client, { fieldSelector, namespace });
    await arrivals.#informer.synced;
    return arrivals;
  }

  async create(pod: Pod): Promise<void> {
    const name = pod.metadata?.name ?? "";
    const { promise, resolve, reject } = Promise.withResolvers<void>();
    const onTimeout = () =>
      reject(new CliError(exitCode.violated, `${name} was not seen within ${timeoutMs / 1000} s`));
    const timer = setTimeout(onTimeout, timeoutMs);
    this.#waiters.set(name, resolve);
    try {
      await Promise.all([this.#client.create(pods, pod), promise]);
    } finally {
      clearTimeout(timer);
      this.#waiters.delete(name);
    }
  }

  [Symbol.dispose](): void {
    this.#informer.stop();
  }
}
