import type { SelfSubjectRulesReview } from "../../../../api/gen/types.ts";
import { review, useAsyncValue, useScope } from "../data/hooks.ts";
import { type Kind, linkTo, mayList } from "../data/kinds.ts";
import { memberKind } from "../map/federation.tsx";
import { Button } from "../ui/parts.tsx";
import { t } from "../ui/words.ts";
import { Preferences } from "../ui/preferences.tsx";
import { signOut } from "./sign_in.tsx";

/** The most commonly used kinds. All other kinds are listed under their API group. */
export const sections = [
  [t("Cluster"), ["nodes", "namespaces", "events"]],
  [t("Workloads"), [
    "pods",
    "deployments.apps",
    "statefulsets.apps",
    "daemonsets.apps",
    "jobs.batch",
    "cronjobs.batch",
  ]],
  [t("Network"), ["services", "ingresses.networking.k8s.io", "networkpolicies.networking.k8s.io"]],
  [t("Data"), ["configmaps", "secrets", "persistentvolumeclaims"]],
] as const;

export function Sidebar({ current, isOpen }: { current: string; isOpen: boolean }) {
  const { identity, kinds, namespace } = useScope();
  const rulesReview = useAsyncValue(
    (signal) => review<SelfSubjectRulesReview>("SelfSubjectRulesReview", { namespace: namespace || "default" }, signal),
    [namespace],
  );
  const { incomplete = true, resourceRules = [] } = rulesReview.value?.status ?? {};
  const allowed = kinds.filter((kind) =>
    (rulesReview.value || rulesReview.error) && mayList(kind, incomplete ? null : resourceRules)
  );
  const sectionKindIds = new Set<string>(sections.flatMap(([, ids]) => ids));
  const groups = [...Map.groupBy(allowed.filter(({ id }) => !sectionKindIds.has(id)), ({ group }) => group || "core")];
  const isCustom = ([group]: [string, Kind[]]) => group.includes(".") && !/^[^.]+\.(\w+\.)?k8s\.io$/.test(group);

  const link = ({ id, title }: Pick<Kind, "id" | "title">) => (
    <a key={id} href={linkTo(id)} title={title} aria-current={id === current ? "page" : undefined}>{title}</a>
  );
  const section = ([title, members]: [string, Kind[]]) =>
    members.length > 0 && (
      <div key={title} role="group" aria-label={title}>
        <p>{title}</p>
        {members.map(link)}
      </div>
    );
  const others = groups.filter((each) => !isCustom(each));
  return (
    <aside class={isOpen ? "side open" : "side"}>
      <div class="brand">
        <img src="icon.svg" alt="" width="32" />
        <div>
          <b>Sauropod</b>
          <small title={identity.cluster}>{identity.cluster}</small>
        </div>
      </div>
      <nav>
        {link({ id: "", title: t("Live map") })}
        {allowed.some(({ id }) => id === memberKind) && link({ id: "federation", title: t("Federation") })}
        {sections.map(([title, ids]) =>
          section([title, ids.flatMap((id) => allowed.filter((kind) => kind.id === id))])
        )}
        {groups.filter(isCustom).map(section)}
        {others.length > 0 && (
          <details>
            <summary>{t("All other kinds")}</summary>
            {others.map(section)}
          </details>
        )}
      </nav>
      <div class="who">
        <small title={identity.user}>{identity.user}</small>
        <div class="row">
          <Preferences />
          <span class="grows" />
          <Button look="quiet" icon="leave" label={t("Sign out")} onClick={signOut} />
        </div>
      </div>
    </aside>
  );
}
