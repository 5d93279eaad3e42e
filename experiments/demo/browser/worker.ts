/** The Web Worker of an exported demo. A page starts one for its cluster, and another for each survey. */
import type { WorkerMessage, WorkerRequest } from "../../../addons/dashboard/types.ts";
import { parseWithBigints } from "../../../api/codec/json.ts";
import { errorMessage } from "../../../base/errors.ts";
import { realTime } from "../../../platform/sim/portable.ts";
import type { SitePlan } from "../plan.ts";
import { Player } from "../virtual/player.ts";

function post(message: WorkerMessage): void {
  postMessage(message);
}

/** The cast is safe, because the same export wrote the plan and this worker. */
function planOf(json: string): SitePlan {
  return parseWithBigints(json) as SitePlan;
}

async function survey({ name, text, plan }: WorkerRequest & { kind: "survey" }): Promise<void> {
  const { surveyOfText } = await import("../../survey/portable.ts");
  const report = await surveyOfText(text, {
    ...planOf(plan).survey,
    name,
    seed: 1,
    signal: new AbortController().signal,
    onProgress: (done, all, what) => post({ kind: "survey", text: `${done}/${all} ${what}`, isDone: false }),
  });
  post({ kind: "survey", text: report, isDone: true });
}

function serve(): void {
  let player: Player | undefined;
  addEventListener("message", ({ data: request }: MessageEvent<WorkerRequest>) => {
    if (request.kind === "survey") {
      survey(request).catch((error) => post({ kind: "error", message: errorMessage(error) }));
    } else if (request.kind === "plan") {
      player = new Player(planOf(request.json), { now: realTime.monotonic, sleep: realTime.sleep, post });
      void player.run(new AbortController().signal);
    } else player?.request(request);
  });
  post({ kind: "loaded" });
}

serve();
