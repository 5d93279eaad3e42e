import { type ComponentChildren as Children, Fragment } from "preact";
import { decodeBase64 } from "../../../../base/base64.ts";
import { asRecord, getPath, items, numberOrZero, text } from "../../../../api/json_value.ts";
import type { KubeObject } from "../../../../api/meta.ts";
import { fromUtf8 } from "../../../../base/bytes.ts";
import { useScope } from "../data/hooks.ts";
import { Card, Status, Table } from "../ui/parts.tsx";
import { age, language, t } from "../ui/words.ts";
import { type ObjectViewProps, podSelector } from "./actions.tsx";
import { Events, Reference } from "./events.tsx";
import { List } from "./list.tsx";

/** Longer annotation values are truncated. The YAML tab shows them in full. */
const valueCharsMax = 120;

/** Renders the overview of an object. Only the metadata is typed, because custom resources may have any shape. */
export function Summary(shown: ObjectViewProps) {
  const { kind, object } = shown;
  const { kinds } = useScope();
  const { name, namespace = "", uid, creationTimestamp, labels, annotations, ownerReferences } = object.metadata ?? {};
  const { "kubectl.kubernetes.io/last-applied-configuration": _copy, ...notes } = annotations ?? {};
  const node = text(getPath(object, "spec", "nodeName"));
  const status = Object.entries({
    ...asRecord(getPath(object, "status")),
    ...asRecord(getPath(object, "status", "nodeInfo")),
  })
    .flatMap(([field, value]) => typeof value === "object" ? [] : [[field, String(value)] as const]);
  const conditions = items(getPath(object, "status", "conditions")).map(asRecord).map((each) => [
    ...[each.type, each.status, each.reason, each.message].map(text),
    age(text(each.lastTransitionTime)),
  ]);
  const pods = kind.id === "nodes" ? { fieldSelector: `spec.nodeName=${name}` } : { labelSelector: podSelector(shown) };
  const isDefinition = kind.resource === "customresourcedefinitions";
  const related = kinds.find(({ id }) => isDefinition ? id === name : id === "pods" && pods.labelSelector !== "");
  // Kubelets set involvedObject.uid to the node's name, so select by name.
  const about = kind.id === "nodes"
    ? `involvedObject.kind=Node,involvedObject.name=${name}`
    : `involvedObject.uid=${uid}`;
  return (
    <>
      <div class="pair">
        <Facts
          title={t("Metadata")}
          facts={[
            [t("Created"), creationTimestamp && new Date(creationTimestamp).toLocaleString(language)],
            [t("Owner"), ownerReferences?.map((each) => <Reference key={each.uid} to={{ ...each, namespace }} />)],
            [t("Node"), node && <Reference key={node} to={{ kind: "Node", name: node }} />],
            [t("Labels"), chips(labels)],
            [t("Annotations"), chips(notes)],
            ["UID", uid],
          ]}
        />
        {status.length > 0 && <Facts title={t("Status")} facts={status} />}
      </div>
      {kind.id === "pods" && <Containers pod={object} />}
      {(kind.id === "secrets" || kind.id === "configmaps") && <Data {...shown} />}
      {related && <List kind={related} namespace={namespace} isTitled {...pods} />}
      {conditions.length > 0 && (
        <Card title={t("Conditions")}>
          <Table heads={[t("Type"), t("Status"), t("Reason"), t("Message"), t("Age")]} rows={conditions} />
        </Card>
      )}
      <Events namespace={namespace} fieldSelector={about} shownMax={20} />
    </>
  );
}

function Facts({ title, facts }: { title: string; facts: readonly (readonly [string, Children])[] }) {
  return (
    <Card title={title}>
      <dl class="facts">
        {facts.map(([name, value]) =>
          value && (
            <Fragment key={name}>
              <dt>{name}</dt>
              <dd>{value}</dd>
            </Fragment>
          )
        )}
      </dl>
    </Card>
  );
}

function chips(pairs: unknown): Children {
  const all = Object.entries(asRecord(pairs)).map((pair) => pair.join("="));
  return all.length > 0 &&
    all.map((each) => (
      <span key={each} class="chip">{each.slice(0, valueCharsMax)}{each.length > valueCharsMax && "…"}</span>
    ));
}

export function containersOf(pod: KubeObject) {
  return ["container", "initContainer", "ephemeralContainer"].flatMap((sort) =>
    items(getPath(pod, "spec", `${sort}s`)).map((spec) => {
      const name = text(getPath(spec, "name"));
      return {
        name,
        spec,
        status: items(getPath(pod, "status", `${sort}Statuses`)).find((each) => getPath(each, "name") === name),
      };
    })
  );
}

export function defaultContainer(pod: KubeObject): string {
  const all = containersOf(pod).map(({ name }) => name);
  return all.find((name) => name === pod.metadata?.annotations?.["kubectl.kubernetes.io/default-container"]) ??
    all[0] ?? "";
}

function Containers({ pod }: { pod: KubeObject }) {
  const rows = containersOf(pod).map(({ name, spec, status }) => {
    const { running, waiting, terminated } = asRecord(getPath(status, "state"));
    return [
      name,
      text(getPath(spec, "image")),
      <Status key="state" word={running ? "Running" : text(getPath(waiting ?? terminated, "reason")) || "Pending"} />,
      numberOrZero(getPath(status, "restartCount")),
      chips(getPath(spec, "resources", "requests")),
    ];
  });
  return (
    <Card title={t("Containers")}>
      <Table heads={[t("Name"), t("Image"), t("Status"), t("Restarts"), t("Requests")]} rows={rows} />
    </Card>
  );
}

/** Renders ConfigMap or Secret data. Secret values are collapsed until the user expands them. */
function Data({ kind, object }: ObjectViewProps) {
  const isSecret = kind.id === "secrets";
  return (
    <Card title={t("Data")}>
      {Object.entries(asRecord(getPath(object, "data"))).map(([key, value]) => (
        <details key={key} open={!isSecret}>
          <summary>{key}</summary>
          <pre tabIndex={0}>{isSecret ? fromUtf8(decodeBase64(text(value)) ?? new Uint8Array()) : text(value)}</pre>
        </details>
      ))}
    </Card>
  );
}
