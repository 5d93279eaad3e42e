/** Schemas, CEL and custom resources. The other fields of a definition are in the objects suite. */
import type { Json } from "../../../api/json_value.ts";
import { compareResponses } from "../compare.ts";
import type { ApiResponse, Server } from "../servers.ts";
import type { Result, SuiteOptions } from "../suite.ts";
import type { Case } from "./case.ts";
import { expressionCases } from "./expressions.ts";
import { resourceCases } from "./resources.ts";
import { ruleCases } from "./rules.ts";
import { schemaCases } from "./schemas.ts";

/** The slice is every so-manieth case. */
const sliceStep = 13;

export async function definitionsSuite(options: SuiteOptions): Promise<Result[]> {
  const cases = [...schemaCases(), ...ruleCases(), ...expressionCases(), ...resourceCases()]
    .filter(({ group, name }, i) => (!options.slice || i % sliceStep === 0) && options.only.test(`${group}: ${name}`));
  if (cases.length === 0) return [];
  const [theirs, ours] = await Promise.all([
    options.kubernetes().then((server) => run(server, cases)),
    options.sauropod().then((server) => run(server, cases)),
  ]);
  return cases.flatMap(({ group, name }, i) => {
    const their = theirs[i];
    const our = ours[i];
    if (their === undefined || our === undefined) return [];
    return [{ group, name, refused: their.code >= 400, differences: compareResponses(their, our) }];
  });
}

/** Undefined where the connection was closed, as kube-apiserver does when a handler panics. */
async function run(server: Server, cases: readonly Case[]): Promise<(ApiResponse | undefined)[]> {
  const steps = new Set(cases.flatMap(({ prepare }) => prepare ?? []));
  const prepared = new Map<Case["prepare"], Json>(
    await Promise.all([...steps].map(async (step) => [step, await step(server)] as const)),
  );
  const responses: (ApiResponse | undefined)[] = [];
  for (const { prepare, request, reduce } of cases) {
    const response = await server.send(request(prepared.get(prepare) ?? {})).catch(() => undefined);
    responses.push(response && (reduce?.(response) ?? response));
  }
  return responses;
}
