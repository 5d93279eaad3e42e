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

async function survey(name: string, _text: string): Promise<void> {
  throw new Error(`The survey of ${name} needs the installed version of Sauropod.`);
}

function serve(): void {
  let player: Player | undefined;
  addEventListener("message", ({ data: request }: MessageEvent<WorkerRequest>) => {
    if (request.kind === "survey") {
      survey(request.name, request.text).catch((error) => post({ kind: "error", message: errorMessage(error) }));
    } else if (request.kind === "plan") {
      // The cast is safe, because the same export wrote the plan and this worker.
      player = new Player(parseWithBigints(request.json) as SitePlan, {
        now: realTime.monotonic,
        sleep: realTime.sleep,
        post,
      });
      void player.run(new AbortController().signal);
    } else player?.request(request);
  });
  post({ kind: "loaded" });
}

serve();
