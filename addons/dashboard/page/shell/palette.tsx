import { useState } from "preact/hooks";
import type { KubeObject } from "../../../../api/meta.ts";
import { api, withQuery } from "../data/api.ts";
import { useAsyncValue, useScope } from "../data/hooks.ts";
import { type Kind, linkTo, pathOf } from "../data/kinds.ts";
import { Dialog } from "../ui/parts.tsx";
import { t } from "../ui/words.ts";
import { sections } from "./sidebar.tsx";

interface Hit {
  readonly name: string;
  readonly aside: string;
  readonly href: string;
  readonly aliases: readonly string[];
}

/** The maximum number of objects searched per kind. The kind's list page searches all of them. */
const objectsMax = 1_000;
const shownMax = 10;

/** Renders a search dialog that jumps to any kind, or to an object of a common kind, by name. */
export function Palette({ onClose }: { onClose(): void }) {
  const { kinds, namespace } = useScope();
  const [typed, setTyped] = useState("");
  const [chosen, choose] = useState(0);
  const { value: objects = [] } = useAsyncValue((signal) => {
    const commonKinds = kinds.filter(({ id }) => id !== "events" && sections.flat(2).includes(id));
    return Promise.all(commonKinds.map((kind) => objectsOf(kind, namespace, signal).catch(() => [])));
  }, [kinds]);

  const words = typed.split(/\s+/);
  const rank = ({ name, aliases }: Hit) => aliases.includes(typed) ? 0 : name.length;
  const hits = kinds
    .map(({ id, title, apiVersion, shortNames }): Hit => ({
      name: title,
      aside: apiVersion,
      href: linkTo(id),
      aliases: shortNames,
    }))
    .concat(objects.flat())
    .filter((hit) => words.every((word) => `${hit.name} ${hit.aside} ${hit.aliases}`.toLowerCase().includes(word)))
    .sort((a, b) => rank(a) - rank(b)).slice(0, shownMax);

  function go(hit: Hit | undefined): void {
    if (hit === undefined) return;
    location.hash = hit.href;
    onClose();
  }
  function onKey(event: KeyboardEvent): void {
    if (event.isComposing || !["Enter", "ArrowDown", "ArrowUp"].includes(event.key)) return;
    event.preventDefault();
    if (event.key === "Enter") go(hits[chosen]);
    else choose((chosen + (event.key === "ArrowDown" ? 1 : hits.length - 1)) % (hits.length || 1));
  }
  return (
    <Dialog title={t("Search")} onClose={onClose}>
      <input
        role="combobox"
        aria-expanded
        aria-controls="hits"
        aria-activedescendant={hits[chosen] && `hit-${chosen}`}
        aria-label={t("A kind or a name")}
        placeholder={t("A kind or a name")}
        onKeyDown={onKey}
        onInput={(event) => {
          setTyped(event.currentTarget.value.trim().toLowerCase());
          choose(0);
        }}
      />
      <div id="hits" role="listbox" aria-label={t("Search")}>
        {hits.map((hit, i) => (
          <div
            key={hit.href}
            id={`hit-${i}`}
            role="option"
            aria-selected={i === chosen}
            onClick={() => go(hit)}
          >
            {hit.name} <small>{hit.aside}</small>
          </div>
        ))}
      </div>
      {hits.length === 0 && <p class="empty">{t("Nothing here")}</p>}
      {objects.some(({ length }) => length >= objectsMax) && (
        <small>{t("This searches the first {0} of each kind. A kind's own list searches all.", objectsMax)}</small>
      )}
    </Dialog>
  );
}

async function objectsOf(kind: Kind, namespace: string, signal: AbortSignal): Promise<Hit[]> {
  const accept = "application/json;as=PartialObjectMetadataList;v=v1;g=meta.k8s.io";
  const path = withQuery(pathOf(kind, { namespace }), { limit: objectsMax });
  return ((await api<{ items: KubeObject[] | null }>(path, { accept, signal })).items ?? []).map(({ metadata }) => ({
    name: metadata?.name ?? "",
    aside: [kind.kind, metadata?.namespace].filter(Boolean).join(" · "),
    href: linkTo(kind.id, metadata),
    aliases: [],
  }));
}
