import { readTimer, timerNames, timersOf } from "../../../cluster/model/mod.ts";
import { probeNames } from "../clients/probes.ts";
import type { RunRecording, Setup } from "../recording/rows.ts";

export const setup: Setup = {
  system: "live",
  isShared: false,
  controlPlanes: 3,
  workers: 3,
  hollowNodes: 0,
  zones: 0,
  runtime: "container",
  kubernetesVersion: "1.36",
  timerProfile: "fast",
  hasSchedulerConfig: false,
  standingFaults: [],
  timersMs: Object.fromEntries(
    timerNames.map((name): string[] | [string, number] => [name, readTimer(timersOf("fast"), name)]),
  ),
};

/** Returns ten seconds at 10rps, in which the requests from 1 s on fail for `outageMs`. */
export function recordingOf(
  outageMs: number,
  { isFailing = false, count = 100, error = "timeout" } = {},
): RunRecording {
  const requests = Array.from({ length: count }, (_, i) => {
    return { dueMs: 100 * i, latencyMs: 5, pod: "", error: i >= 10 && 100 * i <= 1_000 + outageMs ? error : "" };
  });
  const timeline = [{ atMs: 900, event: "last heartbeat", object: "node/a", cause: "" }] as const;
  return {
    setup,
    durationMs: 10_000,
    traffic: [{ name: "a", kind: "api", rate: 10, requests, isFailing }],
    steps: [],
    faultProblems: [],
    timeline,
    podsBefore: [],
    podsAfter: [],
    problems: [],
  };
}

/** Returns the recording with the same requests for each of the five probes of a control plane. */
export function asProbes(recording: RunRecording, pace = { intervalMs: 100, lateMs: 100 }): RunRecording {
  const traffic = recording.traffic.flatMap((each) =>
    probeNames.map((name) => ({ ...each, name, probe: { name, ...pace } }))
  );
  return { ...recording, traffic };
}
