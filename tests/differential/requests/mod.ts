/** Options, selectors, patches, deletes, subresources, headers, paths and discovery. */
import { parseYaml } from "../../../api/codec/mod.ts";
import { isRecord } from "../../../api/json_value.ts";
import { decodeProtobuf } from "../../../apiserver/protobuf/decode.ts";
import { typeOfKind } from "../../../apiserver/protobuf/types.ts";
import { toLatin1 } from "../../../base/bytes.ts";
import { compareResponses, type Difference } from "../compare.ts";
import type { ApiResponse } from "../servers.ts";
import type { Result, SuiteOptions } from "../suite.ts";
import { applies } from "./applies.ts";
import type { Case } from "./case.ts";
import { deletes } from "./deletes.ts";
import { defaultRoles, discovery } from "./discovery.ts";
import { createFixtures } from "./fixtures.ts";
import { headers } from "./headers.ts";
import { openApi } from "./openapi.ts";
import { patches } from "./patches.ts";
import { paths } from "./paths.ts";
import { lists, watches } from "./reads.ts";
import { fieldSelectors, labelSelectors } from "./selectors.ts";
import { subresources } from "./subresources.ts";
import { writes } from "./writes.ts";
import { yaml } from "./yaml.ts";

/** Some cases wait for seconds: watches, and reads of a future revision. */
const concurrency = 32;
/** With `slice`, every so many cases one runs. */
const sliceStep = 3;
const caseMs = 15_000;

export async function requests(options: SuiteOptions): Promise<Result[]> {
  const [kubernetes, sauropod] = await Promise.all([options.kubernetes(), options.sauropod()]);
  await Promise.all([createFixtures(kubernetes), createFixtures(sauropod)]);
  const groups: Readonly<Record<string, readonly Case[]>> = {
    watches,
    lists,
    "label selectors": labelSelectors,
    "field selectors": fieldSelectors,
    writes,
    yaml,
    patches,
    applies,
    deletes,
    subresources,
    headers,
    paths,
    discovery: await discovery(kubernetes),
    openapi: await openApi(kubernetes),
    "default roles": await defaultRoles(kubernetes),
  };
  const cases = Object.entries(groups).flatMap(([group, all]) => all.map((each) => ({ group, ...each })))
    .filter(({ group, name }, i) => options.only.test(`${group}: ${name}`) && (!options.slice || i % sliceStep === 0));
  const results: Result[] = [];
  const queue = cases.entries();
  await Promise.all(Array.from({ length: concurrency }, async () => {
    for (const [i, { group, name, run }] of queue) {
      const [theirs, ours] = await Promise.all([inTime(run(kubernetes)), inTime(run(sauropod))]);
      results[i] = { group, name, refused: theirs.code >= 400, differences: compare(theirs, ours) };
    }
  }));
  return results;
}

/** A response that never ends, such as a watch where a read was meant, is a difference and not a hang. */
async function inTime(response: Promise<ApiResponse>): Promise<ApiResponse> {
  const late = Promise.withResolvers<ApiResponse>();
  const timer = setTimeout(() => late.resolve({ code: 599, contentType: "", body: "no end", warnings: [] }), caseMs);
  try {
    return await Promise.race([response, late.promise]);
  } finally {
    clearTimeout(timer);
  }
}

/** The fixtures of the two sides are not of the same second. */
const ages = /cells\[\d\]: "[\dms]+s" <there \| here> "[\dms]+s"$/;

function compare(theirs: ApiResponse, ours: ApiResponse): Difference[] {
  const differences = compareResponses(decoded(theirs), decoded(ours)).filter(({ detail }) => !ages.test(detail));
  if (theirs.code !== ours.code || theirs.contentType === ours.contentType) return differences;
  const detail = `Content-Type: ${theirs.contentType} <there | here> ${ours.contentType}`;
  return [{ category: "object", detail }, ...differences];
}

function decoded(response: ApiResponse): ApiResponse {
  const { body, contentType } = response;
  if (isRecord(body) && typeof body["message"] === "string") {
    // Each server counts its own revisions.
    return {
      ...response,
      body: { ...body, message: body["message"].replace(/(in record \(|in object meta: )\d+\b(?!-)/, "$1N") },
    };
  }
  if (contentType.includes("yaml") && typeof body === "string") return { ...response, body: parseYaml(body).value };
  if (!(body instanceof Uint8Array)) return response;
  // The envelope begins with the apiVersion and the kind, each behind a tag and a length.
  const text = toLatin1(body);
  const kindAt = 10 + text.charCodeAt(7);
  const apiVersion = text.slice(8, kindAt - 2);
  const kind = text.slice(kindAt, kindAt + text.charCodeAt(kindAt - 1));
  const type = typeOfKind(apiVersion, kind);
  return { ...response, body: type === undefined ? { apiVersion, kind } : decodeProtobuf(body, type) };
}
