/** Starts a headless browser on one page. The page reports to its own server, so no automation protocol is needed. */
import { rm } from "node:fs/promises";
import { findOnPath } from "../../../cluster/system/mod.ts";
import { runIfKilled } from "../../../experiments/engine/run_if_killed.ts";

export const browserNames = ["chromium", "firefox"] as const;
export type BrowserName = typeof browserNames[number];

export interface RunningBrowser extends AsyncDisposable {
  /** Resolves if the browser exits. */
  readonly exited: Promise<unknown>;
  /** Returns the user and system time of all of its running processes. */
  cpuSeconds(): number;
}

/** With these, neither browser can look up a name, and so it calls nobody by itself. */
const chromiumFlags = [
  ...["gpu", "quic", "background-networking", "component-update", "sync"].map((each) => `--disable-${each}`),
  "--no-first-run",
  "--no-proxy-server",
  "--host-resolver-rules=MAP * ~NOTFOUND, EXCLUDE 127.*",
];
const firefoxPreferences = {
  "network.dns.disabled": true,
  "network.proxy.type": 0,
  "network.captive-portal-service.enabled": false,
  "network.connectivity-service.enabled": false,
  "datareporting.policy.dataSubmissionEnabled": false,
};

const ticksPerSecond = 100;

export async function findBrowser(name: BrowserName): Promise<string | null> {
  return Deno.env.get(name.toUpperCase()) ?? await findOnPath(name) ??
    await findOnPath(name === "firefox" ? "firefox-esr" : "google-chrome");
}

export async function startBrowser(name: BrowserName, url: string): Promise<RunningBrowser> {
  const program = await findBrowser(name);
  if (program === null) throw new Error(`There is no ${name} on the PATH or in ${name.toUpperCase()}`);
  const profile = await Deno.makeTempDir({ prefix: "sauropod-browser-" });
  const preferences = Object.entries(firefoxPreferences).map(([key, value]) => `user_pref("${key}", ${value});\n`);
  if (name === "firefox") await Deno.writeTextFile(`${profile}/user.js`, preferences.join(""));
  const args = name === "firefox" ? ["--no-remote", "--profile", profile] : [
    ...chromiumFlags,
    // Chromium does not start as root with its sandbox.
    ...Deno.uid() === 0 ? ["--no-sandbox"] : [],
    "--enable-blink-features=ForceEagerMeasureMemory",
    `--user-data-dir=${profile}`,
  ];
  const child = new Deno.Command(program, {
    args: ["--headless", ...args, url],
    env: { HOME: profile, TMPDIR: profile },
    detached: true,
    stdin: "null",
    stdout: "null",
    stderr: "null",
  }).spawn();
  // The browser has a process group of its own, which Ctrl-C does not reach.
  const watcher = runIfKilled({
    program: "/bin/sh",
    args: ["-c", 'kill -s KILL -- "-$0"; rm -rf "$1"', `${child.pid}`, profile],
  });
  return {
    exited: child.status,
    cpuSeconds: () => cpuTicksOfGroup(child.pid) / ticksPerSecond,
    async [Symbol.asyncDispose]() {
      try {
        Deno.kill(-child.pid, "SIGKILL");
      } catch (error) {
        if (!(error instanceof Deno.errors.NotFound)) throw error;
      }
      await child.status;
      await watcher[Symbol.asyncDispose]();
      await rm(profile, { recursive: true, force: true, maxRetries: 5 });
    },
  };
}

function cpuTicksOfGroup(group: number): number {
  let ticks = 0;
  for (const { name } of Deno.readDirSync("/proc")) {
    if (!/^\d+$/.test(name)) continue;
    try {
      // These are the fields from the third on, as proc_pid_stat(5) numbers them.
      const fields = Deno.readTextFileSync(`/proc/${name}/stat`).replace(/^.*\) /s, "").split(" ").map(Number);
      if (fields[2] === group) ticks += (fields[11] ?? 0) + (fields[12] ?? 0);
    } catch {
      // The process has ended meanwhile.
    }
  }
  return ticks;
}
