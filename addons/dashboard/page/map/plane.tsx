import { useState } from "preact/hooks";
import type { Lease } from "../../../../api/gen/types.ts";
import type { ControlPlaneComponent, Fault } from "../../types.ts";
import { useLiveList, useScope } from "../data/hooks.ts";
import { Badge, Button, Card, Dialog, Stale, Table, Waiting } from "../ui/parts.tsx";
import { count, t } from "../ui/words.ts";
import { Failover } from "./failover.tsx";
import type { PlaneFeed } from "./plane_feed.ts";

const stateLabels = {
  ready: "",
  starting: t("starting"),
  down: t("down"),
  paused: t("paused"),
  isolated: t("isolated"),
};
const componentRows = [
  ["apiserver", t("API servers")],
  ["scheduler", t("Schedulers")],
  ["controller-manager", t("Controller managers")],
] as const;

export function ControlPlane({ plane }: { plane: PlaneFeed }) {
  const { view, error, mayInject: mayInjectFaults } = plane;
  const [chosen, choose] = useState("");
  const title = t("Control plane");
  if (view === undefined) return <Card title={title}>{error ? <p class="notice plain">{error}</p> : <Waiting />}</Card>;

  function inject(fault: Fault["action"], target: string): void {
    choose("");
    plane.inject(fault, target);
  }
  const { components, faults } = view;
  const ofKind = (kind: string) => components.filter((each) => each.kind === kind);
  const others = components.filter(({ kind }) => kind !== "store" && !componentRows.some(([each]) => each === kind));
  const target = components.find(({ name }) => name === chosen);
  const ready = components.filter(({ state }) => state === "ready").length;
  const isBroken = faults.length > 0 || components.some(({ state }) => state === "paused");
  const process = (each: ControlPlaneComponent) => <Process key={each.name} of={each} onChoose={choose} />;
  const tools = (
    <>
      {isBroken && <Button look="primary" onClick={() => inject("heal", "")}>{t("Heal all")}</Button>}
      <Badge tone={ready === components.length ? "good" : "warn"}>
        {t("{0} of {1} ready", ready, components.length)}
      </Badge>
    </>
  );
  return (
    <>
      <Card title={title} tools={tools}>
        <Stale reason={error} />
        <div class="plane">
          {ofKind("store").length > 0 && <Ring members={ofKind("store")} onChoose={choose} />}
          <div class="ranks">
            {componentRows.map(([kind, words]) =>
              ofKind(kind).length > 0 && (
                <div key={kind}>
                  <small>{words}</small>
                  <div class="rank">{ofKind(kind).map(process)}</div>
                </div>
              )
            )}
          </div>
        </div>
        {faults.length > 0 && <p class="notice warn">{faults.join("\n")}</p>}
        <details>
          <summary>{t("Other processes")}</summary>
          <div class="rank named">{others.map(process)}</div>
        </details>
        {target && (
          <Dialog title={target.name} onClose={() => choose("")}>
            <p>{roleOf(target)} · {t("restarts: {0}", target.restarts)}</p>
            {mayInjectFaults && (
              <small>{t("A killed process is started again. A pause or an isolation lasts until you heal it.")}</small>
            )}
            <div class="row end">
              <Button onClick={() => choose("")}>{t("Cancel")}</Button>
              {target.kind === "store" && (
                <Button disabled={!mayInjectFaults} onClick={() => inject("isolate", chosen)}>{t("Isolate")}</Button>
              )}
              <Button disabled={!mayInjectFaults} onClick={() => inject("pause", chosen)}>{t("Pause")}</Button>
              <Button disabled={!mayInjectFaults} look="danger" onClick={() => inject("kill", chosen)}>
                {t("Kill")}
              </Button>
            </div>
          </Dialog>
        )}
      </Card>
      {view.scenarios.length > 0 && (
        <Failover
          view={view}
          mayRun={mayInjectFaults}
          onRun={(each) => inject("trial", each)}
        />
      )}
    </>
  );
}

function roleOf({ state, leads, kind, watches }: ControlPlaneComponent): string {
  if (state !== "ready") return stateLabels[state];
  if (watches !== null) return t("{0} watches", watches);
  if (leads) return t("leader");
  return kind === "store"
    ? t("follower")
    : kind === "scheduler" || kind === "controller-manager"
    ? t("standby")
    : t("ready");
}

function Process({ of, onChoose }: { of: ControlPlaneComponent; onChoose(name: string): void }) {
  const { name, kind, state, leads, raft } = of;
  const tone = state === "ready" ? leads ? "leads" : "" : state === "down" ? "bad" : "warn";
  const hasRow = componentRows.some(([each]) => each === kind);
  return (
    <button type="button" class={`process ${tone}`} title={name} onClick={() => onChoose(name)}>
      <b>
        {hasRow
          ? (
            <>
              <span class="unseen">{kind}</span> #{name.slice(kind.length + 1)}
            </>
          )
          : name}
      </b>
      <span>{roleOf(of)}</span>
      {raft && (
        <small>
          {t("term")} {count(raft.term)}
          <br />
          {t("commit")} {count(raft.commit)}
        </small>
      )}
    </button>
  );
}

/** Renders the store's members in a ring, highlighting the leader's links to reachable members. */
function Ring({ members, onChoose }: { members: readonly ControlPlaneComponent[]; onChoose(name: string): void }) {
  const angleOf = (i: number) => 2 * Math.PI * i / members.length;
  const widest = Math.max(0.01, ...members.map((_, i) => Math.sin(angleOf(i))));
  const lowest = Math.max(...members.map((_, i) => 1 - Math.cos(angleOf(i))));
  const placed = members.map((member, i) => ({
    member,
    x: `${50 + 50 * Math.sin(angleOf(i)) / widest}%`,
    y: `${lowest === 0 ? 50 : 100 * (1 - Math.cos(angleOf(i))) / lowest}%`,
  }));
  return (
    <div class={members.length > 3 ? "ring large" : "ring"}>
      <svg aria-hidden="true">
        {placed.flatMap((a, i) =>
          placed.slice(i + 1).map((b) => {
            const ends = [a.member, b.member];
            const look = ends.some(({ state }) => state !== "ready")
              ? "cut"
              : ends.some(({ leads }) => leads)
              ? "leads"
              : "";
            return <line key={a.member.name + b.member.name} class={look} x1={a.x} y1={a.y} x2={b.x} y2={b.y} />;
          })
        )}
      </svg>
      {placed.map(({ member, x, y }) => (
        <div key={member.name} style={{ left: x, top: y }}>
          <Process of={member} onChoose={onChoose} />
        </div>
      ))}
    </div>
  );
}

/** Renders the control plane's leader Leases. This works on any cluster and for past revisions. */
export function Leaders() {
  const path = "/apis/coordination.k8s.io/v1/namespaces/kube-system/leases";
  const { items, error } = useLiveList<Lease>({ path, at: useScope().at });
  const rows = items.map(({ metadata, spec }) => [metadata?.name, spec?.holderIdentity, spec?.leaseTransitions ?? 0]);
  return (
    <Card title={t("Control plane")}>
      {error
        ? <p class="notice plain">{error}</p>
        : <Table heads={["Lease", t("Holder"), t("Handovers")]} rows={rows} />}
    </Card>
  );
}
