/** A model of nginx's master process: its start, its ports, its logs and its signals. */
import type { Process } from "../../shell/types.ts";
import { orFileError } from "../files.ts";
import { NotModelled } from "../not_modelled.ts";
import { resolvePath } from "../storage.ts";
import { attempt, type Directive, named, NginxError, prefix, readNginxConfig } from "./nginx_config.ts";
import { NginxRequest, type Site } from "./nginx_site.ts";
import { Options } from "./options.ts";
import { fail, type ProgramSystem, unknownUse } from "./system.ts";

const bindTries = 5;
const bindRetryMs = 500;
const defaultErrorLog = "/var/log/nginx/error.log";

export async function nginx(process: Process, system: ProgramSystem): Promise<number> {
  const options = new Options(process, "v t g= c= s=");
  const [operand] = options.operands;
  if (operand !== undefined) return fail(process, `nginx: invalid option: "${operand}"`);
  if (options.has("v")) return fail(process, `nginx version: nginx/${system.version}`, 0);
  const file = resolvePath(prefix, options.get("c") ?? "nginx.conf");
  const read = () => readNginxConfig(system.files, file, options.get("g") ?? "");
  const master = new Master(process, system);
  try {
    const config = read();
    portsOf(config);
    const signal = options.get("s");
    if (options.has("t")) {
      process.stderr(`nginx: the configuration file ${file} syntax is ok\n`);
      return fail(process, `nginx: configuration file ${file} test is successful`, 0);
    }
    if (signal === undefined) return await master.run(config, read);
    const send = system.daemons.get("nginx");
    if (send === undefined || !["reload", "quit", "stop"].includes(signal)) throw unknownUse(process);
    send(signal);
    return fail(process, master.lineOf("notice", "signal process started"), 0);
  } catch (error) {
    if (!(error instanceof NginxError)) throw error;
    master.complain(error.message);
    return options.has("t") ? fail(process, `nginx: configuration file ${file} test failed`) : 1;
  }
}

/** Returns the servers of each IPv4 port, with the default one first. @throws NginxError */
function portsOf(config: readonly Directive[]): Map<number, { servers: Directive[]; isLocal: boolean }> {
  const ports: ReturnType<typeof portsOf> = new Map();
  const defaults = new Set<number>();
  for (const server of named(named(config, "http")[0]?.block, "server")) {
    const listens = named(server.block, "listen");
    for (
      const { args: [address = "", isDefault], place } of listens.length > 0 ? listens : [{ ...server, args: ["80"] }]
    ) {
      if (address.startsWith("[")) continue;
      const port = Number(address.replace(/.*:/, ""));
      const own = ports.getOrInsert(port, { servers: [], isLocal: true });
      if (own.servers.includes(server)) throw new NginxError(`a duplicate listen 0.0.0.0:${port} in ${place}`);
      if (isDefault && defaults.has(port)) {
        throw new NginxError(`a duplicate default server for 0.0.0.0:${port} in ${place}`);
      }
      if (isDefault) defaults.add(port);
      own.servers[isDefault ? "unshift" : "push"](server);
      own.isLocal &&= /^(127\.|localhost)/.test(address);
    }
  }
  return ports;
}

function everyDirective(block: readonly Directive[] = []): Directive[] {
  return block.flatMap((each) => [each, ...everyDirective(each.block)]);
}

function isStandardStream(path: string): boolean {
  return /^(stderr|\/dev\/std(out|err))$/.test(path);
}

class Master {
  readonly #process: Process;
  readonly #system: ProgramSystem;
  #config: readonly Directive[] = [];
  #listeners: Disposable[] = [];
  #connections = 0;

  constructor(process: Process, system: ProgramSystem) {
    this.#process = process;
    this.#system = system;
  }

