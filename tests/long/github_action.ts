import assert from "node:assert/strict";
import { parse } from "yaml";
import { root, run, type RunOptions, succeeded } from "../e2e/harness.ts";

interface Action {
  readonly inputs: Readonly<Record<string, { readonly default: string }>>;
  readonly runs: {
    readonly steps: readonly { readonly run: string; readonly env: Readonly<Record<string, string>> }[];
  };
}

export const action: Action = parse(Deno.readTextFileSync(`${root}action/action.yml`));

/** Runs the action's step as GitHub's runner would. @returns what it wrote to the runner's files */
export async function runAction(
  given: Readonly<Record<string, string>>,
  { cwd, env }: Required<Pick<RunOptions, "cwd" | "env">>,
): Promise<Record<string, string>> {
  const step = action.runs.steps[0] ?? assert.fail("no step");
  const inputs = Object.entries(step.env).map(([variable, expression]) => {
    const name = /^\$\{\{ inputs\.(\w+) \}\}$/.exec(expression)?.[1] ?? assert.fail(expression);
    return [variable, given[name] ?? action.inputs[name]?.default ?? assert.fail(name)];
  });
  const files = ["GITHUB_PATH", "GITHUB_ENV", "GITHUB_OUTPUT", "GITHUB_STEP_SUMMARY"].map((name) =>
    [name, `${cwd}/${name}`] as const
  );
  for (const [, path] of files) await Deno.writeTextFile(path, "");
  const runner = {
    RUNNER_TEMP: cwd,
    GITHUB_ACTION_PATH: `${root}action`,
    ...Object.fromEntries([...inputs, ...files]),
  };
  succeeded(
    await run("bash", ["-eo", "pipefail", "-c", step.run], { cwd, env: { ...env, ...runner }, timeoutMs: 300_000 }),
  );
  return Object.fromEntries(files.map(([name, path]) => [name, Deno.readTextFileSync(path).trim()]));
}
