import { Button } from "./parts.tsx";
import { readPreference, writePreference } from "./preference_store.ts";
import { language, t } from "./words.ts";

/** Sets the language and the theme of the document, as the user last chose them. */
export function applyPreferences(): void {
  const root = document.documentElement;
  root.lang = language;
  root.dataset.theme = readPreference("theme") ??
    (matchMedia("(prefers-color-scheme: dark)").matches ? "dark" : "light");
}

export function Preferences({ beforeReload }: { beforeReload?(): void }) {
  function switchTheme(): void {
    const { dataset } = document.documentElement;
    writePreference("theme", dataset.theme = dataset.theme === "dark" ? "light" : "dark");
    dispatchEvent(new Event("themechange"));
  }
  function switchLanguage(): void {
    writePreference("language", language === "en" ? "zh" : "en");
    beforeReload?.();
    location.reload();
  }
  return (
    <>
      <Button look="quiet" onClick={switchLanguage}>
        {language === "en" ? <span lang="zh">中文</span> : <span lang="en">English</span>}
      </Button>
      <Button look="quiet" icon="moon" label={t("Dark or light")} onClick={switchTheme} />
    </>
  );
}