  async run(config: readonly Directive[], read: () => Directive[]): Promise<number> {
    const { files, daemons, version } = this.#system;
    const { host: { platform: { timers } }, signal } = this.#process;
    this.#openFiles(config);
    for (let tries = 1; !this.#bind(config); tries++) {
      await timers.sleep(bindRetryMs, signal);
      if (tries === bindTries) throw new NginxError("still could not bind()");
    }
    const pidFile = resolvePath(prefix, named(config, "pid")[0]?.args[0] ?? "/run/nginx.pid");
    attempt("open", pidFile, () => files.write(pidFile, "1\n"));
    this.#notice('using the "epoll" event method', `nginx/${version}`, "start worker processes");
    const stopped = Promise.withResolvers<void>();
    const stop = () => {
      this.#close();
      daemons.delete("nginx");
      stopped.resolve();
    };
    // The sender ends first, so a preStop hook that stops nginx succeeds.
    daemons.set("nginx", (name) => name === "reload" ? this.#reload(read) : timers.schedule(1, stop));
    if (named(config, "daemon")[0]?.args[0] !== "off") return 0;
    await Promise.race([stopped.promise, this.#system.untilTerminated(this.#process)]).finally(stop);
    this.#notice("signal 3 (SIGQUIT) received, shutting down", "exit");
    return 0;
  }

  lineOf(level: string, message: string): string {
    const time = new Date(this.#process.host.platform.clock.now()).toISOString().slice(0, 19);
    return `${time.replace("T", " ").replaceAll("-", "/")} [${level}] 1#1: ${message}`;
  }

  complain(message: string): void {
    this.#process.stderr(`${this.lineOf("emerg", message)}\nnginx: [emerg] ${message}\n`);
  }

  #openFiles(config: readonly Directive[]): void {
    const { files } = this.#system;
    const temporary = "/var/cache/nginx/client_temp";
    if (files.find(temporary) === undefined) {
      attempt("mkdir", temporary, () => files.create(temporary, { mode: 0o700, entries: new Map() }));
    }
    const all = everyDirective(config);
    const formats = ["combined", ...named(all, "log_format").map(({ args }) => args[0])];
    for (
      const { name, args: [path = "", format = "combined"], place } of all.filter(({ name }) => name.endsWith("_log"))
    ) {
      if (name === "access_log" && !formats.includes(format)) {
        throw new NginxError(`unknown log format "${format}" in ${place}`);
      }
      if (path === "off" || isStandardStream(path)) continue;
      attempt("open", resolvePath(prefix, path), () => files.write(resolvePath(prefix, path), "", { appends: true }));
    }
  }

  #reload(read: () => Directive[]): void {
    const config = read();
    this.#notice("signal 1 (SIGHUP) received, reconfiguring");
    this.#openFiles(config);
    if (!this.#bind(config) && !this.#bind(this.#config)) {
      throw new NotModelled("a reload of nginx that loses its ports");
    }
  }

  /** Listens on all ports of a configuration, or on none. */
  #bind(main: readonly Directive[]): boolean {
    const system = this.#system;
    this.#close();
    for (const [port, { servers, isLocal }] of portsOf(main)) {
      const site: Site = {
        system,
        main,
        port,
        servers,
        now: () => this.#process.host.platform.clock.now(),
        append: (path, line) => this.#append(path, line),
        logError: (path, text) =>
          this.#append(path ?? defaultErrorLog, this.lineOf("error", `*${this.#connections} ${text}`)),
      };
      const listener = system.listen(port, {
        isLocal,
        http: (request, call) => {
          if (call.isLogged) this.#connections++;
          return new NginxRequest(site, request, call).answer();
        },
      });
      if (listener === null) {
        this.complain(`bind() to 0.0.0.0:${port} failed (98: Address already in use)`);
        this.#close();
        return false;
      }
      this.#listeners.push(listener);
    }
    this.#config = main;
    return true;
  }

  #close(): void {
    for (const listener of this.#listeners.splice(0)) listener[Symbol.dispose]();
  }

  #notice(...messages: string[]): void {
    const [path = "", level] = named(this.#config, "error_log")[0]?.args ?? [];
    for (const message of level === "notice" ? messages : []) this.#append(path, this.lineOf("notice", message));
  }

  /** The real nginx also goes on when a log cannot be written. */
  #append(path: string, line: string): void {
    if (isStandardStream(path)) this.#process.stdout(`${line}\n`);
    else orFileError(() => this.#system.files.write(resolvePath(prefix, path), `${line}\n`, { appends: true }));
  }
}
