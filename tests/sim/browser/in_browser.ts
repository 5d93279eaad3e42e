/** Serves a worker's bundle on loopback, and runs one job in it in a real browser. */
import type { PageFiles } from "../../../addons/dashboard/mod.ts";
import { type BrowserName, startBrowser } from "./browsers.ts";

/** A message of the worker, with what it has cost since the one before, or since the page asked for the worker. */
export interface Measured<T> {
  readonly message: T;
  readonly wallSeconds: number;
  /** This is the time of all of the browser's processes. */
  readonly cpuSeconds: number;
  /** The gzipped size of all files that the worker has loaded so far. */
  readonly loadedBytes: number;
  /** The memory of the page and its worker after a collection, if that was asked for. Only Chromium tells it. */
  readonly memoryBytes: number | undefined;
}

interface PageReport<T> {
  readonly message?: T;
  readonly error?: string;
  readonly isDone?: boolean;
}

/** Each message of the worker is passed to the server, and then the worker is told to go on. */
const page = `<!doctype html><script type="module">
  const post = (path, value) => fetch(path, { method: "POST", body: JSON.stringify(value ?? {}) });
  const { job, measuresMemory } = await (await fetch("job")).json();
  await post("resume");
  const worker = new Worker("worker.js", { type: "module" });
  worker.onerror = ({ message = "the worker did not load" }) => post("report", { error: message });
  worker.onmessage = async ({ data }) => {
    await post("report", data);
    await post("resume", measuresMemory ? await performance.measureUserAgentSpecificMemory?.() : {});
    worker.postMessage(null);
  };
  worker.postMessage(job);
</script>`;

/** A page may measure its memory only if it is isolated from other origins. */
const isolation = { "cross-origin-opener-policy": "same-origin", "cross-origin-embedder-policy": "require-corp" };

/** A browser is still busy with its own start when it loads the page. It counts as idle below this share of a core. */
const idleShare = 0.05;
const idleCheckMs = 1_000;
const maxIdleChecks = 30;

export async function runInBrowser<T>(
  name: BrowserName,
  files: PageFiles,
  { job, measuresMemory = false }: { readonly job: unknown; readonly measuresMemory?: boolean },
): Promise<Measured<T>[]> {
  const results: Measured<T>[] = [];
  const done = Promise.withResolvers<void>();
  const now = () => ({ wallSeconds: performance.now() / 1_000, cpuSeconds: browser.cpuSeconds() });
  let since = { wallSeconds: 0, cpuSeconds: 0 };
  let loadedBytes = 0;

  async function awaitIdle(): Promise<void> {
    for (let left = maxIdleChecks; left > 0; left--) {
      const before = browser.cpuSeconds();
      await new Promise((resolve) => setTimeout(resolve, idleCheckMs));
      if (browser.cpuSeconds() - before < idleShare * idleCheckMs / 1_000) return;
    }
  }

  function receive({ message, error, isDone }: PageReport<T>): void {
    if (error !== undefined) done.reject(new Error(`${name}: ${error}`));
    if (isDone) done.resolve();
    if (message === undefined) return;
    const { wallSeconds, cpuSeconds } = now();
    results.push({
      message,
      wallSeconds: wallSeconds - since.wallSeconds,
      cpuSeconds: cpuSeconds - since.cpuSeconds,
      loadedBytes,
      memoryBytes: undefined,
    });
  }

  async function handle(request: Request): Promise<Response> {
    const path = new URL(request.url).pathname.slice(1);
    const file = files.get(path);
    if (file !== undefined) {
      loadedBytes += file.length;
      const headers = { ...isolation, "content-type": "text/javascript", "content-encoding": "gzip" };
      return new Response(file, { headers });
    }
    if (path === "") return new Response(page, { headers: { ...isolation, "content-type": "text/html" } });
    if (path === "job") await awaitIdle();
    else if (path === "report") receive(await request.json());
    else if (path === "resume") {
      const { bytes: memoryBytes } = await request.json();
      results.push(...results.splice(-1).map((last) => ({ ...last, memoryBytes })));
      since = now();
    } else return new Response(null, { status: 404 });
    return Response.json(path === "job" ? { job, measuresMemory } : {});
  }

  await using server = Deno.serve({ hostname: "127.0.0.1", port: 0, onListen() {} }, handle);
  await using browser = await startBrowser(name, `http://127.0.0.1:${server.addr.port}/`);
  void browser.exited.then(() => done.reject(new Error(`${name} has exited`)));
  await done.promise;
  return results;
}
