/** The cluster on which the checks that need real containers run. */
import { dockerArchive } from "../../containers/images/testing.ts";
import { busybox, makeBusyboxRoot } from "../../containers/launch/testing.ts";
import { requires } from "../../platform/deno/test_tools.ts";
import { findKubectl, TestHome } from "../e2e/harness.ts";
import { apiOver } from "./api.ts";
import { connect } from "./connect.ts";
import { echoImage, idle, toolsImage } from "./containers.ts";
import { kubectlAt } from "./kubectl.ts";
import { type CheckResult, runCatalogue } from "./run.ts";

/** Returns why this machine cannot run the checks, or null. */
export function containerObstacle(): string | null {
  return Deno.uid() === 0 ? requires("busybox") : "they need root";
}

async function loadImages(test: TestHome): Promise<void> {
  await makeBusyboxRoot(`${test.home}/root`);
  const { stdout } = await new Deno.Command(busybox, { args: ["tar", "-c", "-C", `${test.home}/root`, "."] }).output();
  const configs = {
    [toolsImage]: { Cmd: ["sh", "-c", idle] },
    [echoImage]: { Entrypoint: ["echo", "entry"], Cmd: ["default"] },
  };
  for (const [name, config] of Object.entries(configs)) {
    const archive = dockerArchive({ name, layers: [stdout], config: { Env: ["PATH=/bin"], ...config } });
    await Deno.writeFile(`${test.home}/image.tar`, archive);
    await test.clusterOk("image", "load", `${test.home}/image.tar`);
  }
}

export async function runWithContainers(keys: readonly string[]): Promise<CheckResult[]> {
  await using test = await TestHome.make({ SAUROPOD_RUNTIME: "container" });
  await loadImages(test);
  await test.clusterOk("up", "--all-in-one", "--workers=2", "--wait=150s");
  using connection = connect(await Deno.readTextFile(test.kubeconfig));
  const api = apiOver((path, init) => connection.send(connection.server + path, init));
  const kubectl = kubectlAt(await findKubectl(), test.kubeconfig, `${test.home}/cache`);
  const compact = () => Promise.reject(new Error("no check with containers compacts the store"));
  // These checks mostly wait, and change nothing outside their namespaces.
  return await runCatalogue(api, { kubectl, compact }, keys, 4);
}
