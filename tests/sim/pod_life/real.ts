/** Plays stories with real containers of busybox. It needs root. */
import { makeBusyboxRoot } from "../../../containers/launch/testing.ts";
import { make, under } from "../../../kubelet/runtime/container/testing.ts";
import { createDenoPlatform } from "../../../platform/deno/mod.ts";
import { play, type Stage } from "./play.ts";
import type { Entry, PodStory } from "./story.ts";

/** The pods begin this far apart, so that their starts do not delay each other. */
const staggerMs = 900;

export async function playWithRealContainers(stories: readonly PodStory[]): Promise<Entry[][]> {
  const directory = await Deno.makeTempDir({ prefix: "sauropod-pod-life-" });
  await makeBusyboxRoot(`${directory}/busybox`);
  const { runtime, cleanUp } = await make(directory);
  const platform = createDenoPlatform({ component: "test", logLevel: "error" });
  const stage: Stage = { platform, runtime, image: under.image, listeners: new Map() };
  runtime.onChange = (uid) => stage.listeners.get(uid)?.(uid);
  const remove = async (uid?: string) => {
    for (const { id } of await runtime.listPodSandboxes(uid)) await runtime.removePodSandbox(id);
  };
  try {
    await runtime.start();
    return await Promise.all(stories.map(async (story, i) => {
      await platform.timers.sleep(i * staggerMs);
      return await play(`pod-${i}`, story, stage).finally(() => remove(`pod-${i}`));
    }));
  } finally {
    await remove();
    await runtime.stop();
    await cleanUp();
  }
}
