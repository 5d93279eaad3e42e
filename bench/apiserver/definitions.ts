import { createLocalStore } from "../../store/mod.ts";
import { start, testRandom, type TestServer, until, VirtualTime } from "../../apiserver/testing.ts";
import type { CustomResourceDefinition } from "../../api/gen/types.ts";
import { syntheticDefinitions } from "./made_definitions.ts";
import { utf8 } from "../../base/bytes.ts";
import { eventually, inParallel } from "../workers.ts";
import { usedBytes } from "./memory.ts";
import { type ApiTarget, send, type StepResult } from "./steps.ts";

const definitionsPath = "/apis/apiextensions.k8s.io/v1/customresourcedefinitions";
const applyType = "application/apply-patch+yaml";

export interface DefinitionFigures {
  /** The JSON size of a CRD as a client sends it. */
  readonly text: number;
  /** The memory that an apiserver holds for a CRD that has not been used yet. */
  readonly defined: number;
  /** The memory per CRD just after an object of each was written and all schemas were read. */
  readonly used: number;
  /** The memory per CRD some minutes after its last use. */
  readonly idle: number;
}

/** Measures an apiserver's heap and buffers per CRD after a full GC. The store outlives it, and so is not counted. */
export async function measureMemoryPerCrd(count: number, seed: number): Promise<DefinitionFigures> {
  const baselineBytes = await retainedBytes(async () => {});
  const definitions = (): Iterable<CustomResourceDefinition> => syntheticDefinitions(count, seed);
  let text = 0;
  const define = async (server: TestServer) => {
    text = 0;
    for (const definition of definitions()) text += await apply(server, definition);
    for (const definition of definitions()) {
      await until(() => server.get(collectionOf(definition)), ({ code }) => code === 200);
    }
  };
  const use = async (server: TestServer) => {
    await define(server);
    for (const definition of definitions()) {
      const { group, names, versions: [version] } = definition.spec;
      const object = { apiVersion: `${group}/${version?.name}`, kind: names.kind, metadata: { name: "one" } };
      expect(201, await server.post(collectionOf(definition), object));
    }
    expect(200, await server.get("/openapi/v3"));
    expect(200, await server.get("/openapi/v2"));
  };
  const useThenIdle = async (server: TestServer) => {
    await use(server);
    for (let i = 0; i < 3; i++) await server.time.advance(60_000);
  };
  return {
    defined: (await retainedBytes(define) - baselineBytes) / count,
    used: (await retainedBytes(use) - baselineBytes) / count,
    idle: (await retainedBytes(useThenIdle) - baselineBytes) / count,
    text: text / count,
  };
}

/** Runs `work` on a new server and measures the memory that is freed when the server stops. */
async function retainedBytes(work: (server: TestServer) => Promise<void>): Promise<number> {
  const time = new VirtualTime();
  const store = createLocalStore({ clock: time, timers: time, random: testRandom(1) });
  const before = await (async () => {
    await using server = await start({ store, time });
    await work(server);
    return await usedBytes();
  })();
  const after = await usedBytes();
  store.close();
  return before - after;
}

async function apply(server: TestServer, definition: CustomResourceDefinition): Promise<number> {
  const body = JSON.stringify(definition);
  const path = `${definitionsPath}/${definition.metadata?.name}?fieldManager=bench`;
  expect(201, await server.patch(path, body, { headers: { "content-type": applyType } }));
  return body.length;
}

function collectionOf({ spec: { group, names, versions: [version] } }: CustomResourceDefinition): string {
  return `/apis/${group}/${version?.name}/namespaces/default/${names.plural}`;
}

function expect(wanted: number, { code, body }: { readonly code: number; readonly body: unknown }): void {
  if (code !== wanted) throw new Error(`${code} ${JSON.stringify(body).slice(0, 500)}`);
}

/** Creates `count` CRDs by server-side apply, then lists each new kind. The samples are the list latencies. */
export async function applyDefinitions(
  target: ApiTarget,
  { count, clients, seed }: { readonly count: number; readonly clients: number; readonly seed: number },
): Promise<StepResult> {
  const definitions = [...syntheticDefinitions(count, seed)];
  const samplesMs: number[] = [];
  const transportOf = (i: number) => target.transports[i % target.transports.length];
  const before = await target.cpu();
  await inParallel(count, clients, async (i) => {
    const definition = definitions[i];
    if (definition === undefined) return;
    const path = `${definitionsPath}/${definition.metadata?.name}?fieldManager=bench`;
    await send(transportOf(i), "PATCH", path, utf8(JSON.stringify(definition)), applyType);
  });
  for (const [i, definition] of definitions.entries()) {
    const sentAt = performance.now();
    // A CRD is served once its names are accepted, which is a separate write.
    await eventually("the CRD to be served", () => send(transportOf(i), "GET", collectionOf(definition)));
    samplesMs.push(performance.now() - sentAt);
  }
  const after = await target.cpu();
  return { samplesMs, figures: { cpuMsPerCall: (after.all - before.all) / count * 1_000 } };
}
