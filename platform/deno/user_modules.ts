import { pathToFileURL } from "node:url";
import { createContext, Script } from "node:vm";
import type { UserModules } from "../user_modules.ts";
import { createTimers } from "./clock.ts";

/** Files are polled, because editors save by replacing the file, which would end a watch on it. */
const pollIntervalMs = 250;

/** @param loadMs how long a module may take to load */
export function createUserModules(loadMs = 20_000): UserModules {
  const timers = createTimers();
  const scope = createContext({});
  const script = new Script("run()");
  return {
    async load(path) {
      const url = `${pathToFileURL(path)}?${crypto.randomUUID()}`;
      await loadInSubprocess(url, loadMs);
      const module: { default?: unknown } = await import(url);
      return module.default;
    },
    async follow(path, stop, use) {
      const readFileVersion = () =>
        Deno.stat(path).then(({ mtime, size, ino }) => `${mtime?.getTime()} ${size} ${ino}`, () => "");
      let seen = await readFileVersion();
      await use();
      void (async () => {
        while (await timers.sleep(pollIntervalMs, stop).then(() => true, () => false)) {
          const before = seen;
          if ((seen = await readFileVersion()) !== before && !stop.aborted) await use();
        }
      })();
    },
    within(timeout, run) {
      scope.run = run;
      return script.runInContext(scope, { timeout });
    },
  };
}

/** Test-loads a module in a subprocess, since an infinite loop at its top level can only be stopped by a kill. */
async function loadInSubprocess(url: string, withinMs: number): Promise<void> {
  const program =
    "await import(Deno.args[0]).then(() => Deno.exit(), (error) => { console.error(String(error)); Deno.exit(1); })";
  const options = { stdin: "null", stdout: "null", stderr: "piped", env: { NO_COLOR: "1" } } as const;
  const child = new Deno.Command(Deno.execPath(), {
    args: ["eval", "--quiet", "--no-config", program, url],
    ...options,
  }).spawn();
  const timer = setTimeout(() => child.kill("SIGKILL"), withinMs);
  const { success, signal, stderr } = await child.output().finally(() => clearTimeout(timer));
  if (signal !== null) throw new Error(`it is still loading after ${withinMs} ms`);
  if (!success) throw new Error(new TextDecoder().decode(stderr).replaceAll(new URL(url).search, "").trim());
}
