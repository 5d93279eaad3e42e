/**
 * Preloaded into the CLI: stops the process just before its Nth effect, N being `PAUSE_AT`, so that the test can disturb
 * it there. An effect is a change of a file, a started or signalled process, a request that changes the supervisor, or a
 * write to the API. A command that ends by itself prints how many it had.
 */
const pauseAt = Number(Deno.env.get("PAUSE_AT"));
const kill = Deno.kill;
Deno.env.delete("PAUSE_AT");
let effects = 0;
addEventListener("unload", () => console.error(`effects: ${effects}`));

function count<T extends object>(owner: T, name: keyof T & string, isEffect: (...args: never[]) => boolean): void {
  const original = owner[name] as (...args: unknown[]) => unknown; // each name below is a function's
  Object.defineProperty(owner, name, {
    value(this: unknown, ...args: never[]) {
      if (isEffect(...args) && ++effects === pauseAt) kill(Deno.pid, "SIGSTOP");
      return Reflect.apply(original, this, args);
    },
  });
}

function exists(path: string): boolean {
  try {
    return Boolean(Deno.lstatSync(path));
  } catch {
    return false;
  }
}

/** A temporary file counts once, when it is renamed. */
const isLasting = (path: string) => !/\.tmp$|\/\.probe-|\/\.cache\//.test(String(path));

count(Deno, "mkdir", (path: string) => isLasting(path) && !exists(path));
count(Deno, "remove", (path: string) => isLasting(path) && exists(path));
count(Deno, "rename", (_: string, to: string) => isLasting(to));
count(Deno, "writeFile", isLasting);
count(Deno, "writeTextFile", isLasting);
count(Deno, "kill", (_: number, signal: string | 0) => signal !== 0);
count(Deno.Command.prototype, "spawn", () => true);
count(globalThis, "fetch", (_: string, init?: RequestInit) => (init?.method ?? "GET") !== "GET");
// Requests to the supervisor are JSON frames on a socket, and only their encoding can be seen from here.
count(JSON, "stringify", (value?: { op?: string }) => ["reload", "replace", "shutdown"].includes(value?.op ?? ""));
