import type { ClockSteps, FrameConnection, Timers } from "../../../platform/mod.ts";
import type { FaultPublisher } from "../faults/mod.ts";
import { type ControlRequest, type ControlResponse, decodeRequest, encodeControlMessage } from "./control.ts";
import { StatusLongPolls } from "./held_statuses.ts";
import { ProcessHost } from "./process_host.ts";
import { rosterFormat } from "../../model/mod.ts";
import { ownVersions } from "./versions.ts";

const connectionsMax = 1_024;

export interface ControlTarget {
  readonly host: ProcessHost;
  readonly faults: FaultPublisher;
  readonly steps: ClockSteps;
  isStopping(): boolean;
  reload(): Promise<void>;
  relink(): Promise<void>;
  replace(name: string): Promise<void>;
  /** Stops every component, calls `respond`, and then ends the supervisor. */
  shutdown(respond: () => void, podGraceMs: number): void;
}

export function controlHandler(
  target: ControlTarget,
  { timers }: { timers: Timers },
): (connection: FrameConnection) => void {
  let connections = 0;
  const statusPolls = new StatusLongPolls(() => target.host.statuses().filter(({ ready }) => ready).length, timers);
  return (connection) => {
    if (++connections > connectionsMax) connection.close();
    connection.onClose = () => connections--;
    connection.onFrame = (frame) => handle(decodeRequest(frame), connection, target, statusPolls);
  };
}

function handle(
  request: ControlRequest | null,
  connection: FrameConnection,
  target: ControlTarget,
  held: StatusLongPolls,
): void {
  const { host, faults } = target;
  const respond = (response: ControlResponse) => void connection.send(encodeControlMessage(response));
  const done = () => respond({ op: "done" });
  const refuse = (reason: unknown) => respond({ op: "refused", reason: String(reason) });
  function report(message: Extract<ControlRequest, { op: "report" }>): void {
    host.pool.report(message);
    held.checkAll();
  }
  switch (request?.op) {
    case undefined:
    case "heartbeat":
      return refuse("not a request");
    case "report":
      report(request);
      return done();
    case "listen": {
      faults.subscribe(request.name, connection);
      const faultsHandler = connection.onFrame;
      connection.onFrame = (frame) => {
        const message = decodeRequest(frame);
        if (message?.op === "heartbeat") host.heartbeat(request.name, request.pid);
        else if (message?.op === "report") report(message);
        else faultsHandler(frame);
      };
      if (request.answersPings) host.answersPings(request.name, request.pid, () => respond({ op: "ping" }));
      return;
    }
    case "faults":
      if (request.change === null) return respond({ op: "faults", table: faults.table, silent: [] });
      return void faults.change(request.change).then((result) => respond({ op: "faults", ...result }), refuse);
    case "admit":
      return void faults.admit(request.pod).then(done, refuse);
    case "status": {
      const status = () =>
        respond({
          op: "status",
          supervisorPid: Deno.pid,
          versions: ownVersions,
          rosterFormat,
          hasNodeShapes: true,
          hasShutdowns: true,
          isStopping: target.isStopping(),
          clockStep: target.steps.last(),
          components: host.statuses(),
        });
      return request.whileReady === undefined ? status() : held.hold(request.whileReady, status);
    }
    case "reload":
      return void target.reload().then(done, refuse);
    case "relink":
      return void target.relink().then(done, refuse);
    case "replace":
      return void target.replace(request.name).then(done, refuse);
    case "shutdown":
      return target.shutdown(done, request.podGraceMs ?? 0);
  }
}
