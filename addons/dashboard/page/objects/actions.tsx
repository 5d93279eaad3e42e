import { useLayoutEffect, useRef } from "preact/hooks";
import { asRecord, getPath, numberOrZero } from "../../../../api/json_value.ts";
import { formatSelector, selectorFromObject } from "../../../../api/labels.ts";
import type { KubeObject } from "../../../../api/meta.ts";
import { rolloutHistory } from "../../core/rollout.ts";
import { api } from "../data/api.ts";
import { useAsyncValue, useIsAllowed, useLiveList, useScope } from "../data/hooks.ts";
import { type Kind, linkTo, pathOf } from "../data/kinds.ts";
import { Badge, Card, ConfirmButton, Problem, Table, Waiting } from "../ui/parts.tsx";
import { age, t } from "../ui/words.ts";

export interface ObjectViewProps {
  readonly kind: Kind;
  readonly object: KubeObject;
}

export const rolloutKinds = ["deployments.apps", "statefulsets.apps", "daemonsets.apps"];

export function useMayDo({ kind, object }: ObjectViewProps, verb: string, subresource?: string): boolean {
  const { group, resource, verbs } = kind;
  const { name, namespace } = object.metadata ?? {};
  return useIsAllowed({ verb, group, resource, subresource, name, namespace }) && verbs.includes(verb);
}

/** Returns the label selector for the object's pods, or "" if it selects none. */
export function podSelector({ kind, object }: ObjectViewProps): string {
  if (!["", "apps", "batch", "policy"].includes(kind.group) || kind.id === "persistentvolumeclaims") return "";
  const selector = getPath(object, "spec", "selector");
  return formatSelector(selectorFromObject(asRecord(kind.group === "" ? { matchLabels: selector } : selector)) ?? []);
}

/** Renders buttons for the actions that the user may perform on an object. */
export function Actions(shown: ObjectViewProps) {
  const { kind, object } = shown;
  const { say } = useScope();
  const { name = "", uid } = object.metadata ?? {};
  const path = pathOf(kind, object.metadata);
  const mayPatch = useMayDo(shown, "patch");
  const mayScale = useMayDo(shown, "patch", "scale");
  const mayDelete = useMayDo(shown, "delete");
  const isCordoned = getPath(object, "spec", "unschedulable") === true;

  async function patch(spec: object, subresource = ""): Promise<void> {
    await api(path + subresource, { method: "PATCH", type: "application/merge-patch+json", body: { spec } });
    say(t("{0} updated", name));
  }
  async function scale(form: FormData): Promise<void> {
    // The field is empty until the count has loaded, which must not be read as zero.
    if (!form.get("replicas")) throw new Error(t("Loading…"));
    await patch({ replicas: Number(form.get("replicas")) }, "/scale");
  }
  function restart(): Promise<void> {
    const annotations = { "kubectl.kubernetes.io/restartedAt": new Date().toISOString() };
    return patch({ template: { metadata: { annotations } } });
  }
  async function remove(): Promise<void> {
    await api(path, { method: "DELETE", body: { propagationPolicy: "Background", preconditions: { uid } } });
    say(t("{0} deleted", name));
    location.hash = linkTo(kind.id);
  }
  return (
    <div class="row">
      {kind.scales && mayScale && (
        <ConfirmButton
          verb={t("Scale")}
          subject={name}
          act={scale}
        >
          <Replicas path={`${path}/scale`} />
        </ConfirmButton>
      )}
      {rolloutKinds.includes(kind.id) && mayPatch && !getPath(object, "spec", "paused") && (
        <ConfirmButton verb={t("Restart")} subject={name} act={restart}>
          <p>{t("Its pods are replaced by its update strategy.")}</p>
        </ConfirmButton>
      )}
      {kind.id === "nodes" && mayPatch && (
        <ConfirmButton
          verb={isCordoned ? t("Uncordon") : t("Cordon")}
          subject={name}
          act={() => patch({ unschedulable: !isCordoned })}
        >
          <p>{t("A cordoned node keeps its pods and gets no new ones.")}</p>
        </ConfirmButton>
      )}
      {mayDelete && (
        <ConfirmButton verb={t("Delete")} subject={name} act={remove} isDangerous>
          <p>{t("This deletes the {0} and all that belongs to it.", kind.kind)}</p>
        </ConfirmButton>
      )}
    </div>
  );
}

/** Renders the replica count input. It reads the scale subresource because custom resources may use any field. */
function Replicas({ path }: { path: string }) {
  const { value, error } = useAsyncValue(
    async (signal) => numberOrZero(getPath(await api(path, { signal }), "spec", "replicas")),
    [],
  );
  const input = useRef<HTMLInputElement>(null);
  const isKnown = value !== undefined || error !== undefined;
  useLayoutEffect(() => input.current?.select(), [isKnown]);
  return (
    <label class="field">
      {t("Replicas")}
      <input
        name="replicas"
        type="number"
        min={0}
        required
        ref={input}
        readOnly={!isKnown}
        defaultValue={value?.toString()}
      />
    </label>
  );
}

export function Rollouts(shown: ObjectViewProps) {
  const { at, say } = useScope();
  const { name = "", namespace, uid = "" } = shown.object.metadata ?? {};
  const resource = shown.kind.id === "deployments.apps" ? "replicasets" : "controllerrevisions";
  const path = pathOf({ ...shown.kind, resource }, { namespace });
  const { items, error, isLoading } = useLiveList({ path, labelSelector: podSelector(shown), at });
  const mayPatch = useMayDo(shown, "patch") && !getPath(shown.object, "spec", "paused");
  async function rollBack(body: unknown): Promise<void> {
    await api(pathOf(shown.kind, { name, namespace }), { method: "PATCH", type: "application/json-patch+json", body });
    say(t("{0} updated", name));
  }
  const rows = rolloutHistory(uid, items).map(({ revision, images, cause, created, patch }, i) => [
    revision,
    images.join(", "),
    cause || "–",
    age(created),
    i === 0
      ? <Badge key="now" tone="good">{t("current")}</Badge>
      : mayPatch && (
        <ConfirmButton key={revision} verb={t("Roll back")} subject={name} act={() => rollBack(patch)}>
          <p>{t("Its pods return to revision {0}: {1}", revision, images.join(", "))}</p>
        </ConfirmButton>
      ),
  ]);
  return (
    <Card title={t("Rollouts")}>
      <Problem text={error} />
      {isLoading
        ? <Waiting />
        : <Table heads={[t("Revision"), t("Image"), t("Reason"), t("Age"), t("Status")]} rows={rows} />}
    </Card>
  );
}
