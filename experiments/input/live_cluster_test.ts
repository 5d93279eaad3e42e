import assert from "node:assert/strict";
import { pods } from "../../api/resources.ts";
import { ApiError, type RestClient, TransportError } from "../../client/mod.ts";
import { CredentialPluginError, KubeconfigError } from "../../client/read_kubeconfig.ts";
import { CliError } from "../../cluster/system/mod.ts";
import { readFailure } from "./kubeconfig.ts";
import { listAll, listCluster } from "./live_cluster.ts";

function failure(code: number): ApiError {
  return new ApiError({ kind: "Status", apiVersion: "v1", metadata: {}, status: "Failure", code });
}

/** Returns a client whose lists have two pages of one item, unless `codeOf` gives the second page an error code. */
function clientWith(codeOf: (resource: string) => number | undefined): RestClient {
  async function list({ resource }: { resource: string }, options: { continue?: string }): Promise<object> {
    const code = options.continue && codeOf(resource);
    if (code) throw failure(code);
    return { items: [{}], metadata: options.continue ? {} : { continue: "next" } };
  }
  // The cast is safe, because the reader only lists.
  return { list } as unknown as RestClient;
}

Deno.test("listCluster() needs nodes and pods, and does without other kinds that are forbidden or not served", async () => {
  const listed = (failing: string, code: number) =>
    listCluster(clientWith((resource) => resource === failing ? code : undefined), { isForInstallation: true });
  for (const [resource, code] of [["nodes", 403], ["pods", 404], ["jobs", 500]] as const) {
    await assert.rejects(listed(resource, code), { code });
  }
  const cases = [
    ["jobs", 403, ["jobs"], ["jobs"]],
    ["jobs", 404, [], []],
    ["clusterroles", 403, [], ["clusterroles"]],
    ["validatingadmissionpolicies", 403, [], ["validatingadmissionpolicies"]],
    ["httproutes", 404, [], ["gateway.networking.k8s.io"]],
  ] as const;
  for (const [resource, code, ...expected] of cases) {
    const { gaps, assumptions } = await listed(resource, code);
    assert.deepEqual([gaps.map((each) => each.resource), assumptions.map(({ object }) => object)], expected);
  }
});

Deno.test("listAll() begins an expired list again, twice at most, and repeats no other failure", async () => {
  const after = (...codes: number[]) => listAll(clientWith(() => codes.shift()), pods);
  assert.deepEqual(await after(410, 410), Array(2).fill({ apiVersion: "v1", kind: "Pod" }));
  await assert.rejects(after(410, 410, 410), { code: 410 });
  await assert.rejects(after(500), { code: 500 });
});

Deno.test("readFailure() explains the failures of a cluster, and suggests a login only for refused credentials", () => {
  const refused = failure(401);
  for (
    const cause of [
      refused,
      failure(403),
      new TransportError("notSent", "a"),
      new CredentialPluginError("a"),
      new KubeconfigError("a"),
    ]
  ) {
    const error = readFailure("it", cause);
    assert.ok(error instanceof CliError);
    assert.equal(/log in again/.test(error.hint ?? ""), cause === refused);
  }
  const bug = new TypeError();
  assert.equal(readFailure("it", bug), bug);
});

Deno.test("listCluster() says whether it has listed admission policies, and has no gap without them", async () => {
  for (const code of [undefined, 403, 404]) {
    const client = clientWith((resource) => resource.startsWith("validatingadmission") ? code : undefined);
    const { arePoliciesListed, gaps } = await listCluster(client);
    assert.deepEqual([arePoliciesListed, gaps], [code === undefined, []]);
  }
});
