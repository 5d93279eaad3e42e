import { table } from "../../cli/output.ts";
import { defineVerb } from "../../cli/verb.ts";
import { plantedChecks, slowedParts } from "../step_names.ts";
import { count, emitResult, log, outputFlags, subsetParser } from "./emit.ts";

const all = [...slowedParts, ...plantedChecks];
const parts = subsetParser(all);

export const resolution = defineVerb({
  name: "resolution",
  summary: "whether `sauropod bench` finds a known delay, pause or capacity of a scheduler, and a slow store",
  flags: {
    only: { value: "<parts>", help: `by commas: ${all.join(", ")}`, parse: parts },
    delays: {
      value: "<ms>",
      help: "the delays to add to each pod, by commas",
      parse: (text: string): readonly number[] => text.split(",").map(count(0, 1_000)),
      defaultText: "0,2,20",
    },
    pods: { value: "<n>", help: "pods of each run", parse: count(20, 800), default: 100 },
    rate: { value: "<n>", help: "pods a second", parse: count(1, 1_000), default: 25 },
    repeat: { value: "<n>", help: "runs of each scheduler", parse: count(1, 50), default: 6 },
    warmUp: { value: "<n>", help: "pods before each run", parse: count(0, 100_000), default: 100 },
    ...outputFlags,
  },
  async run(given) {
    const { benchResolution } = await import("../resolution/run.ts");
    const { only = all, delays = [0, 2, 20] } = given;
    const result = await benchResolution({ ...given, only, delays, log });
    const ms = (value: number | null) => value?.toFixed(2) ?? "-";
    const rows = result.rows.map(({ slowed, addedMs, measuredMs, intervalMs, isShown, stageMs }) => [
      slowed,
      `${addedMs}`,
      ms(measuredMs),
      intervalMs?.map(ms).join(" to ") ?? "-",
      isShown ? "yes" : "no",
      ms(stageMs),
    ]);
    const head = ["SLOWED", "ADDED MS", "MEASURED MS", "INTERVAL", "DIFFERENCE SHOWN", "IN ITS STAGE MS"];
    const planted = result.planted.map((
      { check, figure, planted, measured },
    ) => [check, figure, `${planted}`, ms(measured)]);
    const tables = [[head, rows], [["CHECK", "FIGURE", "EXPECTED", "MEASURED"], planted]] as const;
    await emitResult(
      given,
      result,
      () => tables.filter(([, own]) => own.length > 0).map(([titles, own]) => table(titles, own)).join("\n\n"),
    );
  },
});
