/** Runs the scheduler's filters on a hypothetical cluster, for an autoscaler that may add or remove a node. */
import type { Node, Pod } from "../api/gen/types.ts";
import { defaultFeatures } from "../api/versions/mod.ts";
import { must } from "../base/assert.ts";
import type { Component } from "../platform/mod.ts";
import { FilterRunner } from "./core/filter_runner.ts";
import { podInfo } from "./core/node_info.ts";
import { Profile } from "./core/profile.ts";
import { Snapshot } from "./core/snapshot.ts";
import { plugins } from "./plugins/mod.ts";
import { profileOf, type ProfileSettings } from "./plugins/settings.ts";
import { createSources } from "./sources.ts";

/** A simulation with caller-supplied nodes and pods. All other objects come from the real cluster. */
export interface Simulation {
  setNode(node: Readonly<Node>): void;
  removeNode(name: string): void;
  /** Moves the pod to a node, or removes it if `node` is null. */
  place(pod: Readonly<Pod>, node: string | null): void;
  /** Returns a function that lists why an unplaced pod does not fit a node. It is valid until the next change. */
  filterRunner(pod: Readonly<Pod>): (node: string) => readonly string[];
}

export interface Simulator extends Component {
  begin(profiles?: readonly ProfileSettings[]): Simulation;
}

export function startSimulator(deps: Parameters<typeof createSources>[0], features = defaultFeatures): Simulator {
  const sources = createSources(deps, { features });
  const needed = sources.all.filter((informer) => informer !== sources.nodes && informer !== sources.pods);
  for (const informer of needed) informer.start();
  return {
    ready: Promise.all(needed.map(({ synced }) => synced)).then(() => {}),
    stop: () => Promise.resolve(needed.forEach((informer) => informer.stop())),
    begin(settings) {
      const profiles = settings?.map(profileOf) ?? [new Profile(plugins)];
      const snapshot = new Snapshot(sources.listers);
      return {
        setNode: (node) => snapshot.setNode(node),
        removeNode: (name) => snapshot.removeNode(name),
        place(pod, node) {
          if (node === null) snapshot.removePod(pod.metadata?.uid ?? "");
          else snapshot.setPod(podInfo(pod), node);
        },
        filterRunner(pod) {
          const profile = must(
            profiles.find(({ name }) => name === pod.spec?.schedulerName) ?? profiles[0],
            "there is a profile",
          );
          const unbound = podInfo({ ...pod, spec: { containers: [], ...pod.spec, nodeName: "" } });
          const filterRunner = new FilterRunner(profile, snapshot, profile.complete(unbound, snapshot));
          return (name) => {
            const node = must(snapshot.node(name), `${name} is a node of the trial`);
            const code = filterRunner.code(node);
            return code === 0 ? [] : filterRunner.texts(code, node);
          };
        },
      };
    },
  };
}
