import { type Server, startKubernetes, startSauropod } from "./servers.ts";
import type { Result, Suite, SuiteOptions } from "./suite.ts";
import type { Target } from "./target.ts";

/** Loaded on demand, so that running one suite does not compile the others. */
export const suites: Readonly<Record<string, () => Promise<Suite>>> = {
  requests: async () => (await import("./requests/mod.ts")).requests,
  objects: async () => (await import("./objects/suite.ts")).objectsSuite,
  definitions: async () => (await import("./definitions/suite.ts")).definitionsSuite,
  conversions: async () => (await import("./conversions/suite.ts")).conversionsSuite,
  configured: async () => (await import("./configured.ts")).configuredSuite,
  deletions: async () => (await import("./deletions.ts")).deletionsSuite,
  decisions: async () => (await import("./decisions/suite.ts")).decisionsSuite,
  connections: async () => (await import("./connections/mod.ts")).connectionsSuite,
  controllers: async () => (await import("./controllers/mod.ts")).compareControllers,
  "lost-nodes": async () => (await import("./controllers/lost_nodes.ts")).compareLostNodes,
};

/** Yields each suite's results as it ends. */
export async function* runSuites(
  names: readonly string[],
  options: Omit<SuiteOptions, "kubernetes" | "sauropod">,
  available = suites,
): AsyncGenerator<[string, Result[]]> {
  await using stack = new AsyncDisposableStack();
  const lazy = (start: (target: Target) => Promise<Server>) => {
    let started: Promise<Server> | undefined;
    return () => started ??= start(options.target).then((server) => stack.use(server));
  };
  const servers = { kubernetes: lazy(startKubernetes), sauropod: lazy(startSauropod) };
  for (const name of names) {
    const suite = await available[name]?.();
    if (suite === undefined) throw new Error(`There is no suite "${name}"`);
    yield [name, await suite({ ...options, ...servers })];
  }
}
