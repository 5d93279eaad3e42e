import { fromUtf8, utf8 } from "../../base/bytes.ts";
import { Freezer } from "../../platform/faults/mod.ts";
import type { FrameConnection, Platform } from "../../platform/mod.ts";
import { clusterPaths } from "../directory/paths.ts";
import {
  type ComponentExit,
  type ComponentSignal,
  encodeSharedMessage,
  type SharedRequest,
} from "../host/supervisor/shared_protocol.ts";
import { type StartComponent, startInstance } from "./_entry.ts";

type Deps = Pick<Platform, "clock" | "timers" | "random">;

/** One component of a shared process, with a platform, a log and a connection to the supervisor of its own. */
class SharedComponent {
  readonly exited: Promise<ComponentExit>;
  readonly #freezer: Freezer;
  readonly #log: Deno.FsFile;
  readonly #stopSignal = Promise.withResolvers<ComponentSignal>();
  #isStopping = false;

  constructor(name: string, start: StartComponent, deps: Deps) {
    this.#freezer = new Freezer(deps);
    this.#log = Deno.openSync(`${clusterPaths.logs}/${name}.log`, { create: true, append: true });
    this.exited = this.#run(name, start);
  }

  signal(signal: ComponentSignal): void {
    if (this.#isStopping) return;
    if (signal === "SIGSTOP") return this.#freezer.freeze();
    if (signal === "SIGCONT") return this.#freezer.thaw();
    this.#isStopping = true;
    if (signal === "SIGKILL") this.#freezer.destroyConnections();
    this.#freezer.thaw();
    this.#stopSignal.resolve(signal);
  }

  writeLog(line: string): void {
    try {
      this.#log.writeSync(utf8(line + "\n"));
    } catch {
      // The disk is full, or the component has ended.
    }
  }

  async #run(name: string, start: StartComponent): Promise<ComponentExit> {
    const ended = new AbortController();
    const sharing = { freezer: this.#freezer, logSink: (line: string) => this.writeLog(line), signal: ended.signal };
    let exit: ComponentExit = { name, code: 1, signal: null };
    const logError = (error: unknown) => this.writeLog(`error: ${Deno.inspect(error)}`);
    const component = await startInstance(name, start, sharing).catch(logError);
    if (component !== undefined) {
      const { promise } = this.#stopSignal;
      const signal = await Promise.race([promise, component.ready.then(() => promise)]).catch(logError);
      if (signal !== undefined) exit = signal === "SIGKILL" ? { name, code: 137, signal } : { ...exit, code: 0 };
      this.signal("SIGTERM");
      // If this fails, only the exit of the process releases the component's addresses.
      await component.stop();
    }
    ended.abort();
    this.#freezer.close();
    this.#log.close();
    return exit;
  }
}

/** Starts, stops and freezes the components of a shared process as its supervisor asks. */
export class SharedComponents {
  readonly #start: StartComponent;
  readonly #deps: Deps;
  readonly #byName = new Map<string, SharedComponent>();
  #supervisor: FrameConnection | null = null;

  constructor(start: StartComponent, deps: Deps) {
    this.#start = start;
    this.#deps = deps;
  }

  accept(connection: FrameConnection): void {
    this.#supervisor = connection;
    // Both ends are this program.
    connection.onFrame = (frame) => this.#handle(JSON.parse(fromUtf8(frame)) as SharedRequest);
    // The supervisor has died, and its successor would know of no pause.
    connection.onClose = () => this.#byName.forEach((component) => component.signal("SIGCONT"));
  }

  async stopAll(): Promise<void> {
    for (const component of this.#byName.values()) component.signal("SIGTERM");
    await Promise.all(this.#byName.values().map(({ exited }) => exited));
  }

  writeToAllLogs(line: string): void {
    for (const component of this.#byName.values()) component.writeLog(line);
  }

  #handle(request: SharedRequest): void {
    if (request.op === "signal") return this.#byName.get(request.name)?.signal(request.signal);
    if (request.op === "keep") {
      for (const [name, component] of this.#byName) if (!request.names.includes(name)) component.signal("SIGTERM");
      return;
    }
    const { name } = request;
    if (this.#byName.has(name)) return;
    const component = new SharedComponent(name, this.#start, this.#deps);
    this.#byName.set(name, component);
    void component.exited.then((exit) => {
      this.#byName.delete(name);
      this.#supervisor?.send(encodeSharedMessage(exit));
    });
  }
}
