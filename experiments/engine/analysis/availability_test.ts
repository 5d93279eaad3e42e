import { deepStrictEqual as equal, match } from "node:assert/strict";
import { probeNames } from "../clients/probes.ts";
import {
  type ControlPlaneRecording,
  requestErrors,
  type RunRecording,
  type Setup,
  type Span,
} from "../recording/rows.ts";
import { availabilityCaveats, availabilityOf, unexplainedMsOf, withEndedOutages } from "./availability.ts";
import type { Caveat } from "./caveats.ts";
import { asProbes, recordingOf, setup } from "./testing.ts";

const calm: ControlPlaneRecording = {
  processes: [],
  endings: [],
  withoutQuorum: [],
  withBadApiServer: [],
  silentMembers: [],
};
/** The requests from 1 s to 3 s fail, each after 5 ms. */
const outage = asProbes(recordingOf(2_000));
const healthy = asProbes(recordingOf(0, { error: "" }));

function caveatOf(recording: RunRecording, words: string): Caveat | undefined {
  return availabilityCaveats(availabilityOf(recording), recording).find(({ text }) => text.includes(words));
}

Deno.test("a probe still fails at the end only if it failed in the last second, or the run did not end well", () => {
  const isFailing = (untilMs: number, fields: Partial<RunRecording> = {}) => {
    const recording = asProbes(recordingOf(untilMs - 1_000, { isFailing: true }));
    return withEndedOutages({ ...recording, durationMs: 10_005, ...fields }).traffic[0]?.isFailing;
  };
  equal([isFailing(8_900), isFailing(9_000)], [false, true]);
  equal([isFailing(2_000, { endsBroken: true }), isFailing(2_000, { problems: ["a"] })], [true, true]);
  for (const kept of [recordingOf(1_000, { isFailing: true }), asProbes(recordingOf(9_000))]) {
    equal(withEndedOutages(kept), kept);
  }
});

Deno.test("availability needs requests of all five probes", () => {
  equal(Object.keys(availabilityOf(outage) ?? {}), [...probeNames]);
  const lacking = [
    recordingOf(0),
    { ...outage, traffic: outage.traffic.slice(1) },
    asProbes(recordingOf(0, { count: 0 })),
  ];
  for (const recording of lacking) equal(availabilityOf(recording), undefined);
});

Deno.test("an outage without a fault is unexplained once it has ended, and until then may be longer", () => {
  const first = (recording: RunRecording) => Object.values(availabilityOf(recording) ?? {})[0];
  const { downMs, hasRecovered, outages: [{ fromMs = 0, toMs = 0, share = 0 } = {}] = [] } = first(outage) ?? {};
  equal([downMs, share, hasRecovered], [toMs - fromMs, 1, true]);
  equal(unexplainedMsOf(availabilityOf(outage)), downMs);
  match(caveatOf(outage, "has no cause")?.text ?? "", /A busy machine/);
  equal(caveatOf({ ...outage, setup: { ...setup, system: "virtual" } }, "A busy machine"), undefined);
  equal(caveatOf(outage, "for longer"), undefined);

  const unended = asProbes(recordingOf(9_000, { isFailing: true }));
  equal([first(unended)?.hasRecovered, caveatOf(unended, "has no cause")], [false, undefined]);
  equal(caveatOf(unended, "for longer")?.coversChecks, undefined);
  equal(caveatOf({ ...unended, endsBroken: true }, "for longer")?.coversChecks, true);
  equal(first(asProbes(recordingOf(0, { error: "", isFailing: true })))?.hasRecovered, true);
  equal(availabilityCaveats(availabilityOf(healthy), healthy), []);
});

