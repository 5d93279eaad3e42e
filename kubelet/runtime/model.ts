/** The interface by which a simulated kubelet runs models of programs in place of scripted containers. */
import type { Pod } from "../../api/gen/types.ts";
import type { CallHttps } from "../../platform/mod.ts";
import type { VolumeFiles } from "../core/volume_files.ts";

export interface ModelLaunch {
  readonly id: string;
  readonly pod: Readonly<Pod>;
  readonly podIP: string;
  readonly name: string;
  readonly command: readonly string[];
  readonly args: readonly string[];
  readonly env: Readonly<Record<string, string>>;
  /** The host paths are those of {@linkcode ModelStorage}. */
  readonly mounts: readonly { readonly hostPath: string; readonly containerPath: string; readonly readOnly: boolean }[];
}

export interface ModelledContainer {
  /** Whether a program runs in it. Otherwise the runtime scripts its exit, as it does without a model. */
  readonly hasProgram: boolean;
  readonly exited: Promise<number>;
  terminationMessage(): string;
  /** Sends SIGTERM. */
  terminate(): void;
  end(exitCode: number): void;
  /** Runs the command of a probe or a hook. @throws Error if it cannot be started */
  runHandler(command: readonly string[], signal: AbortSignal): Promise<{ exitCode: number; output: string }>;
}

/** One tree of files that holds the volumes of all nodes. */
export interface ModelStorage {
  /** Creates a directory if it is missing. With `files`, they replace its content. */
  provide(path: string, mode: number, files?: VolumeFiles): void;
  remove(path: string): void;
}

/** One model serves all nodes, and its containers outlive their kubelet. */
export interface ContainerModel {
  readonly storage: ModelStorage;
  /** Sends the request of a probe or a hook. */
  readonly callHttps: CallHttps;
  dial(address: string): Promise<{ close(): void }>;
  /** Whether the container's probes and hooks are run. Otherwise the pod's annotations stand for them. */
  covers(pod: Readonly<Pod>, container: string): boolean;
  /** Returns null for an image that is known not to exist, and no user for an unknown one. */
  imageOf(reference: string): { readonly user?: string } | null;
  /** @throws Error if the command cannot be started */
  start(launch: ModelLaunch): void;
  container(id: string): ModelledContainer | undefined;
  remove(id: string): void;
  /** Kills all other containers of a node. */
  keepOnly(node: string, ids: ReadonlySet<string>): void;
}
