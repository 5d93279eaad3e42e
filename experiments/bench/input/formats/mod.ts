/** The formats of traces that `bench` reads. */
import { acme, helios } from "./helios_acme.ts";
import { alibaba2018, alibaba2020, alibaba2025, alibabaSpot } from "./alibaba.ts";
import type { NodeFormat, TraceFormat } from "./format.ts";
import { generic } from "./generic.ts";
import { philly } from "./philly.ts";
import { sacct } from "./sacct.ts";
import { swf } from "./swf.ts";

/** The formats are tried in this order, so the generic table, which takes the most, is the last. */
export const traceFormats: readonly TraceFormat[] = [
  sacct,
  swf,
  helios,
  acme,
  philly,
  alibaba2018,
  alibaba2020,
  alibaba2025,
  alibabaSpot,
  generic,
];

export const nodeFormats: readonly NodeFormat[] = traceFormats.flatMap(({ nodes }) => nodes ?? []);

export const formatNames: readonly string[] = traceFormats.map(({ name }) => name);
