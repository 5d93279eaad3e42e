export interface Output {
  readonly code: number;
  readonly stdout: string;
  readonly stderr: string;
}

type Options = Pick<Deno.CommandOptions, "cwd" | "env" | "signal">;

export async function attempt([program = "", ...args]: readonly string[], options: Options = {}): Promise<Output> {
  const { code, stdout, stderr } = await new Deno.Command(program, { args, stdin: "null", ...options }).output();
  const decoder = new TextDecoder();
  return { code, stdout: decoder.decode(stdout), stderr: decoder.decode(stderr) };
}

/** @return its standard output @throws when it fails */
export async function run(command: readonly string[], options: Options = {}): Promise<string> {
  return succeeded(command.join(" "), await attempt(command, options));
}

export function succeeded(command: string, { code, stdout, stderr }: Output): string {
  if (code !== 0) throw new Error(`${command} ended with ${code}:\n${(stdout + stderr).slice(-6_000)}`);
  return stdout;
}

export function exists(path: string): Promise<boolean> {
  return Deno.stat(path).then(() => true, () => false);
}

export async function step<T>(name: string, work: () => Promise<T>): Promise<T> {
  const startedAt = performance.now();
  const report = (state: string) =>
    console.log(`${state.padEnd(6)} ${((performance.now() - startedAt) / 1000).toFixed(0).padStart(4)} s  ${name}`);
  try {
    const result = await work();
    report("ok");
    return result;
  } catch (error) {
    report("FAILED");
    throw error;
  }
}
