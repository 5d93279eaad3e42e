/** Reads manifests for a cluster as `bench --add` does, to learn what applying them deletes and why that may fail. */
import type { KubeObject } from "../../api/meta.ts";
import { remarksOnResult, sentenceOf } from "../capacity/portable.ts";
import { isDeletedOnSuccess } from "../input/hook_policies.ts";
import type { Input } from "../input/types.ts";
import { unreadRulesOf } from "../input/unread_rules.ts";
import { type ClusterContents, contentsOf } from "../model/contents.ts";
import { otherReleasesOf } from "../model/helm/releases.ts";
import { inferredVersionOf, versionRemarks } from "../model/installation/cluster_version.ts";
import { installApplication, type Installation } from "../model/installation/installation.ts";
import { readRelease } from "../model/installation/read_application.ts";
import { playScenario } from "../model/placement/scenario.ts";
import type { QuestionOptions } from "../model/question_options.ts";
import { objectsOf, type Remark, remarkOn } from "../model/remark.ts";
import { type Assumption, assumption } from "../objects/assumption.ts";
import { groupOf, nameOf, podPartOf } from "../objects/objects.ts";
import { Owners, ownerText } from "../objects/owners.ts";
import type { Omission, ReadInput } from "./input/experiment_input.ts";
import { routesOf } from "./input/routes.ts";
import { obstacleOfMessage } from "./obstacles.ts";
import { simulationDepsOf } from "./placement/model.ts";

/** The old pods need objects of other kinds to be restored, and a remark says if the new pods would miss those. */
const removableKinds =
  /^(Service|PodDisruptionBudget|HorizontalPodAutoscaler|ScaledObject|ResourceQuota|LimitRange|Ingress|\w+Route|\w+WebhookConfiguration)$/;

const otherLossesOfData: Omission = {
  topic: "some ways to lose data",
  sentence:
    "An update can delete claims that this report does not name, as through a hook, an operator or an autoscaler.",
};

/** @throws CliError */
export async function readForCluster(
  dump: Input,
  options: QuestionOptions,
): Promise<Pick<ReadInput, "read" | "dump" | "deleted" | "remarks" | "unchecked">> {
  const present = dump.objects.map(({ object }) => object);
  const contents = contentsOf(dump);
  const { application, release } = await readRelease(present, contents, options, {});
  const setup = { version: {}, schedulerNames: ["default-scheduler"], keepsEdits: true };
  const installation = await installApplication({ application, release }, dump, contents, options, setup);
  // Each object that is not modelled gets a finding of its own.
  const remarks = (await placementRemarks(installation, contents)).flatMap((each): Remark[] =>
    each.code === "not-modelled"
      ? Array.from(Map.groupBy(each.about, ({ object }) => object).values(), (about) => ({ ...each, about }))
      : [each]
  );
  const obsolete = new Set(
    present.filter((each) => podPartOf(each) !== undefined || removableKinds.test(each.kind ?? "")).map(nameOf),
  ).intersection(release.deleted);
  const owners = new Owners(present);
  const isObsolete = (object: KubeObject) =>
    obsolete.has(nameOf(object)) ||
    Boolean(object.metadata?.ownerReferences?.length) && obsolete.has(ownerText(owners.of(object)));
  const { deleted = [], staying = [] } = Object.groupBy(
    dump.objects,
    ({ object }) => release.isRendered && isObsolete(object) ? "deleted" : "staying",
  );
  const objects = latestOf(application.objects);
  const isNameMissing = release.isRendered && options.releaseName === undefined;
  const namesakes = isNameMissing ? otherReleasesOf([...release.objects], contents.objects) : [];
  const brokenRoutes = routesOf(latestOf([...staying, ...objects])).filter(({ service }) => obsolete.has(service));
  const mayLoseData = contents.objects.some(({ kind }) => kind === "PersistentVolumeClaim");
  const caveats = release.objects.size > 0 ? installation.remarks.filter((each) => each.verdict === "fits") : [];
  return {
    read: {
      objects,
      assumptions: [
        ...application.assumptions,
        ...deleted.filter(({ object }) => obsolete.has(nameOf(object)))
          .map(({ object }) =>
            assumption("input-as-read", object, "", "The upgrade deletes it, because the chart no longer has it.")
          ),
        ...caveats.map((each): Assumption => ({
          code: "input-as-read",
          object: "the release",
          field: "",
          assumed: sentenceOf(each),
        })),
      ],
    },
    dump: { ...dump, objects: staying },
    deleted,
    unchecked: [...uncheckedOf(dump, contents, remarks), ...mayLoseData ? [otherLossesOfData] : []],
    remarks: [
      ...versionRemarks(application.objects.map(({ object }) => object), present, contents.nodes),
      ...namesakes.map((each): Remark => ({ ...each, verdict: "unknown" })),
      ...remarks.filter(({ verdict }) => verdict !== "fits"),
      ...remarkOn("route-loses-service", release.isRendered ? brokenRoutes.map(({ from }) => from.name) : []),
    ],
  };
}

function uncheckedOf(dump: Input, { nodes }: ClusterContents, remarks: readonly Remark[]): Omission[] {
  const omissions = remarks.filter(({ code }) => code === "recovery-unchecked")
    .map((each) => ({ topic: "the recovery of unready pods", sentence: sentenceOf(each) }));
  const rules = unreadRulesOf(dump);
  if (rules !== undefined) omissions.push({ topic: "quotas, limits or classes that the input lacks", sentence: rules });
  inferredVersionOf(nodes, (sentence) => omissions.push({ topic: "your exact version of Kubernetes", sentence }));
  return omissions;
}

/** The survey's own installation makes up what the cluster lacks, and scales a workload to its autoscaler's minimum. */
async function placementRemarks(installation: Installation, before: ClusterContents): Promise<Remark[]> {
  const added = new Set(installation.contents.pods).difference(new Set(before.pods));
  const scenario = { ...installation, added, removedNodes: new Set<string>(), hasQuestion: true };
  const deps = simulationDepsOf(scenario.contents, { seed: 1 });
  const result = await playScenario(scenario, deps);
  const { simulation, orders } = result;
  const waiting = simulation.pods.filter(({ source, state }) => state === "waiting" && added.has(source));
  const reasons = new Map(waiting.map((each) => [ownerText(each.source.owner), simulation.explain(each) ?? ""]));
  // The model runs a finished Job again, which an update does not.
  const rerun = new Set(installation.remarks.filter(({ code }) => code === "recreated").flatMap(objectsOf));
  const dependsOnOrder = orders !== undefined && orders.failed < orders.tried;
  return [
    ...remarksOnResult(scenario, result),
    ...[...reasons].map(([name, reason]): Remark => ({
      verdict: dependsOnOrder || rerun.has(name) ? "unknown" : "does not fit",
      code: "pods-do-not-fit",
      about: [{ object: name, reason: obstacleOfMessage(reason).text }],
    })),
  ];
}

/** Keeps the last definition of each object, and prefers one that lasts to a hook of its name that Helm deletes. */
function latestOf(objects: Input["objects"]): Input["objects"] {
  const byName = Map.groupBy(objects, ({ object }) => `${groupOf(object)} ${nameOf(object)}`);
  return [...byName.values()].flatMap((own) =>
    own.findLast(({ object }) => !isDeletedOnSuccess(object)) ?? own.slice(-1)
  );
}