Deno.test("a run that was cut short leaves all probes inconclusive, and a stall leaves its own unmeasured", () => {
  equal(caveatOf({ ...healthy, isCutShort: true }, "stopped before")?.inconclusive, [...probeNames]);
  equal(caveatOf({ ...recordingOf(0), isCutShort: true }, "stopped before"), undefined);
  const traffic = healthy.traffic.map((each, i) => ({ ...each, unobservedMs: i === 1 ? 2_000 : 0 }));
  const stall = caveatOf({ ...healthy, traffic }, "stalled");
  equal(stall?.unmeasured, { traffic: probeNames[1], durationMs: 2_000, prolongs: true });
  match(stall?.text ?? "", /^For 2 ?s in all/);
});

Deno.test("a live election is too early if it follows a loss of power within the election timeout", () => {
  const isEarly = (atMs: number, { isOff = true, isStoreElection = true } = {}, fields: Partial<Setup> = {}) => {
    const silentMembers = [
      { name: "store-0", fromMs: 1_000, toMs: 5_000, isOff },
      { name: "store-1", fromMs: 8_000, toMs: 9_000 },
    ];
    // The caveat reads no other field of an ending.
    const endings = [{ atMs, isStoreElection }, { atMs: 9_000 }] as unknown as ControlPlaneRecording["endings"];
    const own = { ...setup, timersMs: { ...setup.timersMs, storeElection: 500 }, ...fields };
    return caveatOf({ ...healthy, setup: own, controlPlane: { ...calm, silentMembers, endings } }, "elected") !==
      undefined;
  };
  equal([999, 1_000, 1_499, 1_500].map((atMs) => isEarly(atMs)), [false, true, true, false]);
  equal([isEarly(1_000, { isOff: false }), isEarly(1_000, { isStoreElection: false })], [false, false]);
  equal([isEarly(1_000, {}, { system: "virtual" }), isEarly(1_000, {}, { timerProfile: "upstream" })], [false, false]);
});

Deno.test("a full disk is in doubt unless failures began under it, before the next step and beside no other fault", () => {
  const span = (fromMs: number, toMs: number) => ({ fromMs, toMs });
  const full = span(500, 4_000);
  const stepAt = (atMs: number) => ({ ...outage, steps: [{ kind: "fault", line: 1, text: "", atMs }] as const });
  const sentTo = (kind: "store" | "service") => ({
    ...outage,
    traffic: outage.traffic.map((each) => ({ ...each, kind })),
  });
  // The first request that fails lasts from 1,000 to 1,005 ms.
  const cases: [disks: Span[], others: Span[], RunRecording, isInDoubt: boolean][] = [
    [[], [], healthy, false],
    [[full], [], healthy, true],
    [[full], [], outage, false],
    [[full], [], sentTo("store"), false],
    [[full], [], sentTo("service"), true],
    [[full], [], asProbes(recordingOf(2_000, { error: requestErrors.late })), true],
    [[full, span(6_000, 7_000)], [], outage, true],
    [[span(1_005, 4_000)], [], outage, false],
    [[span(1_006, 4_000)], [], outage, true],
    [[span(500, 1_000)], [], outage, false],
    [[span(500, 999)], [], outage, true],
    [[full], [span(100, 200)], outage, false],
    [[full], [span(100, 200), span(900, 1_000)], outage, true],
    [[full], [span(100, 100)], outage, true],
    [[full], [], stepAt(500), false],
    [[full], [], stepAt(1_005), true],
    [[full], [], stepAt(1_006), false],
  ];
  for (const [i, [withFullDisk, withOtherFault, recording, isInDoubt]] of cases.entries()) {
    const caveat = caveatOf({ ...recording, controlPlane: { ...calm, withFullDisk, withOtherFault } }, "full disk");
    equal(caveat?.inconclusive, isInDoubt ? [...probeNames] : undefined, `case ${i}`);
  }
  const simulated = {
    ...healthy,
    setup: { ...setup, system: "virtual" } as const,
    controlPlane: { ...calm, withFullDisk: [full] },
  };
  equal(caveatOf(simulated, "longer than real ones")?.inconclusive, []);
});
