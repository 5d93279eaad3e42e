import type { Component, Platform } from "../../platform/mod.ts";
import { createTracer, openTraceFile, type Tracer } from "../../platform/tracing/mod.ts";
import { clusterPaths } from "../directory/paths.ts";

export interface ComponentTracer {
  readonly tracer: Tracer;
  /** Wraps a component so that it flushes the remaining spans after it stops. */
  readonly closing: (component: Component) => Component;
}

/** Appends to `logs/traces-COMPONENT.jsonl` from the first span on. Nothing is exported; a collector can read it. */
export function openTracer(component: string, platform: Platform): ComponentTracer {
  const { clock, random } = platform;
  const sink = openTraceFile(`${clusterPaths.logs}/traces-${component}.jsonl`, component, platform);
  return {
    tracer: createTracer({ clock, random, sink }),
    closing: (it) => ({ ready: it.ready, stop: () => it.stop().finally(() => sink.close()) }),
  };
}
