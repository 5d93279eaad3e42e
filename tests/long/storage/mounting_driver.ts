import { silentLog } from "../../../apiserver/testing.ts";
import { type CsiHandlers, csiMethods, fromPairs } from "../../../platform/csi/mod.ts";
import { StrictDriver } from "../../../platform/csi/testing.ts";
import { createTimers } from "../../../platform/deno/clock.ts";
import { http2 } from "../../../platform/deno/mod.ts";
import { grpcHandler } from "../../../platform/grpc/mod.ts";
import type { Listener } from "../../../platform/mod.ts";
import { run, succeeded } from "../../e2e/harness.ts";

/** A {@linkcode StrictDriver} on real sockets, whose volumes are directories that it really mounts. */
export class MountingDriver implements AsyncDisposable {
  readonly broken: string[] = [];
  readonly books = new StrictDriver("bind.example.com", (rule) => this.broken.push(rule));
  /** Context and secrets of the latest NodePublishVolume, by pod. */
  readonly told = new Map<string, Record<string, string>>();
  readonly #directory: string;
  readonly #listeners = new Map<string, Listener>();

  constructor(directory: string) {
    this.#directory = directory;
    this.books.expandsOnNode = true;
  }

  /** @param node absent: the controller service */
  async listen(socket: string, node?: string): Promise<void> {
    const handlers = node === undefined ? this.books.controller() : this.#node(node);
    const onStream = grpcHandler(csiMethods(handlers), { timers: createTimers(), log: silentLog });
    this.#listeners.set(socket, await http2.serve({ address: `unix:${socket}`, onStream }));
  }

  async close(socket: string): Promise<void> {
    await this.#listeners.get(socket)?.close();
    this.#listeners.delete(socket);
    await Deno.remove(socket).catch(() => {});
  }

  #node(name: string): CsiHandlers {
    const books = this.books.node(name);
    return {
      ...books,
      NodePublishVolume: async (request) => {
        await books.NodePublishVolume(request);
        const told = fromPairs([...request.volume_context, ...request.secrets]);
        this.told.set(told["csi.storage.k8s.io/pod.name"] ?? "", told);
        // /dev/zero stands in for a disk: it opens only where devices are allowed.
        const mount = request.volume_capability?.block === undefined
          ? 'mkdir -p "$2" && mkdir "$1" && mount --bind "$2" "$1"'
          : 'touch "$1" && mount --bind /dev/zero "$1"';
        return await shell(
          `mountpoint -q "$1" || { ${mount}; }`,
          request.target_path,
          `${this.#directory}/${request.volume_id}`,
        );
      },
      async NodeUnpublishVolume(request) {
        await shell('! mountpoint -q "$1" || umount "$1"', request.target_path);
        return await books.NodeUnpublishVolume(request);
      },
    };
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const socket of [...this.#listeners.keys()]) await this.close(socket);
  }
}

async function shell(script: string, ...args: string[]): Promise<Record<string, never>> {
  succeeded(await run("sh", ["-c", script, "sh", ...args]));
  return {};
}
