/** Makes examples/sacct.txt and the pictures of the manual from real runs. */
import { must } from "../../base/assert.ts";
import { succeeded } from "../../tests/e2e/harness.ts";
import { chromium, inBrowser, noChromium, serveDashboard } from "../../tests/long/browser.ts";
import { serveDirectory } from "../../tests/long/static_server.ts";
import { repositoryRoot } from "../files.ts";
import { sampleReports, writeReport } from "../site/reports.ts";
import { environmentIn, sauropod, scratchDirectory } from "../site/scratch.ts";
import { terminalSvg } from "../terminal_svg.ts";
import { sacctText } from "./sacct.ts";

const root = repositoryRoot();

async function screenshot(name: string, link: string): Promise<void> {
  if (!chromium) throw new Error(noChromium);
  succeeded(await inBrowser(["manual_picture.ts", name, `${root}/docs/${name}.png`], { LINK: link }));
}

const samples: Readonly<Record<string, (scratch: string) => Promise<void>>> = {
  sacct: () => Deno.writeTextFile(`${root}/examples/sacct.txt`, sacctText()),
  async plots(scratch) {
    await using server = serveDirectory(scratch);
    for (const report of sampleReports.filter(({ name }) => ["experiment", "bench", "backfill"].includes(name))) {
      await writeReport(report, scratch);
      await screenshot(report.name, `${server.origin}/${report.name}/report.html`);
    }
  },
  async "control-plane"(scratch) {
    await using server = serveDirectory(scratch);
    await writeReport(must(sampleReports.find(({ name }) => name === "control-plane"), "it is a sample"), scratch);
    for (const name of ["control-plane-grid", "control-plane-timeline"]) {
      await screenshot(name, `${server.origin}/control-plane/report.html`);
    }
  },
  async demo(scratch) {
    await sauropod(scratch, ["demo", "--export", "demo"]);
    await using server = serveDirectory(scratch);
    await screenshot("demo", `${server.origin}/demo/#lesson=12`);
  },
  async cluster(scratch) {
    const run = (...args: string[]) => sauropod(scratch, args);
    await using cleanUp = new AsyncDisposableStack();
    cleanUp.defer(async () => void await run("down"));
    await run("up");
    await run("kubectl", "--", "create", "deployment", "hello", "--image=sauropod.dev/echo:1", "--replicas=9");
    await run("kubectl", "--", "rollout", "status", "deployment/hello", "--timeout=120s");
    for (const component of ["scheduler", "store"]) await run("chaos", "kill", component, "--leader", "--for", "3s");
    await using dashboard = await serveDashboard([], environmentIn(scratch));
    await screenshot("dashboard", dashboard.link);
    // The notes after the table name temporary paths.
    const [status] = (await run("status")).split("\n\n");
    await Deno.writeTextFile(
      `${root}/docs/cluster.svg`,
      terminalSvg("", `$ sauropod status\n\n${status}`),
    );
  },
};

const unknown = Deno.args.find((name) => !Object.hasOwn(samples, name));
if (unknown !== undefined) {
  console.error(`There is no sample ${JSON.stringify(unknown)}. The samples are ${Object.keys(samples).join(", ")}.`);
  Deno.exit(2);
}
for (const [name, make] of Object.entries(samples)) {
  if (Deno.args.length > 0 && !Deno.args.includes(name)) continue;
  await using scratch = await scratchDirectory();
  await make(scratch.path);
  console.log(`made ${name}`);
}
