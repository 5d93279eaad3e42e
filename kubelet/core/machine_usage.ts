import type { InterfaceStats } from "./usage_types.ts";

/** The usage of the whole machine, read from its kernel's files. */
export interface MachineUsage {
  readonly bootedAtMs: number;
  /** The CPU time used since boot, summed over all CPUs. */
  readonly cpuMicros: number;
  readonly cores: number;
  readonly totalBytes: number;
  readonly freeBytes: number;
  /** MemAvailable from /proc/meminfo. */
  readonly availableBytes: number;
  readonly interfaces: readonly InterfaceStats[];
}

/** The length of a /proc/stat tick. USER_HZ is 100 on all supported Linux platforms. */
export const microsPerTick = 10_000;

/** The contents of /proc/stat, /proc/meminfo and /proc/net/dev. */
export type ProcFileContents = Readonly<Record<"stat" | "memory" | "network", string>>;

export function parseMachineUsage(files: ProcFileContents): MachineUsage {
  const cpu = (/^cpu\s+(.*)$/m.exec(files.stat)?.[1] ?? "").split(/\s+/).map(Number);
  // The columns are user, nice, system, idle, iowait, irq, softirq and steal. Guest time is included in user.
  const [user = 0, nice = 0, system = 0, , , irq = 0, softirq = 0, steal = 0] = cpu;
  const booted = Number(/^btime (\d+)/m.exec(files.stat)?.[1] ?? 0);
  const kilobytes = (name: string) => Number(new RegExp(`^${name}:\\s+(\\d+) kB`, "m").exec(files.memory)?.[1] ?? 0);
  return {
    bootedAtMs: booted * 1000,
    cpuMicros: (user + nice + system + irq + softirq + steal) * microsPerTick,
    cores: files.stat.match(/^cpu\d/gm)?.length ?? 0,
    totalBytes: kilobytes("MemTotal") * 1024,
    freeBytes: kilobytes("MemFree") * 1024,
    availableBytes: kilobytes("MemAvailable") * 1024,
    interfaces: interfacesOf(files.network),
  };
}

/** Parses /proc/net/dev: after two header lines, each has `NAME: ` and eight counters per direction. */
function interfacesOf(text: string): InterfaceStats[] {
  return text.split("\n").flatMap((line) => {
    const match = /^\s*([^\s:]+):\s*(.*)$/.exec(line);
    const [receivedBytes, , receiveErrors, , , , , , sentBytes, , sendErrors] = (match?.[2] ?? "").split(/\s+/).map(
      Number,
    );
    const name = match?.[1];
    if (name === undefined || name === "lo" || receivedBytes === undefined || sentBytes === undefined) return [];
    return [{ name, receivedBytes, receiveErrors: receiveErrors ?? 0, sentBytes, sendErrors: sendErrors ?? 0 }];
  });
}
