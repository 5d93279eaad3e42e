/**
 * Asks the runtime for what Deno and Node have and a browser lacks. Among the files that run in a browser, only this one
 * may do so (tools/browser_imports.ts), and each caller has a way of its own where the answer is undefined.
 */

interface Globals {
  readonly process?: {
    readonly env: Readonly<Record<string, string | undefined>>;
    readonly platform: string;
    getBuiltinModule(name: string): unknown;
  };
  readonly "Deno"?: { readonly internal?: symbol };
}

interface BuiltinModules {
  "node:crypto": { createHash(name: "sha1"): { update(text: string): { digest(as: "base64"): string } } };
  "node:timers": { setImmediate(callback: () => void): unknown };
  "node:zlib": { crc32(bytes: Uint8Array, previous: number): number };
}

const globals = globalThis as Globals;

export function builtinModule<Name extends keyof BuiltinModules>(name: Name): BuiltinModules[Name] | undefined {
  return globals.process?.getBuiltinModule(name) as BuiltinModules[Name] | undefined;
}

export function environmentVariable(name: string): string | undefined {
  return globals.process?.env[name];
}

export function isWindows(): boolean {
  return globals.process?.platform === "win32";
}

/** Returns V8's synchronous microtask checkpoint, which only Deno exposes. */
export function findRunMicrotasks(): (() => void) | undefined {
  const runtime = globals["Deno"];
  if (runtime?.internal === undefined) return undefined;
  const { core } = (Reflect.get(runtime, runtime.internal) ?? {}) as { core?: { readonly runMicrotasks?: unknown } };
  const found = core?.runMicrotasks;
  return typeof found === "function" ? () => void Reflect.apply(found, core, []) : undefined;
}
