/** Rewrites testdata/transcript.txt with the answers of the real kubectl, which reaches the simulator through loopback. */
import { fetchedTool, kubectlTool } from "../../../cli/npm_tools.ts";
import { Semaphore } from "../../../platform/async/mod.ts";
import { run } from "../../e2e/harness.ts";
import { transcriptFile, transcriptOf, transcriptSubject } from "./transcript.ts";

await using stack = new AsyncDisposableStack();
const cwd = stack.adopt(await Deno.makeTempDir(), (path) => Deno.remove(path, { recursive: true }));
// kubectl quotes the name of its own file in some messages.
await Deno.symlink(await fetchedTool(kubectlTool), `${cwd}/kubectl`);
const subject = stack.use(await transcriptSubject());
const mutex = new Semaphore(1);

async function forward(request: Request): Promise<Response> {
  const { pathname, search, searchParams } = new URL(request.url);
  if (searchParams.has("watch")) return new Response("Virtual time stands still between requests.", { status: 400 });
  const body = await request.bytes();
  const { "accept-encoding": _encoding, ...headers } = Object.fromEntries(request.headers);
  const init = { method: request.method, headers, ...body.length > 0 && { body } };
  return await mutex.run(() =>
    subject.drive(async () => {
      const response = await subject.transport(pathname + search, init);
      const bytes = await response.bytes();
      return new Response(bytes.length > 0 ? bytes : null, { status: response.status, headers: response.headers });
    })
  );
}

const { addr } = stack.use(Deno.serve({ hostname: "127.0.0.1", port: 0, onListen() {} }, forward));
const env = { HOME: cwd, KUBECONFIG: `${cwd}/kubeconfig`, TZ: "UTC" };
const kubeconfig = {
  clusters: [{ name: "judge", cluster: { server: `http://127.0.0.1:${addr.port}` } }],
  contexts: [{ name: "judge", context: { cluster: "judge" } }],
  "current-context": "judge",
};
await Deno.writeTextFile(env.KUBECONFIG, JSON.stringify(kubeconfig));
const entries = await transcriptOf(subject, {
  writeFile: (name, text) => Deno.writeTextFileSync(`${cwd}/${name}`, text),
  run: (line) => run("sh", ["-c", `timeout 10 ./kubectl ${line}`], { cwd, env }),
});
await Deno.writeTextFile(transcriptFile, entries.join(""));
