import type { UserModules } from "../user_modules.ts";
import { ClockFaults, DiskFaults, faultyDisk, faultyFrames, faultyStreams, LinkFaults } from "../faults/mod.ts";
import { createLog, type LogLevel } from "../log.ts";
import { createMetrics } from "../metrics.ts";
import type { OpenDatabase } from "../database.ts";
import type { DialHttp2 } from "../grpc/mod.ts";
import type { BlockingNetfilterSocket, NetfilterSocket } from "../netfilter.ts";
import type { NetlinkMonitor, NetlinkTopic } from "../netlink_monitor.ts";
import type { Archives, Certificates, Ciphers, KeyPair, Listener, Platform, TlsStreams, UpgradeHttps } from "../mod.ts";
import type { Pause } from "../pauses.ts";
import { createClock, createTimers } from "./clock.ts";
import { createDatagrams } from "./datagrams.ts";
import { withSyncFastPath } from "./direct_disk.ts";
import { createDisk } from "./disk.ts";
import { createFrames } from "./frames.ts";
import type { Http2ServeOptions } from "./http2_transport.ts";
import { createHttpClient } from "./http_client.ts";
import { serveHttp } from "./http_server.ts";
import type { LiveMemory } from "./live_memory.ts";
import { createProcesses } from "./processes.ts";
import { createRandom } from "./random.ts";
import { createStreams } from "./streams.ts";

export { preciseNow } from "./clock.ts";
export { measureChecks } from "../health_metrics.ts";
export { type LogLevel, startRepeatCountFlusher } from "../log.ts";
export { withSyncFastPath } from "./direct_disk.ts";
export { createDisk } from "./disk.ts";
export { warmUpEntropy } from "./entropy.ts";
export { byteConnection } from "./streams.ts";
export { releaseStartupMemory, startIdleGc } from "./process_memory.ts";

export interface DenoPlatformOptions {
  /** Runs cheap file operations synchronously. See {@linkcode withSyncFastPath}. */
  readonly isDiskDirect?: boolean;
  readonly component: string;
  /** Default "info". */
  readonly logLevel?: LogLevel;
  /** Receives each log line, without a newline. Default: standard error. */
  readonly logSink?: (line: string) => void;
}

const encoder = new TextEncoder();

function writeStderr(line: string): void {
  try {
    const bytes = encoder.encode(line + "\n");
    for (let at = 0; at < bytes.length;) at += Deno.stderr.writeSync(bytes.subarray(at));
  } catch {
    // Standard error is closed, so the failure cannot be reported.
  }
}

/** The real platform, with handles to inject network, disk and clock faults at run time. */
export interface FaultInjectablePlatform {
  /** The streams without the faults of this process's links, for connections that it makes on behalf of others. */
  readonly directStreams: Platform["network"]["streams"];
  readonly platform: Platform;
  readonly links: LinkFaults;
  readonly disk: DiskFaults;
  readonly clock: ClockFaults;
}

/** @param options.nameOf maps an address to its component, or to null if faults never apply to it */
export function createFaultInjectablePlatform(
  options: DenoPlatformOptions & { readonly nameOf: (address: string) => string | null },
): FaultInjectablePlatform {
  const real = createDenoPlatform(options);
  const { frames, streams, http } = real.network;
  const links = new LinkFaults({ self: options.component, nameOf: options.nameOf }, real);
  const disk = new DiskFaults(real);
  const clock = new ClockFaults(real);
  const network = {
    ...real.network,
    frames: faultyFrames(frames, links),
    streams: faultyStreams(streams, links),
    http: {
      ...http,
      client: (clientOptions: Parameters<typeof http.client>[0]) => createHttpClient(clientOptions, links),
    },
  };
  const platform = { ...real, clock: clock.clock, timers: clock.timers, disk: faultyDisk(real.disk, disk), network };
  return { platform, links, disk, clock, directStreams: streams };
}

/** Creates the real platform. Its parts are independent, and open no resources until they are used. */
export function createDenoPlatform(options: DenoPlatformOptions): Platform {
  const clock = createClock();
  const log = createLog({
    component: options.component,
    level: options.logLevel ?? "info",
    now: clock.now,
    monotonic: clock.monotonic,
    sink: options.logSink ?? writeStderr,
  });
  const timers = createTimers();
  return {
    clock,
    timers,
    random: createRandom(),
    disk: options.isDiskDirect === true ? withSyncFastPath(createDisk()) : createDisk(),
    network: {
      frames: createFrames(),
      http: {
        serve: async (serveOptions) => await serveHttp(serveOptions, { log, clock, timers }),
        client: (clientOptions) => createHttpClient(clientOptions),
      },
      streams: createStreams(),
      datagrams: createDatagrams(),
    },
    processes: createProcesses(),
    log,
    metrics: createMetrics(),
  };
}

