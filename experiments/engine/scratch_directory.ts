import { runIfKilled } from "./run_if_killed.ts";

export interface ScratchDirectory extends AsyncDisposable {
  readonly path: string;
}

/** Creates a directory that is removed at its disposal, or when this process is killed. */
export async function makeScratchDirectory(options: Deno.MakeTempOptions): Promise<ScratchDirectory> {
  await using stack = new AsyncDisposableStack();
  const path = await Deno.makeTempDir(options);
  stack.use(runIfKilled({ program: "rm", args: ["-rf", path] }));
  stack.defer(() => Deno.remove(path, { recursive: true }));
  const cleanUp = stack.move();
  return { path, [Symbol.asyncDispose]: () => cleanUp.disposeAsync() };
}
