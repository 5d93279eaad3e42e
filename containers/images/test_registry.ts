import { utf8 } from "../../base/bytes.ts";
import { createSimArchives } from "../../platform/sim/archives.ts";
import { createWorld, installTripwires, type SimHost, type World } from "../../platform/sim/mod.ts";
import type { HttpHandler, RequestContext } from "../../platform/mod.ts";
import { createRegistry } from "../registry/mod.ts";
import { createImageStore } from "./store.ts";
import { digestOfBytes, type TestImage } from "./testing.ts";
import type { ImageStore } from "./types.ts";
import { unpackerMain } from "./unpacker.ts";

const context = { peer: null, remoteAddress: "" } as unknown as RequestContext;

/** Returns the `certs.d` files that allow plain HTTP for a host. */
export const plainHttp = (host: string) => ({ [`${host}:5000`]: `server = "http://${host}:5000"` });

/** Registers a test that runs in virtual time, so sleeps and timeouts are instantaneous. */
export function simTest(name: string, body: (world: World) => Promise<void>, limitMs?: number): void {
  Deno.test(name, async () => {
    using _tripwires = installTripwires();
    const world = createWorld({ seed: 3 });
    await world.complete(body(world), limitMs);
  });
}

/** Creates a store on a simulated host. @param hosts the content of hosts.toml by registry */
export async function simStore(host: SimHost, hosts: Readonly<Record<string, string>> = {}): Promise<ImageStore> {
  const { platform } = host;
  const archives = createSimArchives();
  host.programs.set("unpack", async ({ stdin, writeStdout }) => {
    if (stdin !== null) await unpackerMain({ disk: platform.disk, archives }, stdin, writeStdout);
    return 0;
  });
  for (const [registry, file] of Object.entries(hosts)) {
    await platform.disk.mkdir(`/certs.d/${registry}`);
    await platform.disk.writeFileAtomic(`/certs.d/${registry}/hosts.toml`, utf8(file));
  }
  return await createImageStore({ ...platform, archives }, {
    directory: "/images",
    machine: { os: "linux", architecture: "amd64" },
    unpacker: { program: "unpack", args: [], env: {} },
    registries: { hosts: ["/certs.d"], dockerConfig: { path: "/config.json", env: {} }, roots: null },
  });
}

/** Serves the built-in registry on a simulated host. @param around middleware that imitates real registries */
export async function simRegistry(
  world: World,
  name: string,
  around: (request: Request, answer: (request: Request) => Promise<Response>) => Promise<Response> = (
    request,
    answer,
  ) => answer(request),
): Promise<HttpHandler> {
  const { platform } = world.host(name);
  const handler = await createRegistry({ ...platform, archives: createSimArchives() }, { directory: "/registry" });
  const answer = async (request: Request) => await handler(request, context);
  await platform.network.http.serve({ address: `tcp:${name}:5000`, handler: (request) => around(request, answer) });
  return handler;
}

/** Pushes an image directly to the handler, bypassing the middleware. @return the manifest's digest */
export async function push(
  handler: HttpHandler,
  { name, layers, config = {}, architecture = "amd64" }: TestImage,
): Promise<string> {
  const [repository = "", tag = "latest"] = name.split(":");
  const send = async (method: string, path: string, body: Uint8Array) => {
    const request = new Request(`http://registry/v2/${repository}/${path}`, { method, body: new Uint8Array(body) });
    const response = await handler(request, context);
    if (response.status !== 201) throw new Error(`${path}: ${response.status} ${await response.text()}`);
  };
  const document = utf8(JSON.stringify({
    os: "linux",
    architecture,
    config,
    rootfs: { type: "layers", diff_ids: layers.map(digestOfBytes) },
  }));
  for (const blob of [document, ...layers]) await send("POST", `blobs/uploads/?digest=${digestOfBytes(blob)}`, blob);
  const descriptor = (bytes: Uint8Array) => ({ mediaType: "any", digest: digestOfBytes(bytes), size: bytes.length });
  const manifest = utf8(
    JSON.stringify({ schemaVersion: 2, config: descriptor(document), layers: layers.map(descriptor) }),
  );
  await send("PUT", `manifests/${tag}`, manifest);
  return digestOfBytes(manifest);
}