/** Creates an incremental SHA-256 hash. Only its creation is asynchronous. */
export async function sha256(): Promise<{ update(bytes: Uint8Array): void; digest(): Uint8Array }> {
  const hash = (await import("node:crypto")).createHash("sha256");
  return { update: (bytes) => void hash.update(bytes), digest: () => new Uint8Array(hash.digest()) };
}

/** HTTP/2 for gRPC. It is loaded lazily because most components do not use it. */
export const http2 = {
  serve: async (options: Http2ServeOptions): Promise<Listener> =>
    await (await import("./http2_transport.ts")).serveHttp2(options),
  dial:
    (async (address, options) =>
      await (await import("./http2_transport.ts")).dialHttp2(address, options)) satisfies DialHttp2,
};

export { callHttps } from "./https_call.ts";
/** Sends a protocol upgrade request. It is loaded lazily because few extension apiservers receive upgrades. */
export const upgradeHttps: UpgradeHttps = async (call) => await (await import("./https_upgrade.ts")).upgradeHttps(call);
export { postHttps } from "./https_post.ts";
export { collectProcess } from "./process_metrics.ts";
export { createMetrics } from "../metrics.ts";

/** X.509, loaded when first used: most components sign nothing. */
export const certificates: Certificates = {
  readRequest: async (pem) => await (await import("./certificates.ts")).readRequest(pem),
  sign: async (authority, request) => await (await import("./certificates.ts")).sign(authority, request),
  notAfter: async (pem) => (await import("./certificates.ts")).notAfter(pem),
  read: async (der) => (await import("./certificates.ts")).parseCertificate(der),
  makeKey: async (keyType) => await (await import("./certificates.ts")).makeKey(keyType),
  makeAuthority: async (name, validity) => await (await import("./certificates.ts")).createCa(name, validity),
};

/** Creates a self-signed server certificate that cannot sign other certificates. */
export async function selfSigned(host: string, days: number): Promise<KeyPair> {
  return await (await import("./certificates.ts")).selfSigned(host, days);
}

/** Lazily loads hashing, compression and file tree access for container images. */
export async function loadArchives(): Promise<Archives> {
  return (await import("./archives.ts")).archives;
}

/** Lazily loads SQLite, for the log store. */
export async function loadDatabase(): Promise<OpenDatabase> {
  return (await import("./database.ts")).openDatabase;
}

export async function loadCiphers(): Promise<Ciphers> {
  return (await import("./ciphers.ts")).ciphers;
}

/** Lazily loads the netfilter bindings and opens a socket, for pod networking. */
export async function openNetfilter(): Promise<NetfilterSocket> {
  return (await import("./netfilter.ts")).openNetfilter();
}

/** Like {@linkcode openNetfilter}, for a process that may block. */
export async function openBlockingNetfilter(): Promise<BlockingNetfilterSocket> {
  return (await import("./netfilter.ts")).openBlockingNetfilter();
}

/** Lazily loads the netlink bindings and subscribes to the kernel's notifications. */
export async function openNetlinkMonitor(topic: NetlinkTopic): Promise<NetlinkMonitor> {
  return (await import("./netlink_monitor.ts")).openNetlinkMonitor(topic);
}

/** Lazily loads the TLS server that selects certificates by SNI. */
export async function loadTlsStreams(): Promise<TlsStreams> {
  return (await import("./tls_streams.ts")).tlsStreams;
}

/** Lazily loads the runner for user code, which needs `node:vm`. */
export async function loadUserModules(): Promise<UserModules> {
  return (await import("./user_modules.ts")).createUserModules();
}

/** Lazily loads the recorder of pauses, which only benchmarks use. */
export async function recordPauses(
  platform: Platform,
  onPause: (pause: Pause) => void,
): Promise<Platform & Disposable> {
  return (await import("./pause_recorder.ts")).recordPauses(platform, onPause);
}

/** Lazily loads the meter that soak tests use to measure memory after a garbage collection. */
export async function loadLiveMemoryMeter(): Promise<() => LiveMemory> {
  return (await import("./live_memory.ts")).liveMemoryMeter();
}
export type { CrashTestMount } from "./crash_test/mod.ts";

/** Loads the file system of crash-test volumes on demand, because it works only on Linux. */
export function loadCrashTestVolumes(): Promise<typeof import("./crash_test/mod.ts")> {
  return import("./crash_test/mod.ts");
}
