/** Compares `backup restore` with setting up the same cluster again, both through the CLI. */
import { stringify } from "yaml";
import { fetchedTool, kubectlTool } from "../cli/npm_tools.ts";
import { fromUtf8 } from "../base/bytes.ts";
import { failedError } from "../cluster/system/errors.ts";
import { findOnPath } from "../cluster/system/find_program.ts";
import { engineFlags } from "../cluster/model/engine_flags.ts";
import { denoRunCommand, ownProgram } from "../cluster/directory/program.ts";
import { dockerArchive } from "../containers/images/testing.ts";
import { makeBusyboxRoot } from "../containers/launch/testing.ts";
import { describeMachine } from "./machine.ts";
import { programPath } from "../platform/deno/test_tools.ts";

const definitions = 20;
const replicas = 10;
const topologies = { "all in one": ["--all-in-one", "--workers", "1"], "default": [] } as const;

function definition(i: number) {
  const field = { type: "object", properties: { name: { type: "string" }, count: { type: "integer", minimum: 0 } } };
  const properties = Object.fromEntries(Array.from({ length: 50 }, (_, at) => [`field${at}`, field]));
  const schema = { openAPIV3Schema: { type: "object", properties: { spec: { type: "object", properties } } } };
  return {
    apiVersion: "apiextensions.k8s.io/v1",
    kind: "CustomResourceDefinition",
    metadata: { name: `things${i}.bench.example.com` },
    spec: {
      group: "bench.example.com",
      scope: "Namespaced",
      names: { kind: `Thing${i}`, plural: `things${i}` },
      versions: [{ name: "v1", served: true, storage: true, schema }],
    },
  };
}

const labels = { app: "web" };
const container = { name: "c", image: "busybox:bench", command: ["/bin/sleep", "86400"] };
const deployment = {
  apiVersion: "apps/v1",
  kind: "Deployment",
  metadata: { name: "web" },
  spec: {
    replicas,
    selector: { matchLabels: labels },
    template: { metadata: { labels }, spec: { containers: [container] } },
  },
};

export async function benchRestore(rounds: number, log: (line: string) => void) {
  const machine = await describeMachine();
  const home = await Deno.makeTempDir({ prefix: "sauropod-bench-" });
  const env = { SAUROPOD_HOME: `${home}/clusters`, KUBECONFIG: `${home}/kubeconfig`, KUBECACHEDIR: `${home}/cache` };
  async function run(program: string, args: readonly string[]): Promise<Uint8Array> {
    const { success, stdout, stderr } = await new Deno.Command(program, { args: [...args], env, cwd: home }).output();
    if (!success) throw failedError(fromUtf8(stderr));
    return stdout;
  }
  function cluster(...words: string[]): Promise<Uint8Array> {
    const { program, args } = denoRunCommand(ownProgram, [engineFlags], ownProgram.file("cluster/main.ts"), ...words);
    return run(program, args);
  }
  const kubectl = await findOnPath("kubectl") ?? await fetchedTool(kubectlTool);
  const seconds: Record<string, Record<string, number[]>> = {};
  try {
    await makeBusyboxRoot(`${home}/root`);
    const layer = await run(programPath("busybox"), ["tar", "-c", "-C", "root", "."]);
    await Deno.writeFile(`${home}/image.tar`, dockerArchive({ name: container.image, layers: [layer] }));
    await cluster("image", "load", "image.tar");
    const objects = [...Array.from({ length: definitions }, (_, i) => definition(i)), deployment];
    await Deno.writeTextFile(`${home}/objects.yaml`, objects.map((each) => stringify(each)).join("---\n"));
    for (let round = 0; round < rounds; round++) {
      for (const [shape, flags] of Object.entries(topologies)) {
        const timed = async (step: string, work: () => Promise<unknown>) => {
          const startedAt = performance.now();
          await work();
          const took = Math.round((performance.now() - startedAt) / 10) / 100;
          ((seconds[shape] ??= {})[step] ??= []).push(took);
          log(`${shape}, ${step}: ${took} s`);
        };
        await timed("set up", async () => {
          await cluster("up", "--runtime", "container", ...flags);
          await run(kubectl, ["apply", "-f", "objects.yaml"]);
          await run(kubectl, ["wait", "--for=condition=Established", "crd", "--all"]);
          await run(kubectl, ["rollout", "status", "deployment/web"]);
          await run(kubectl, ["rollout", "status", "deployment/coredns", "--namespace=kube-system"]);
        });
        await timed("save", () => cluster("backup", "save", "backup"));
        await timed("restore in place", () => cluster("backup", "restore", "backup"));
        await timed("down", () => cluster("down"));
        await timed("restore when empty", () => cluster("backup", "restore", "backup"));
        // The exec fails if the pod's status is Ready but its container is not running.
        await run(kubectl, ["exec", "deployment/web", "--", "/bin/true"]);
        await cluster("down");
      }
    }
    return { benchmark: "restore", definitions, replicas, machine, seconds };
  } finally {
    await cluster("down", "--all");
    await Deno.remove(home, { recursive: true });
  }
}
