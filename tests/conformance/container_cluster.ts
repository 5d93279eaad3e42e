/** The cluster on which the checks that need real containers run. */
import { errorMessage } from "../../base/errors.ts";
import { dockerArchive, tarOf } from "../../containers/images/testing.ts";
import { makeBusyboxRoot } from "../../containers/launch/testing.ts";
import { freePorts } from "../../platform/deno/peer_ports.ts";
import { programPath, requires } from "../../platform/deno/test_tools.ts";
import { findKubectl, run, TestHome } from "../e2e/harness.ts";
import { image as volumeImage, User } from "../e2e/storage_user.ts";
import { checkVolumeBehaviours } from "./volume_pods.ts";
import { apiOver } from "./api.ts";
import { withoutTags } from "./catalogue.ts";
import { connect } from "./connect.ts";
import { echoImage, idle, toolsImage } from "./containers.ts";
import { kubectlAt } from "./kubectl.ts";
import { type CheckResult, runCatalogue } from "./run.ts";

/** Returns why this machine cannot run the checks, or null. */
export async function containerObstacle(): Promise<string | null> {
  const missing = requires("busybox", "unshare");
  if (missing !== null || Deno.uid() === 0) return missing;
  return (await run("unshare", ["--map-root-user", "true"])).code === 0 ? null : "they need root or user namespaces";
}

async function loadImage(test: TestHome, image: Parameters<typeof dockerArchive>[0]): Promise<void> {
  await Deno.writeFile(`${test.home}/image.tar`, dockerArchive(image));
  await test.clusterOk("image", "load", `${test.home}/image.tar`);
}

async function loadBusyboxImages(test: TestHome): Promise<void> {
  await makeBusyboxRoot(`${test.home}/root`);
  // The image's files must belong to root, whoever makes it. Any other owner would be a subordinate ID when unpacked.
  const [program = "", ...args] = [
    ...Deno.uid() === 0 ? [] : ["unshare", "--map-root-user"],
    programPath("busybox"),
    "tar",
    "-c",
    ".",
  ];
  const { stdout } = await new Deno.Command(program, { args, cwd: `${test.home}/root` }).output();
  const configs = {
    [toolsImage]: { Cmd: ["sh", "-c", idle] },
    [volumeImage]: { Cmd: ["sh", "-c", idle] },
    [echoImage]: { Entrypoint: ["echo", "entry"], Cmd: ["default"] },
  };
  for (const [name, config] of Object.entries(configs)) {
    await loadImage(test, { name, layers: [stdout], config: { Env: ["PATH=/bin"], ...config } });
  }
}

/** Leaves an image in the cluster's registry only, so that a pod has to pull it. */
async function pushImage(test: TestHome, name: string): Promise<void> {
  await loadImage(test, { name, layers: [tarOf([{ path: "data/file", text: "pulled\n" }])] });
  for (const verb of ["push", "rm"]) await test.clusterOk("image", verb, name);
}

async function runVolumeBehaviours(test: TestHome, names: readonly string[]): Promise<CheckResult[]> {
  if (names.length === 0) return [];
  const failures = new Map<string, string>();
  let whyAll = "";
  try {
    const awaitChanges = await checkVolumeBehaviours(new User(test), (seen, wanted) => {
      for (const [name, text] of Object.entries(wanted)) {
        if (seen[name] !== text) {
          failures.set(withoutTags(`[sig-storage] ${name}`), `wanted "${text}", got "${seen[name]}"`);
        }
      }
    });
    await awaitChanges();
  } catch (error) {
    whyAll = `the shared pods failed: ${errorMessage(error)}`;
  }
  return names.map((name) => {
    const why = failures.get(name) ?? whyAll;
    return { name, state: why === "" ? "passed" : "failed", why };
  });
}

/** @param volumeNames the tests of `volume_behaviours.ts` to report on */
export async function runWithContainers(
  version: string,
  keys: readonly string[],
  volumeNames: readonly string[],
): Promise<CheckResult[]> {
  await using test = await TestHome.make({ SAUROPOD_RUNTIME: "container", SAUROPOD_KUBERNETES_VERSION: version });
  await loadBusyboxImages(test);
  const [port = 0] = freePorts(1);
  // With the default timers, a busy machine's nodes count as lost, and their pods are evicted in the middle of a check.
  await test.clusterOk("up", "--all-in-one", "--workers=2", "--timers=upstream", `--registry=${port}`, "--wait=150s");
  const registryImage = `localhost:${port}/volume:1`;
  await pushImage(test, registryImage);
  using connection = connect(await Deno.readTextFile(test.kubeconfig));
  const api = apiOver((path, init) => connection.send(connection.server + path, init));
  const kubectl = kubectlAt(await findKubectl(), test.kubeconfig, `${test.home}/cache`);
  const compact = () => Promise.reject(new Error("no check with containers compacts the store"));
  const around = { kubectl, compact, registryImage, readWebSocket: connection.readWebSocket, progress: console.log };
  // These checks mostly wait, and change nothing outside their namespaces.
  return (await Promise.all([runCatalogue(api, around, keys, 4), runVolumeBehaviours(test, volumeNames)])).flat();
}
