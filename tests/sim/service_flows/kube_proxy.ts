/** Runs Kubernetes's own kube-proxy in nftables mode, on the objects of a test. It changes only its network namespace. */
import type { Service } from "../../../api/gen/types.ts";
import { endpointSlices, nodes, type ResourceInfo, serviceCidrs, services } from "../../../api/resources.ts";
import { utf8 } from "../../../base/bytes.ts";
import { KubernetesProgram } from "../../../experiments/engine/kubernetes/programs.ts";
import type { Objects } from "../../../proxy/testing/objects.ts";
import { place } from "./history.ts";

/** Adds what an apiserver would have added, and kube-proxy relies on. */
function completed(info: ResourceInfo, apiVersion: string, object: object): object {
  const typed = { ...object, apiVersion, kind: info.kind };
  if (info !== services) return typed;
  const { spec = {} } = object as Service;
  const type = spec.ports?.some(({ nodePort }) => nodePort) ? "NodePort" : "ClusterIP";
  return { ...typed, spec: { type, clusterIPs: [spec.clusterIP], ipFamilies: ["IPv4"], ...spec } };
}

/** Serves the lists and watches of the test's objects. */
async function respond({ client }: Objects, request: Request, signal: AbortSignal): Promise<Response> {
  const { pathname, searchParams } = new URL(request.url);
  const [, apiVersion = "", resource] = /^\/apis?\/(.+)\/(\w+)$/.exec(pathname) ?? [];
  const info = [services, endpointSlices, nodes, serviceCidrs].find((each) => each.resource === resource);
  if (info === undefined) return new Response(null, { status: 404 });
  if (!searchParams.has("watch")) {
    const { metadata, items } = await client.list(info);
    const list = { apiVersion, kind: `${info.kind}List`, metadata };
    return Response.json({ ...list, items: items.map((each) => completed(info, apiVersion, each)) });
  }
  const changes = client.watch(info, { resourceVersion: searchParams.get("resourceVersion") ?? "0", signal });
  const lines = ReadableStream.from(changes).pipeThrough(
    new TransformStream({
      transform({ type, object }, stream) {
        stream.enqueue(utf8(`${JSON.stringify({ type, object: completed(info, apiVersion, object) })}\n`));
      },
    }),
  );
  return new Response(lines, { headers: { "content-type": "application/json" } });
}

export function startKubeProxy(objects: Objects): { stop(): Promise<void> } {
  const stopped = new AbortController();
  const server = Deno.serve(
    { hostname: "127.0.0.1", port: 0, onListen() {} },
    (request) => respond(objects, request, stopped.signal),
  );
  const program = new KubernetesProgram("kube-proxy", [
    `--master=http://127.0.0.1:${server.addr.port}`,
    `--hostname-override=${place.nodeName}`,
    "--proxy-mode=nftables",
    "--iptables-min-sync-period=0",
    // With these zeros it leaves the kernel's parameters alone.
    ...["max-per-core", "tcp-timeout-established", "tcp-timeout-close-wait"].map((name) => `--conntrack-${name}=0`),
  ], "/");
  return {
    async stop() {
      const failure = program.hasEnded ? new Error(`kube-proxy has ended: ${program.stderrTail}`) : null;
      await program[Symbol.asyncDispose]();
      stopped.abort();
      await server.shutdown();
      if (failure !== null) throw failure;
    },
  };
}
