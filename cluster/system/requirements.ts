/** Refuses what this operating system cannot do. */
import { failedError } from "./errors.ts";
import { hostBuild, hostSystem } from "./host.ts";

export const linuxHint = "use a virtual machine with Linux: docs/macos.md has a template for Lima";

/** Returns why a new cluster must be portable (docs/macos.md), or null if it need not. */
export function whyPortable(): string | null {
  if (hostBuild.os !== "linux") return `this machine runs ${hostBuild.os === "darwin" ? "macOS" : hostBuild.os}`;
  if (!hostSystem.hasProcfs) return "this machine has no /proc";
  return hostSystem.hasLoopbackRange() ? null : "this machine's loopback lacks 127.0.0.0/8";
}

/** @param what the subject of the refusal @throws CliError without Linux's /proc and libc */
export function requireLinux(what: string): void {
  if (!hostSystem.hasProcfs) throw failedError(`${what} needs Linux, and ${whyPortable()}`, { hint: linuxHint });
}

/** @param what the subject of the refusal @throws CliError on Windows */
export function requireUnix(what: string, os = hostBuild.os): void {
  if (os !== "windows") return;
  throw failedError(`${what} needs a POSIX shell and signals, which Windows lacks`, {
    hint: "run it in WSL 2; Cluster.sim() needs neither",
  });
}
