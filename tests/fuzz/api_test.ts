import { ok } from "node:assert/strict";
import fc from "fast-check";
import { runs, seed } from "./budget.ts";
import { pathOf, type ResourceInfo, resources } from "../../api/resources.ts";
import { sampleObject } from "../../api/samples.ts";
import { start, type TestServer, until } from "../../apiserver/testing.ts";
import { prng } from "../../base/prng.ts";
import { widget, widgets } from "./definition.ts";
import { jsonValue, planted, textOf } from "./input.ts";

const random = prng(11);
const samples = resources.map((info) => [info, sampleObject(info, random)] as const);
const stored = [...resources].filter((info) => info.namespaced).slice(0, 12);

/** A request that is answered with 500 found something that no one thought of. */
async function answered(
  server: TestServer,
  method: string,
  path: string,
  body: unknown,
  type: string,
): Promise<number> {
  let waits = true;
  const answer = server.raw(method, path, {
    headers: { "content-type": type, "sec-fetch-site": "none" },
    ...(body === undefined ? {} : { body: textOfBody(body) }),
  }).finally(() => void (waits = false));
  // Some requests wait for something that this server has nobody to make.
  while (waits) {
    await server.time.advance(50);
    // Others wait for a module to load, which takes turns of the event loop.
    if (waits) await new Promise((resolve) => setTimeout(resolve, 0));
  }
  const response = await answer;
  const text = await readSome(response);
  // Upstream too answers 500, without a reason, to bad patches, bindings and resourceVersions. A bug has one.
  const known = !text.includes("InternalError") && text.includes("Failure");
  ok(response.status !== 500 || known, `${method} ${path} ${JSON.stringify(body)}: ${text}`);
  return response.status;
}

/** Numbers beyond a double are what JSON has and JavaScript has not. */
function textOfBody(body: unknown): string {
  const text = typeof body === "string" ? body : JSON.stringify(body);
  return text.replaceAll('"9223372036854775808"', "9223372036854775808").replaceAll('"1e999999"', "1e999999");
}

/** Reads at most one chunk of a streamed body, because a watch has no end. */
async function readSome(response: Response): Promise<string> {
  const reader = response.body?.getReader();
  if (reader === undefined) return "";
  if (response.headers.get("transfer-encoding") === "chunked" || response.status === 200) {
    await reader.cancel();
    return "";
  }
  const { value } = await reader.read();
  await reader.cancel();
  return new TextDecoder().decode(value);
}

Deno.test(`fuzz, ${runs} inputs from seed ${seed}: the apiserver handles create, update and patch of corrupted objects of every kind`, async () => {
  await using server = await start();
  await server.post("/api/v1/namespaces", { metadata: { name: "f" } });
  const input = fc.tuple(
    fc.constantFrom(...samples),
    fc.array(fc.nat(40), { minLength: 1, maxLength: 6 }),
    jsonValue,
    fc.constantFrom("POST", "PUT", "merge", "strategic", "apply"),
  );
  const codes = new Map<number, number>();
  await fc.assert(
    fc.asyncProperty(input, async ([[info, sample], path, value, how]) => {
      const object = planted({ ...sample, metadata: { name: "f" } }, path, value);
      const code = await send(server, info, object, how);
      codes.set(code, (codes.get(code) ?? 0) + 1);
    }),
    { numRuns: runs, seed },
  );
  ok(codes.size > 2, `every answer was the same: ${[...codes.keys()]}`);
});

Deno.test(`fuzz, ${runs} inputs from seed ${seed}: the apiserver handles corrupted custom resources`, async () => {
  await using server = await start();
  await server.post("/api/v1/namespaces", { metadata: { name: "f" } });
  await server.post("/apis/apiextensions.k8s.io/v1/customresourcedefinitions", widgets);
  const collection = "/apis/example.com/v1/namespaces/f/widgets";
  await until(() => server.get(collection), ({ code }) => code === 200);
  const input = fc.tuple(
    fc.array(fc.nat(40), { minLength: 1, maxLength: 5 }),
    jsonValue,
    fc.constantFrom<readonly [method: string, path: string, type: string]>(
      ["POST", "", "application/json"],
      ["PUT", "/f", "application/json"],
      ["PATCH", "/f", "application/merge-patch+json"],
      ["PATCH", "/f?fieldManager=f&force=true", "application/apply-patch+yaml"],
    ),
  );
  const codes = new Set<number>();
  await fc.assert(
    fc.asyncProperty(input, async ([path, value, [method, suffix, type]]) => {
      codes.add(await answered(server, method, `${collection}${suffix}`, planted(widget, path, value), type));
    }),
    { numRuns: runs, seed },
  );
  ok(codes.has(201) && codes.has(422), `answers were ${[...codes]}`);
});

function send(server: TestServer, info: ResourceInfo, object: unknown, how: string): Promise<number> {
  const namespace = info.namespaced ? "f" : undefined;
  const one = pathOf(info, namespace, "f");
  switch (how) {
    case "POST":
      return answered(server, "POST", pathOf(info, namespace), object, "application/json");
    case "PUT":
      return answered(server, "PUT", one, object, "application/json");
    case "merge":
      return answered(server, "PATCH", one, object, "application/merge-patch+json");
    case "strategic":
      return answered(server, "PATCH", one, object, "application/strategic-merge-patch+json");
    default:
      return answered(server, "PATCH", `${one}?fieldManager=f&force=true`, object, "application/apply-patch+yaml");
  }
}

Deno.test(`fuzz, ${runs} inputs from seed ${seed}: the apiserver handles random paths, queries and methods`, async () => {
  await using server = await start();
  const paths = textOf([
    "/api",
    "/apis",
    "/v1",
    "/apps",
    "/namespaces",
    "/default",
    "/pods",
    "/deployments",
    "/status",
    "/%2e%2e",
    "/%00",
    "//",
    "/%2f",
  ]);
  const query = textOf([
    "limit=",
    "continue=",
    "watch=",
    "resourceVersion=",
    "resourceVersionMatch=Exact",
    "&",
    "1",
    "-1",
    "true",
    "labelSelector=a",
    "fieldSelector=",
    "metadata.name%3Da",
    "timeoutSeconds=1",
    "dryRun=All",
    "fieldValidation=Strict",
    "sendInitialEvents=true",
    "allowWatchBookmarks=1",
    "propagationPolicy=Orphan",
  ]);
  const method = fc.constantFrom("GET", "POST", "PUT", "PATCH", "DELETE", "HEAD", "OPTIONS");
  await fc.assert(
    fc.asyncProperty(
      fc.oneof(paths, fc.constantFrom(...stored).map((info) => pathOf(info, "default"))),
      query,
      method,
      async (path, search, verb) => {
        const url = `/${path.replace(/[#?\s]/g, "")}?${search.replace(/[#\s]/g, "")}`.replace(/^\/+/, "/");
        if (!URL.canParse(`https://test${url}`)) return;
        const body = verb === "GET" || verb === "HEAD" ? undefined : "{}";
        await answered(server, verb, url, body, "application/json");
      },
    ),
    { numRuns: runs, seed },
  );
});
